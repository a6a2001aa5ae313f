package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Recognizes *listings*, which are small requests whose responses grow with the cluster, and
/// predicts their memory from the previous responses of the same API. Thread-safe.
final class Listings {
    /// The heap of a response's objects, relative to its encoded size.
    private static final int HEAP_PER_ENCODED_BYTE = 4;

    /// The most resources, of several KB each, that a DescribeConfigs request names if it is small.
    private static final int SMALL_CONFIG_RESOURCES_MAX = 4;

    /// How many listings fit into the budget before the first response of their API, and at most.
    private static final int CONCURRENT_INITIAL = 16;

    private static final int CONCURRENT_MAX = 256;

    private final Map<ApiKeys, Long> expectedBytes = new ConcurrentHashMap<>();
    private final long initialBytes;
    private final long expectedBytesMin;

    Listings(long budgetBytes) {
        this.initialBytes = budgetBytes / CONCURRENT_INITIAL;
        this.expectedBytesMin = budgetBytes / CONCURRENT_MAX;
    }

    static boolean isListing(RequestContext context, ApiMessage request) {
        return switch (context.apiKey()) {
            case METADATA -> {
                var topics = ((MetadataRequestData) request).topics();
                yield topics == null || (context.apiVersion() == 0 && topics.isEmpty());
            }
            case OFFSET_FETCH -> isForAllTopics((OffsetFetchRequestData) request);
            case DESCRIBE_CONFIGS ->
                    ((DescribeConfigsRequestData) request).resources().size()
                            > SMALL_CONFIG_RESOURCES_MAX;
            case LIST_GROUPS,
                    LIST_TRANSACTIONS,
                    LIST_CONFIG_RESOURCES,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    DESCRIBE_TOPIC_PARTITIONS,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_DELEGATION_TOKEN ->
                    true;
            default -> false;
        };
    }

    private static boolean isForAllTopics(OffsetFetchRequestData request) {
        return request.topics() == null
                || request.groups().stream().anyMatch(group -> group.topics() == null);
    }

    long expectedBytes(ApiKeys api) {
        return Math.max(expectedBytesMin, expectedBytes.getOrDefault(api, initialBytes));
    }

    /// The prediction rises at once, and falls by a quarter with each smaller response.
    void onResponse(ApiKeys api, long encodedBytes) {
        expectedBytes.merge(
                api,
                HEAP_PER_ENCODED_BYTE * encodedBytes,
                (before, now) -> Math.max(now, before - before / 4));
    }
}
