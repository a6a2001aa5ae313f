package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.optionalString;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for replication throttles and for fetching from followers.
public final class ReplicaSettings {
    public static final Setting REPLICA_SELECTOR_CLASS =
            optionalString(
                            "replica.selector.class",
                            "Selects the replica that a consumer fetches from. The only"
                                    + " supported class is Kafka's RackAwareReplicaSelector,"
                                    + " which selects an in-sync replica in the consumer's"
                                    + " client.rack. If not set, consumers fetch from the"
                                    + " leader.")
                    .withValidator(SettingValidators.REPLICA_SELECTOR);
    public static final Setting LEADER_REPLICATION_THROTTLED_RATE =
            ofLong(
                            "leader.replication.throttled.rate",
                            Long.MAX_VALUE,
                            "The limit on the bytes per second that this node sends to"
                                    + " out-of-sync followers, for the replicas in"
                                    + " leader.replication.throttled.replicas.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting FOLLOWER_REPLICATION_THROTTLED_RATE =
            ofLong(
                            "follower.replication.throttled.rate",
                            Long.MAX_VALUE,
                            "The limit on the bytes per second that this node receives as"
                                    + " an out-of-sync follower, for the replicas in"
                                    + " follower.replication.throttled.replicas.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();

    public static final List<Setting> ALL =
            List.of(
                    REPLICA_SELECTOR_CLASS,
                    LEADER_REPLICATION_THROTTLED_RATE,
                    FOLLOWER_REPLICATION_THROTTLED_RATE);

    private ReplicaSettings() {}
}
