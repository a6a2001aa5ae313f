package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.operation.RecordRange;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.PartitionImage;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The cluster as the user of one request to the admin API sees it.
@NullMarked
public record CallerCluster(ApiCall call, Clock clock) implements ManagedCluster {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
    private static final int FETCH_BYTES = 256 << 10;

    @Override
    public String clusterId() {
        return call.image().clusterId();
    }

    @Override
    public ManagedCluster.@Nullable Topic topic(String name) {
        var topic = call.cluster().image().topic(name);
        return topic == null
                ? null
                : new ManagedCluster.Topic(
                        topic.id(),
                        topic.internal(),
                        topic.partitions().stream().map(PartitionImage::leader).toList());
    }

    @Override
    public int coordinator(String group) {
        return CoordinatorPartition.of(group, call.cluster().image())
                .map(CoordinatorPartition::node)
                .filter(node -> node != PartitionImage.NO_LEADER)
                .orElseThrow(() -> ApiException.of(Errors.COORDINATOR_NOT_AVAILABLE, null));
    }

    @Override
    public boolean consumes(String shareGroup, String topicName) {
        var group = call.image().shareGroups().group(shareGroup);
        var topic = call.image().topic(topicName);
        return group != null && topic != null && group.topics().containsKey(topic.id());
    }

    @Override
    public <S extends ApiMessage> S send(
            int nodeId, ApiMessage request, int version, Class<S> response) {
        return call.send(nodeId, request, version, response);
    }

    /// Applies the limits that protect the node's memory.
    ///
    /// @throws ApiException if a record cannot be decoded, or a quota allows no bytes
    @Override
    public RecordRange read(TopicPartition partition, long from, long to) {
        call.authorize(AclOperation.READ, Resource.topic(partition.topic()), ApiKeys.FETCH);
        var fetcher =
                new PartitionFetcher(
                        call,
                        partition,
                        notice -> {
                            throw ApiException.of(Errors.INVALID_RECORD, notice);
                        });
        var chunk = fetcher.fetch(from, to, FETCH_BYTES);
        if (chunk.nextOffset() == from
                && from < LogOffsets.ends(call, List.of(partition)).get(partition)) {
            throw ApiException.tooManyRequests(
                    "A quota allows no read of %s at the moment. Try again.".formatted(partition),
                    1);
        }
        return new RecordRange(
                chunk.records().stream()
                        .map(stored -> RecordRange.copyOf(partition, stored.record()))
                        .toList(),
                chunk.nextOffset());
    }

    @Override
    public void refresh() {
        // Each lookup reads the node's current metadata.
    }

    @Override
    public Duration retryTimeout() {
        return RETRY_TIMEOUT;
    }

    @Override
    public long wallMs() {
        return clock.wallMs();
    }
}
