package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofString;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;

/// Defines the settings of share groups (KIP-932, KIP-1191): those of the broker, and the overrides
/// of a group.
public final class ShareSettings {
    /// The names of the group settings for dead letters.
    public static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    public static final String DEAD_LETTER_COPY = "errors.deadletterqueue.copy.record.enable";

    private static final String SESSION =
            "A member of a share group is removed if it sends no heartbeat for this long.";
    private static final String HEARTBEAT =
            "The interval at which members of a share group must send heartbeats.";
    private static final String ASSIGNMENT =
            "The minimum time between two computations of a share group's assignment.";
    private static final String LOCK =
            "How long a fetched record stays locked to the member that acquired it.";
    private static final String DELIVERIES =
            "The maximum number of deliveries of a record to a share group.";
    private static final String LOCKS =
            "The maximum number of record locks of a share group in one partition.";

    private static final Set<String> ASSIGNORS =
            Set.of("simple", "org.apache.kafka.coordinator.group.assignor.SimpleAssignor");

    public static final Setting SESSION_TIMEOUT_MS =
            broker("session.timeout.ms", 45_000, Range.atLeast(1), SESSION);
    public static final Setting HEARTBEAT_INTERVAL_MS =
            broker("heartbeat.interval.ms", 5_000, Range.atLeast(1), HEARTBEAT);
    public static final Setting ASSIGNMENT_INTERVAL_MS =
            broker("assignment.interval.ms", 1_000, Range.atLeast(0), ASSIGNMENT).clusterWide();
    public static final Setting RECORD_LOCK_DURATION_MS =
            broker("record.lock.duration.ms", 30_000, Range.between(1_000, 3_600_000), LOCK);
    public static final Setting DELIVERY_COUNT_LIMIT =
            broker("delivery.count.limit", 5, Range.between(2, 10), DELIVERIES);
    public static final Setting PARTITION_MAX_RECORD_LOCKS =
            broker("partition.max.record.locks", 2_000, Range.between(100, 10_000), LOCKS);
    public static final Setting MAX_SIZE =
            broker(
                    "max.size",
                    200,
                    Range.between(1, 1_000),
                    "The maximum number of members in a share group.");
    public static final Setting MAX_SHARE_SESSIONS =
            broker(
                    "max.share.sessions",
                    2_000,
                    Range.atLeast(1),
                    "The maximum number of share sessions on a node. A member has one on each node that it fetches from.");
    public static final Setting DEAD_LETTER_PREFIX =
            ofString(
                            "errors.deadletterqueue.topic.name.prefix",
                            "dlq.",
                            "The prefix that the name of a share group's dead-letter topic must have; empty allows any name.")
                    .clusterWide();
    public static final Setting DEAD_LETTER_AUTO_CREATE =
            ofBoolean(
                            "errors.deadletterqueue.auto.create.topics.enable",
                            false,
                            "Whether a share group's dead-letter topic is created if it does not exist.")
                    .clusterWide();
    public static final Setting MAX_SHARE_PARTITIONS =
            ofInt(
                            "max.share.partitions",
                            100_000,
                            "The maximum number of share partitions in the cluster. A share group has one for each partition of the topics that it has subscribed to.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();

    public static final List<Setting> ALL =
            List.of(
                    SESSION_TIMEOUT_MS,
                    HEARTBEAT_INTERVAL_MS,
                    ASSIGNMENT_INTERVAL_MS,
                    RECORD_LOCK_DURATION_MS,
                    DELIVERY_COUNT_LIMIT,
                    PARTITION_MAX_RECORD_LOCKS,
                    MAX_SIZE,
                    MAX_SHARE_SESSIONS,
                    min("session.timeout.ms", 45_000, Range.atLeast(1)),
                    max("session.timeout.ms", 60_000, Range.atLeast(1)),
                    min("heartbeat.interval.ms", 5_000, Range.atLeast(1)),
                    max("heartbeat.interval.ms", 15_000, Range.atLeast(1)),
                    min("assignment.interval.ms", 0, Range.atLeast(0)),
                    max("assignment.interval.ms", 15_000, Range.atLeast(0)),
                    min("record.lock.duration.ms", 15_000, Range.between(1_000, 30_000)),
                    max("record.lock.duration.ms", 60_000, Range.between(30_000, 3_600_000)),
                    min("delivery.count.limit", 2, Range.between(2, 5)),
                    max("delivery.count.limit", 10, Range.between(5, 25)),
                    min("partition.max.record.locks", 100, Range.between(100, 2_000)),
                    max("partition.max.record.locks", 4_000, Range.between(2_000, 10_000)),
                    ofList(
                                    "group.share.assignors",
                                    "simple",
                                    "The assignor of share groups: simple, by name or by Kafka's class name. With any other class, the node does not start.")
                            .withValidator(
                                    LambdaValidator.with(
                                            ShareSettings::validateAssignors, () -> "")),
                    DEAD_LETTER_PREFIX,
                    DEAD_LETTER_AUTO_CREATE,
                    MAX_SHARE_PARTITIONS);

    /// The configs of a group. The first six default to the broker's, with the prefix `group.`.
    public static final List<Setting> OF_GROUP =
            List.of(
                    group("session.timeout.ms", 45_000, 1, SESSION),
                    group("heartbeat.interval.ms", 5_000, 1, HEARTBEAT),
                    group("assignment.interval.ms", 1_000, 0, ASSIGNMENT),
                    group("record.lock.duration.ms", 30_000, 1_000, LOCK),
                    group("delivery.count.limit", 5, 2, DELIVERIES),
                    group("partition.max.record.locks", 2_000, 100, LOCKS),
                    ofString(
                                    "share.auto.offset.reset",
                                    "latest",
                                    "The start position of a share group that has no offset yet: latest, earliest or by_duration:<ISO 8601 duration>.")
                            .withValidator(
                                    LambdaValidator.with(
                                            ShareSettings::validateReset,
                                            () -> "latest, earliest, by_duration:<duration>")),
                    ofString(
                                    "share.isolation.level",
                                    "read_uncommitted",
                                    "Whether a share group receives records of uncommitted transactions.")
                            .withValidator(ValidString.in("read_committed", "read_uncommitted")),
                    ofBoolean(
                            "share.renew.acknowledge.enable",
                            true,
                            "Whether a member may renew its lock on a record."),
                    ofString(
                                    DEAD_LETTER_TOPIC,
                                    "",
                                    "The topic that receives a dead letter for each record that is rejected or reaches the delivery limit; empty for none.")
                            .withValidator(
                                    LambdaValidator.with(
                                            ShareSettings::validateDeadLetterTopic, () -> "")),
                    ofBoolean(
                            DEAD_LETTER_COPY,
                            false,
                            "Whether a dead letter contains the key and value of its record."),
                    group(
                            "redelivery.backoff.ms",
                            0,
                            0,
                            "The delay before a released record is delivered again. It doubles with each further delivery."),
                    group(
                            "redelivery.backoff.max.ms",
                            60_000,
                            0,
                            "The delay at which share.redelivery.backoff.ms stops doubling."),
                    ofString(
                                    "share.partition.lock.limit.mode",
                                    "window",
                                    "What share.partition.max.record.locks counts: all records from the oldest unfinished one to the last delivered one (window), or only the unfinished ones (unfinished).")
                            .withValidator(ValidString.in("window", "unfinished")),
                    ofBoolean(
                            "share.partition.fair.locks.enable",
                            false,
                            "Whether a partition's record locks are divided evenly among the members that hold or wait for records."));

    private ShareSettings() {}

    private static Setting broker(
            String name, int defaultValue, Range range, String documentation) {
        return ofInt("group.share." + name, defaultValue, documentation).withValidator(range);
    }

    /// Defines a bound on a group's override, which `GroupConfigLimits` enforces.
    private static Setting min(String name, int defaultValue, Range range) {
        return broker(
                "min." + name,
                defaultValue,
                range,
                "The lowest share.%s that a group may set as an override.".formatted(name));
    }

    private static Setting max(String name, int defaultValue, Range range) {
        return broker(
                "max." + name,
                defaultValue,
                range,
                "The highest share.%s that a group may set as an override.".formatted(name));
    }

    private static Setting group(String name, int defaultValue, int min, String documentation) {
        return ofInt("share." + name, defaultValue, documentation)
                .withValidator(Range.atLeast(min));
    }

    private static void validateAssignors(String name, Object value) {
        for (var assignor : (List<?>) value) {
            if (!ASSIGNORS.contains(assignor.toString())) {
                throw new ConfigException(
                        name, assignor, "custom assignors are not supported; use simple");
            }
        }
    }

    private static void validateDeadLetterTopic(String name, Object value) {
        if (((String) value).startsWith("__")) {
            throw new ConfigException(
                    name, value, "the name of a dead-letter topic must not start with __");
        }
    }

    private static void validateReset(String name, Object value) {
        var text = (String) value;
        if (!text.equals("latest") && !text.equals("earliest") && !isDuration(text)) {
            throw new ConfigException(
                    name, value, "Value must be latest, earliest or by_duration:<duration>");
        }
    }

    private static boolean isDuration(String text) {
        var prefix = "by_duration:";
        try {
            return text.startsWith(prefix)
                    && !Duration.parse(text.substring(prefix.length())).isNegative();
        } catch (DateTimeParseException malformed) {
            return false;
        }
    }
}
