package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofLong;
import static io.moldau.broker.config.Setting.ofType;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Consumer groups, committed offsets, and producers' ids.
final class GroupSettings {
    static final List<Setting> ALL =
            List.of(
                    ofInt(
                            "group.min.session.timeout.ms",
                            6000,
                            "The shortest session timeout that a group member may ask for."),
                    ofInt(
                            "group.max.session.timeout.ms",
                            1_800_000,
                            "The longest session timeout that a group member may ask for."),
                    ofInt(
                            "group.initial.rebalance.delay.ms",
                            3000,
                            "How long an empty group waits for more members before its first"
                                    + " rebalance."),
                    ofInt(
                                    "group.max.size",
                                    Integer.MAX_VALUE,
                                    "How many members one group may have.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "group.consumer.session.timeout.ms",
                                    45_000,
                                    "A member of the consumer protocol (KIP-848) that is silent for"
                                            + " so long is taken for dead, where its group says"
                                            + " nothing else.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "group.consumer.heartbeat.interval.ms",
                                    5_000,
                                    "How often such members are told to report, where their group"
                                            + " says nothing else.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "group.consumer.assignment.interval.ms",
                                    1_000,
                                    "The least time between two assignments of such a group, where"
                                            + " it says nothing else.")
                            .allowing(Range.atLeast(0))
                            .clusterWide(),
                    ofInt(
                                    "group.consumer.max.size",
                                    Integer.MAX_VALUE,
                                    "How many members one such group may have.")
                            .allowing(Range.atLeast(1)),
                    limit("min", "session.timeout.ms", 45_000, 1),
                    limit("max", "session.timeout.ms", 60_000, 1),
                    limit("min", "heartbeat.interval.ms", 5_000, 1),
                    limit("max", "heartbeat.interval.ms", 15_000, 1),
                    limit("min", "assignment.interval.ms", 0, 0),
                    limit("max", "assignment.interval.ms", 15_000, 0),
                    ofType(
                                    "group.consumer.assignors",
                                    ConfigDef.Type.LIST,
                                    "uniform,range",
                                    "The assignors that members of a consumer group can select: uniform and range, by name or by"
                                            + " Kafka's class name. The first is the default. Any other class stops the start.")
                            .allowing(GroupValidators.ASSIGNORS),
                    ofType(
                                    "group.coordinator.rebalance.protocols",
                                    ConfigDef.Type.LIST,
                                    "classic,consumer,streams",
                                    "The enabled group protocols; classic is required. Without consumer, the requests of"
                                            + " KIP-848 are rejected. streams and share have no effect.")
                            .allowing(GroupValidators.PROTOCOLS),
                    ofType(
                                    "group.consumer.migration.policy",
                                    ConfigDef.Type.STRING,
                                    "bidirectional",
                                    "Whether a group with members may change its protocol when the"
                                            + " first one of the consumer protocol joins (upgrade)"
                                            + " and when the last one leaves (downgrade).")
                            .allowing(
                                    ConfigDef.CaseInsensitiveValidString.in(
                                            "disabled", "upgrade", "downgrade", "bidirectional")),
                    ofInt(
                            "offset.metadata.max.bytes",
                            4096,
                            "The longest note that a client may commit beside an offset."),
                    ofInt(
                                    "offsets.retention.minutes",
                                    10080,
                                    "How long committed offsets outlive their group's last member"
                                            + " or, without members, their commit.")
                            .allowing(Range.atLeast(1)),
                    ofLong(
                                    "offsets.retention.check.interval.ms",
                                    600_000,
                                    "How often expired offsets are looked for.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "offsets.topic.num.partitions",
                                    50,
                                    "How many partitions __consumer_offsets shows; the offsets"
                                            + " themselves live in the metadata quorum.")
                            .allowing(Range.atLeast(1)),
                    ofType(
                                    "offsets.topic.replication.factor",
                                    ConfigDef.Type.SHORT,
                                    3,
                                    "The replication factor of __consumer_offsets, capped by the"
                                            + " nodes that are there.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "offsets.topic.segment.bytes",
                                    104857600,
                                    "segment.bytes of __consumer_offsets.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "producer.id.expiration.ms",
                                    86_400_000,
                                    "How long a partition remembers an idle producer, to find its"
                                            + " duplicates.")
                            .allowing(Range.atLeast(1))
                            .clusterWide());

    private GroupSettings() {}

    /// See [GroupLimits].
    ///
    /// @param which `min` or `max`
    private static Setting limit(String which, String name, int value, int least) {
        return ofInt(
                        "group.consumer.%s.%s".formatted(which, name),
                        value,
                        "The %s consumer.%s that one such group may have of its own."
                                .formatted(which.equals("min") ? "shortest" : "longest", name))
                .allowing(Range.atLeast(least));
    }
}
