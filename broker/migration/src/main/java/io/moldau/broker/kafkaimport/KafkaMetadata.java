package io.moldau.broker.kafkaimport;

import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.common.metadata.ZkMigrationStateRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// The state that results from replaying Kafka's metadata records.
final class KafkaMetadata {
    /// The value of `PartitionChangeRecord.leader` if the leader did not change.
    private static final int SAME_LEADER = -2;

    private static final byte ZK_MIGRATION = 1;
    private static final byte ZK_PRE_MIGRATION = 2;

    private record KafkaTopic(
            Uuid id, String name, SortedMap<Integer, PartitionRecord> partitions) {}

    private final Map<Uuid, KafkaTopic> topicsById = new HashMap<>();
    private final SortedMap<String, KafkaTopic> topics = new TreeMap<>();
    private final Map<ConfigResource, SortedMap<String, String>> configs = new HashMap<>();
    private final Map<Integer, Long> brokerEpochs = new HashMap<>();
    private final Map<Integer, List<NodeEndpoint>> endpoints = new HashMap<>();
    private final KafkaSecurityMetadata security = new KafkaSecurityMetadata();
    private long nextProducerId;
    private boolean hasMetadataVersion;
    private boolean isMigrating;

    void replay(ApiMessage record) {
        switch (record) {
            case TopicRecord created -> {
                var topic = new KafkaTopic(created.topicId(), created.name(), new TreeMap<>());
                topicsById.put(topic.id(), topic);
                topics.put(topic.name(), topic);
            }
            case RemoveTopicRecord removed -> remove(topic(removed.topicId()));
            case PartitionRecord partition ->
                    topic(partition.topicId()).partitions().put(partition.partitionId(), partition);
            case PartitionChangeRecord change -> change(change);
            case ClearElrRecord clear -> clearElr(clear.topicName());
            case ConfigRecord config -> configure(config);
            case ProducerIdsRecord ids ->
                    nextProducerId = Math.max(nextProducerId, ids.nextProducerId());
            case RegisterBrokerRecord broker -> register(broker);
            case UnregisterBrokerRecord broker -> brokerEpochs.remove(broker.brokerId());
            case FeatureLevelRecord feature ->
                    hasMetadataVersion |= feature.name().equals("metadata.version");
            case ZkMigrationStateRecord zk ->
                    isMigrating =
                            zk.zkMigrationState() == ZK_MIGRATION
                                    || zk.zkMigrationState() == ZK_PRE_MIGRATION;
            default -> security.replay(record);
        }
    }

    private void register(RegisterBrokerRecord broker) {
        brokerEpochs.put(broker.brokerId(), broker.brokerEpoch());
        endpoints.put(
                broker.brokerId(),
                broker.endPoints().stream()
                        .map(each ->
                                new NodeEndpoint(
                                        each.name(),
                                        each.host(),
                                        each.port(),
                                        SecurityProtocol.forId(each.securityProtocol())))
                        .toList());
    }

    /// Returns the listeners of a broker's last registration; empty for a controller.
    List<NodeEndpoint> endpointsOf(int nodeId) {
        return endpoints.getOrDefault(nodeId, List.of());
    }

    private KafkaTopic topic(Uuid id) {
        var topic = topicsById.get(id);
        if (topic == null) {
            throw inconsistent("the topic " + id);
        }
        return topic;
    }

    private static ImportException inconsistent(String missing) {
        return new ImportException(
                "Kafka's metadata log refers to %s, which it has not created: check that Kafka starts on this directory"
                        .formatted(missing));
    }

