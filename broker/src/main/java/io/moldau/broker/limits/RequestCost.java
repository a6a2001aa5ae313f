package io.moldau.broker.limits;

import java.util.Collection;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Measures decoded requests whose entries are expensive: each is a metadata command, or has a
/// response that is much larger than the entry.
final class RequestCost {
    private RequestCost() {}

    /// Returns the number of entries that count against `max.request.resources`.
    static long resources(ApiMessage request) {
        return switch (request) {
            case CreateTopicsRequestData create -> create.topics().size();
            case CreatePartitionsRequestData create -> create.topics().size();
            case DeleteTopicsRequestData delete ->
                    (long) delete.topics().size() + delete.topicNames().size();
            case CreateAclsRequestData create -> create.creations().size();
            case DeleteAclsRequestData delete -> delete.filters().size();
            case AlterConfigsRequestData alter -> alter.resources().size();
            case IncrementalAlterConfigsRequestData alter -> alter.resources().size();
            case AlterClientQuotasRequestData alter -> alter.entries().size();
            case AlterUserScramCredentialsRequestData alter ->
                    (long) alter.upsertions().size() + alter.deletions().size();
            case DeleteGroupsRequestData delete -> delete.groupsNames().size();
            // Any name has a configuration, except for topics, which must exist.
            case DescribeConfigsRequestData describe ->
                    describe.resources().stream()
                            .filter(resource ->
                                    resource.resourceType() != ConfigResource.Type.TOPIC.id())
                            .count();
            default -> 0;
        };
    }

    /// Returns the number of entries that repeat an earlier one, where each repetition would repeat
    /// a whole description in the response.
    static long repetitions(ApiMessage request) {
        return switch (request) {
            case DescribeGroupsRequestData describe -> repetitions(describe.groups(), id -> id);
            case ConsumerGroupDescribeRequestData describe ->
                    repetitions(describe.groupIds(), id -> id);
            case OffsetFetchRequestData fetch ->
                    repetitions(fetch.groups(), group -> group.groupId());
            case DescribeTransactionsRequestData describe ->
                    repetitions(describe.transactionalIds(), id -> id);
            case DescribeConfigsRequestData describe ->
                    repetitions(describe.resources(), RequestCost::keyOf);
            case DescribeProducersRequestData describe ->
                    repetitions(
                            describe.topics().stream()
                                    .flatMap(topic ->
                                            topic.partitionIndexes().stream()
                                                    .map(index ->
                                                            new TopicPartition(
                                                                    topic.name(), index)))
                                    .toList(),
                            partition -> partition);
            case DeleteAclsRequestData delete -> repetitions(delete.filters(), filter -> filter);
            default -> 0;
        };
    }

    /// A node describes only itself, however its id is spelled.
    private static String keyOf(DescribeConfigsRequestData.DescribeConfigsResource resource) {
        var type = ConfigResource.Type.forId(resource.resourceType());
        return type == ConfigResource.Type.BROKER || type == ConfigResource.Type.BROKER_LOGGER
                ? type.name()
                : type + ":" + resource.resourceName();
    }

    private static <T> long repetitions(Collection<T> entries, Function<T, Object> key) {
        return entries.size() <= 1
                ? 0
                : entries.size() - entries.stream().map(key).distinct().count();
    }
}
