package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.ofType;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the broker settings for groups, committed offsets and producer id expiration.
public final class GroupSettings {
    public static final Setting MIN_SESSION_TIMEOUT_MS =
            ofInt(
                    "group.min.session.timeout.ms",
                    6000,
                    "The shortest session timeout that a group member with the classic"
                            + " protocol may request.");
    public static final Setting MAX_SESSION_TIMEOUT_MS =
            ofInt(
                    "group.max.session.timeout.ms",
                    1_800_000,
                    "The longest session timeout that a group member with the classic"
                            + " protocol may request.");
    public static final Setting INITIAL_REBALANCE_DELAY_MS =
            ofInt(
                    "group.initial.rebalance.delay.ms",
                    3000,
                    "How long the first rebalance of an empty classic group waits for more"
                            + " members to join.");
    public static final Setting MAX_SIZE =
            ofInt(
                            "group.max.size",
                            Integer.MAX_VALUE,
                            "The maximum number of members in a classic group.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONSUMER_SESSION_TIMEOUT_MS =
            ofInt(
                            "group.consumer.session.timeout.ms",
                            45_000,
                            "A member of a consumer group (KIP-848) is removed if it sends"
                                    + " no heartbeat for this long. A group can override it"
                                    + " with consumer.session.timeout.ms.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONSUMER_HEARTBEAT_INTERVAL_MS =
            ofInt(
                            "group.consumer.heartbeat.interval.ms",
                            5_000,
                            "The interval at which members of a consumer group must send"
                                    + " heartbeats. A group can override it with"
                                    + " consumer.heartbeat.interval.ms.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONSUMER_ASSIGNMENT_INTERVAL_MS =
            ofInt(
                            "group.consumer.assignment.interval.ms",
                            1_000,
                            "The minimum time between two computations of a consumer"
                                    + " group's target assignment. A group can override it with"
                                    + " consumer.assignment.interval.ms.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting CONSUMER_MAX_SIZE =
            ofInt(
                            "group.consumer.max.size",
                            Integer.MAX_VALUE,
                            "The maximum number of members in a consumer group.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONSUMER_ASSIGNORS =
            ofList(
                            "group.consumer.assignors",
                            "uniform,range",
                            "The assignors that members of a consumer group can select:"
                                    + " uniform and range, by name or by Kafka's class name."
                                    + " The first is the default. With any other class, the"
                                    + " node does not start.")
                    .withValidator(GroupSettingValidators.ASSIGNORS);
    public static final Setting COORDINATOR_REBALANCE_PROTOCOLS =
            ofList(
                            "group.coordinator.rebalance.protocols",
                            "classic,consumer,streams",
                            "The enabled group protocols; classic is required. Without"
                                    + " consumer or streams, the requests of KIP-848 or"
                                    + " KIP-1071 are rejected. share has no effect.")
                    .withValidator(GroupSettingValidators.PROTOCOLS);
    public static final Setting CONSUMER_MIGRATION_POLICY =
            ofString(
                            "group.consumer.migration.policy",
                            "bidirectional",
                            "Whether a non-empty classic group may become a consumer group"
                                    + " when the first member with the consumer protocol joins"
                                    + " (upgrade), and a classic group again when the last such"
                                    + " member leaves (downgrade).")
                    .withValidator(
                            ConfigDef.CaseInsensitiveValidString.in(
                                    "disabled", "upgrade", "downgrade", "bidirectional"));
    public static final Setting OFFSET_METADATA_MAX_BYTES =
            ofInt(
                    "offset.metadata.max.bytes",
                    4096,
                    "The maximum size of the metadata string that a client may commit with"
                            + " an offset.");
    public static final Setting OFFSETS_TOPIC_COMPRESSION_CODEC =
            ofInt(
                    "offsets.topic.compression.codec",
                    0,
                    "With any codec other than 0 or none, a classic group may have 32 MiB of metadata and assignments, because Kafka limits their compressed size.");
    public static final Setting OFFSETS_RETENTION_MINUTES =
            ofInt(
                            "offsets.retention.minutes",
                            10080,
                            "How long committed offsets are retained after their group"
                                    + " becomes empty. With manual assignment, and for topics"
                                    + " that no member subscribes to, the period starts at the"
                                    + " commit. If this is set, expired offsets are deleted."
                                    + " Otherwise they only leave lists and metrics, and a"
                                    + " consumer that returns continues from them.")
                    .withValidator(Range.atLeast(1));
    public static final Setting COORDINATOR_THREADS =
            ofInt(
                            "group.coordinator.threads",
                            Math.max(1, Runtime.getRuntime().availableProcessors() / 4),
                            "The number of group coordinator shards, each with one thread. Groups of"
                                    + " different shards are served concurrently. The default is a quarter"
                                    + " of the number of processors, at least 1; Kafka's is 4.")
                    .withValidator(Range.atLeast(1));
    public static final Setting OFFSETS_RETENTION_CHECK_INTERVAL_MS =
            ofLong(
                            "offsets.retention.check.interval.ms",
                            600_000,
                            "The interval between checks for expired offsets.")
                    .withValidator(Range.atLeast(1));
    public static final Setting OFFSETS_TOPIC_REPLICATION_FACTOR =
            ofType(
                            "offsets.topic.replication.factor",
                            ConfigDef.Type.SHORT,
                            3,
                            "The replication factor of __consumer_offsets, capped by the"
                                    + " number of brokers.")
                    .withValidator(Range.atLeast(1));

    public static final List<Setting> ALL =
            List.of(
                    MIN_SESSION_TIMEOUT_MS,
                    MAX_SESSION_TIMEOUT_MS,
                    INITIAL_REBALANCE_DELAY_MS,
                    MAX_SIZE,
                    CONSUMER_SESSION_TIMEOUT_MS,
                    CONSUMER_HEARTBEAT_INTERVAL_MS,
                    CONSUMER_ASSIGNMENT_INTERVAL_MS,
                    CONSUMER_MAX_SIZE,
                    limit("min", "session.timeout.ms", 45_000, 1),
                    limit("max", "session.timeout.ms", 60_000, 1),
                    limit("min", "heartbeat.interval.ms", 5_000, 1),
                    limit("max", "heartbeat.interval.ms", 15_000, 1),
                    limit("min", "assignment.interval.ms", 0, 0),
                    limit("max", "assignment.interval.ms", 15_000, 0),
                    CONSUMER_ASSIGNORS,
                    COORDINATOR_REBALANCE_PROTOCOLS,
                    CONSUMER_MIGRATION_POLICY,
                    OFFSET_METADATA_MAX_BYTES,
                    OFFSETS_TOPIC_COMPRESSION_CODEC,
                    OFFSETS_RETENTION_MINUTES,
                    COORDINATOR_THREADS,
                    OFFSETS_RETENTION_CHECK_INTERVAL_MS,
                    ofInt(
                                    "offsets.topic.num.partitions",
                                    50,
                                    "The number of partitions of __consumer_offsets, whose leaders"
                                            + " coordinate the groups. The offsets themselves are"
                                            + " stored in the metadata quorum.")
                            .withValidator(Range.atLeast(1)),
                    OFFSETS_TOPIC_REPLICATION_FACTOR,
                    ofInt(
                                    "offsets.topic.segment.bytes",
                                    104857600,
                                    "The segment.bytes of __consumer_offsets.")
                            .withValidator(Range.atLeast(1)),
                    ofInt(
                                    "producer.id.expiration.ms",
                                    86_400_000,
                                    "How long a partition keeps the state of an idle producer,"
                                            + " which it needs to detect duplicate batches.")
                            .withValidator(Range.atLeast(1))
                            .clusterWide());

    private GroupSettings() {}

    /// Defines a bound on a group's override of `name`, which `GroupConfigLimits` enforces.
    ///
    /// @param bound `min` or `max`
    private static Setting limit(String bound, String name, int defaultValue, int min) {
        return ofInt(
                        "group.consumer.%s.%s".formatted(bound, name),
                        defaultValue,
                        "The %s consumer.%s that a consumer group may set as an override."
                                .formatted(bound.equals("min") ? "shortest" : "longest", name))
                .withValidator(Range.atLeast(min));
    }
}