    private void remove(KafkaTopic topic) {
        topicsById.remove(topic.id());
        topics.remove(topic.name());
        configs.remove(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    }

    private void change(PartitionChangeRecord change) {
        var topic = topic(change.topicId());
        var partition = topic.partitions().get(change.partitionId());
        if (partition == null) {
            throw inconsistent("partition %s of %s".formatted(change.partitionId(), topic.name()));
        }
        partition
                .setReplicas(orElse(change.replicas(), partition.replicas()))
                .setIsr(orElse(change.isr(), partition.isr()))
                .setAddingReplicas(orElse(change.addingReplicas(), partition.addingReplicas()))
                .setRemovingReplicas(
                        orElse(change.removingReplicas(), partition.removingReplicas()))
                .setDirectories(orElse(change.directories(), partition.directories()))
                .setEligibleLeaderReplicas(
                        orElse(change.eligibleLeaderReplicas(), partition.eligibleLeaderReplicas()))
                .setLastKnownElr(orElse(change.lastKnownElr(), partition.lastKnownElr()))
                .setPartitionEpoch(partition.partitionEpoch() + 1);
        if (change.leader() != SAME_LEADER) {
            partition.setLeader(change.leader()).setLeaderEpoch(partition.leaderEpoch() + 1);
        }
    }

    private static <T> List<T> orElse(@Nullable List<T> preferred, @Nullable List<T> fallback) {
        if (preferred != null) {
            return List.copyOf(preferred);
        }
        return fallback == null ? List.of() : List.copyOf(fallback);
    }

    /// @param name empty for all topics
    private void clearElr(String name) {
        for (var topic : topics.values()) {
            if (name.isEmpty() || name.equals(topic.name())) {
                for (var partition : topic.partitions().values()) {
                    partition.setEligibleLeaderReplicas(List.of()).setLastKnownElr(List.of());
                }
            }
        }
    }

    private void configure(ConfigRecord config) {
        var resource =
                new ConfigResource(
                        ConfigResource.Type.forId(config.resourceType()), config.resourceName());
        var overrides = configs.computeIfAbsent(resource, _ -> new TreeMap<>());
        if (config.value() == null) {
            overrides.remove(config.name());
        } else {
            overrides.put(config.name(), config.value());
        }
    }

    /// Returns the topics by name.
    SortedMap<String, TopicImage> topics() {
        var images = new TreeMap<String, TopicImage>();
        for (var topic : topics.values()) {
            var partitions = topic.partitions();
            if (!partitions.isEmpty() && partitions.lastKey() != partitions.size() - 1) {
                throw inconsistent("a partition of " + topic.name());
            }
            if (!partitions.isEmpty()) {
                var converted = partitions.values().stream().map(KafkaMetadata::toImage).toList();
                images.put(topic.name(), new TopicImage(topic.id(), topic.name(), converted));
            }
        }
        return images;
    }

    private static PartitionImage toImage(PartitionRecord partition) {
        return new PartitionImage(
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                List.copyOf(partition.replicas()),
                List.copyOf(partition.isr()),
                orElse(partition.eligibleLeaderReplicas(), null),
                orElse(partition.lastKnownElr(), null),
                List.copyOf(partition.addingReplicas()),
                List.copyOf(partition.removingReplicas()));
    }

    /// Returns the replicas that Kafka could elect without an unclean election.
    static List<Integer> inSync(PartitionImage partition) {
        var complete = Stream.concat(partition.isr().stream(), partition.elr().stream()).toList();
        return complete.isEmpty() ? partition.lastKnownElr() : complete;
    }

    /// Returns the ID of the directory that a replica is assigned to; zero before Kafka 3.7.
    Uuid directoryOf(Uuid topicId, int partition, int nodeId) {
        var record = topic(topicId).partitions().get(partition);
        int index = record.replicas().indexOf(nodeId);
        return index >= 0 && index < record.directories().size()
                ? record.directories().get(index)
                : Uuid.ZERO_UUID;
    }

    Map<ConfigResource, SortedMap<String, String>> configs() {
        return configs;
    }

    Map<Integer, Long> brokerEpochs() {
        return Map.copyOf(brokerEpochs);
    }

    KafkaSecurityMetadata security() {
        return security;
    }

    long nextProducerId() {
        return nextProducerId;
    }

    /// Returns false before Kafka 3.3, and for a node that has never received metadata.
    boolean hasMetadataVersion() {
        return hasMetadataVersion;
    }

    /// Returns true while a migration from ZooKeeper has not been finalized (KIP-866).
    boolean isMigrating() {
        return isMigrating;
    }
}
