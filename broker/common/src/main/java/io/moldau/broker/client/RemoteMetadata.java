package io.moldau.broker.client;

import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The brokers and partition leaders of a Metadata response.
public final class RemoteMetadata {
    /// @param topicId zero if the cluster has no topic IDs
    public record Leader(int id, HostPort address, int epoch, Uuid topicId) {}

    private final String clusterId;
    private final Map<Integer, HostPort> brokers = new HashMap<>();
    private final Map<String, Short> topicErrors = new HashMap<>();
    private final Map<TopicPartition, Leader> leaders = new HashMap<>();

    RemoteMetadata(MetadataResponseData response) {
        clusterId = Objects.requireNonNullElse(response.clusterId(), "");
        for (var broker : response.brokers()) {
            brokers.put(broker.nodeId(), new HostPort(broker.host(), broker.port()));
        }
        for (var topic : response.topics()) {
            if (topic.errorCode() != Errors.NONE.code()) {
                topicErrors.put(topic.name(), topic.errorCode());
            }
            for (var partition : topic.partitions()) {
                var address = brokers.get(partition.leaderId());
                if (address != null) {
                    leaders.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            new Leader(
                                    partition.leaderId(),
                                    address,
                                    partition.leaderEpoch(),
                                    topic.topicId()));
                }
            }
        }
    }

    public String clusterId() {
        return clusterId;
    }

    public Collection<HostPort> brokers() {
        return brokers.values();
    }

    /// Returns true if the partition has a leader and belongs to the topic with this ID.
    public boolean hasTopic(TopicPartition partition, Uuid topicId) {
        var leader = leaders.get(partition);
        return leader != null && leader.topicId().equals(topicId);
    }

    /// Returns true if the cluster has no topic with this name.
    public boolean lacks(String topic) {
        return topicErrors.getOrDefault(topic, Errors.NONE.code())
                == Errors.UNKNOWN_TOPIC_OR_PARTITION.code();
    }

    /// @throws IOException if the partition has no leader or cannot be described
    public Leader leaderOf(TopicPartition partition) throws IOException {
        var leader = leaders.get(partition);
        if (leader == null) {
            var error = topicErrors.get(partition.topic());
            throw new IOException(
                    error == null
                            ? "the partition has no leader"
                            : "the topic cannot be described: " + ClusterClient.describe(error));
        }
        return leader;
    }
}
