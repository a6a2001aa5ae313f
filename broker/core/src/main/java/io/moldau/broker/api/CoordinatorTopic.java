package io.moldau.broker.api;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/// `__consumer_offsets` or `__transaction_state`, the topics in which Kafka stores groups and
/// transactions.
///
/// Moldau stores both in the metadata quorum instead. The topics exist because tools describe and
/// read them, and because the leaders of their partitions are the coordinators. As in Kafka, each
/// is created by the first coordinator lookup, unless groups arrive without a client.
public final class CoordinatorTopic {
    private final String name;
    private final String settingsPrefix;
    private final MetadataAccess metadata;
    private final Supplier<BrokerConfig> settings;
    private final AdminPolicies policies;

    private CoordinatorTopic(
            String name,
            String settingsPrefix,
            MetadataAccess metadata,
            Supplier<BrokerConfig> settings,
            AdminPolicies policies) {
        this.name = name;
        this.settingsPrefix = settingsPrefix;
        this.metadata = metadata;
        this.settings = settings;
        this.policies = policies;
    }

    /// @param settings the current broker configuration
    public static CoordinatorTopic ofGroups(
            MetadataAccess metadata, Supplier<BrokerConfig> settings, AdminPolicies policies) {
        return new CoordinatorTopic(
                Topic.GROUP_METADATA_TOPIC_NAME, "offsets.topic.", metadata, settings, policies);
    }

    /// @param settings the current broker configuration
    public static CoordinatorTopic ofTransactions(
            MetadataAccess metadata, Supplier<BrokerConfig> settings, AdminPolicies policies) {
        return new CoordinatorTopic(
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                "transaction.state.log.",
                metadata,
                settings,
                policies);
    }

    public String name() {
        return name;
    }

    /// Creates the topic if it does not exist, and waits until all nodes have applied it. The
    /// replication factor is capped at the number of brokers, running or not; otherwise no group
    /// could start on a small cluster.
    public CompletableFuture<Errors> ensureExists() {
        var image = metadata.image();
        if (image.topic(name) != null) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        if (!metadata.hasLeader()) {
            return CompletableFuture.completedFuture(Errors.COORDINATOR_NOT_AVAILABLE);
        }
        var broker = settings.get();
        int replicationFactor =
                broker.getShort(SettingTable.require(settingsPrefix + "replication.factor"));
        int segmentBytes = broker.getInt(SettingTable.require(settingsPrefix + "segment.bytes"));
        var create =
                TopicCommands.create(
                        name,
                        broker.getInt(SettingTable.require(settingsPrefix + "num.partitions")),
                        (short)
                                Math.clamp(
                                        ReplicationDefaults.brokerCount(image),
                                        1,
                                        replicationFactor),
                        List.of(),
                        Map.of(
                                TopicConfig.CLEANUP_POLICY_CONFIG,
                                TopicConfig.CLEANUP_POLICY_COMPACT,
                                TopicConfig.COMPRESSION_TYPE_CONFIG,
                                "producer",
                                TopicConfig.SEGMENT_BYTES_CONFIG,
                                Integer.toString(segmentBytes)));
        return policies.createTopic(
                        create, create.configs(), image, () -> metadata.submitAndPropagate(create))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var error, _)
                                        && error != Errors.TOPIC_ALREADY_EXISTS
                                ? Errors.COORDINATOR_NOT_AVAILABLE
                                : Errors.NONE);
    }
}
