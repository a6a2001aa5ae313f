package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/// Defines the settings of streams groups (KIP-1071): those of the broker, and the overrides of a
/// group, which have the same names without the prefix `group.`.
public final class StreamsSettings {
    private static final String BROKER_PREFIX = "group.";
    private static final String ASSIGNORS = "group.streams.assignors";
    private static final String ASSIGNOR_NAME = "streams.assignor.name";
    private static final String STICKY = "sticky";
    private static final Set<String> STICKY_NAMES =
            Set.of(
                    STICKY,
                    "org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor");

    public static final Setting SESSION_TIMEOUT_MS =
            atLeast(
                    1,
                    "session.timeout.ms",
                    45_000,
                    "A member of a streams group is removed if it sends no heartbeat for"
                            + " this long.");
    public static final Setting HEARTBEAT_INTERVAL_MS =
            atLeast(
                    1,
                    "heartbeat.interval.ms",
                    5_000,
                    "The interval at which members of a streams group must send" + " heartbeats.");
    public static final Setting ASSIGNMENT_INTERVAL_MS =
            atLeast(
                            0,
                            "assignment.interval.ms",
                            1_000,
                            "The minimum time between two computations of a streams group's"
                                    + " target assignment.")
                    .clusterWide();
    public static final Setting INITIAL_REBALANCE_DELAY_MS =
            atLeast(
                    0,
                    "initial.rebalance.delay.ms",
                    3_000,
                    "How long an empty streams group waits for more members before it"
                            + " assigns tasks.");
    public static final Setting NUM_STANDBY_REPLICAS =
            atLeast(
                    0,
                    "num.standby.replicas",
                    0,
                    "The number of standby tasks for each stateful task.");
    public static final Setting NUM_WARMUP_REPLICAS =
            atLeast(
                    0,
                    "num.warmup.replicas",
                    2,
                    "The maximum number of warm-up tasks in a streams group. With 0, tasks"
                            + " move without a warm-up.");
    public static final Setting ACCEPTABLE_RECOVERY_LAG =
            ofLong(
                            "group.streams.acceptable.recovery.lag",
                            10_000,
                            "A warm-up or standby task has caught up, and can become"
                                    + " active, when its changelogs lag by at most this many"
                                    + " offsets.")
                    .withValidator(Range.atLeast(0));
    public static final Setting TASK_OFFSET_INTERVAL_MS =
            atLeast(
                    1,
                    "task.offset.interval.ms",
                    60_000,
                    "The interval at which members report the changelog offsets of their"
                            + " tasks. A warm-up task that has caught up is reported"
                            + " immediately.");
    public static final Setting RACK_AWARE_ASSIGNMENT_TAGS =
            ofList(
                            "group.streams.rack.aware.assignment.tags",
                            "",
                            "The client tags (client.tag.NAME) in which the instances with"
                                    + " an active task and its standby tasks should differ.")
                    .withValidator(
                            ConfigDef.LambdaValidator.with(
                                    StreamsSettings::validateTags, () -> ""));

    /// The broker settings that a group can override.
    private static final List<Setting> DEFAULTS =
            List.of(
                    SESSION_TIMEOUT_MS,
                    HEARTBEAT_INTERVAL_MS,
                    ASSIGNMENT_INTERVAL_MS,
                    INITIAL_REBALANCE_DELAY_MS,
                    NUM_STANDBY_REPLICAS,
                    NUM_WARMUP_REPLICAS,
                    ACCEPTABLE_RECOVERY_LAG,
                    TASK_OFFSET_INTERVAL_MS,
                    RACK_AWARE_ASSIGNMENT_TAGS);

    public static final Setting MAX_SIZE =
            atLeast(
                    1,
                    "max.size",
                    Integer.MAX_VALUE,
                    "The maximum number of members in a streams group.");

    private static final List<Setting> OTHERS =
            List.of(
                    MAX_SIZE,
                    ofList(
                                    ASSIGNORS,
                                    STICKY,
                                    "The task assignor: sticky, by name or by Kafka's class name."
                                            + " With any other class, the node does not start.")
                            .withValidator(
                                    ConfigDef.LambdaValidator.with(
                                            StreamsSettings::validateAssignors, () -> "")),
                    bound(1, "min.session.timeout.ms", 45_000, "session.timeout.ms"),
                    bound(1, "max.session.timeout.ms", 60_000, "session.timeout.ms"),
                    bound(1, "min.heartbeat.interval.ms", 5_000, "heartbeat.interval.ms"),
                    bound(1, "max.heartbeat.interval.ms", 15_000, "heartbeat.interval.ms"),
                    bound(0, "min.assignment.interval.ms", 0, "assignment.interval.ms"),
                    bound(0, "max.assignment.interval.ms", 15_000, "assignment.interval.ms"),
                    bound(1, "min.task.offset.interval.ms", 15_000, "task.offset.interval.ms"),
                    bound(0, "max.standby.replicas", 2, "num.standby.replicas"),
                    bound(0, "max.warmup.replicas", 20, "num.warmup.replicas"));

    public static final List<Setting> ALL =
            Stream.concat(DEFAULTS.stream(), OTHERS.stream()).toList();

    /// The configs of a group.
    public static final List<Setting> OF_GROUP =
            Stream.concat(
                            DEFAULTS.stream()
                                    .map(setting ->
                                            setting.withName(
                                                    setting.name()
                                                            .substring(BROKER_PREFIX.length()))),
                            Stream.of(
                                    Setting.withoutDefault(
                                                    ASSIGNOR_NAME,
                                                    ConfigDef.Type.STRING,
                                                    "The task assignor of the group; sticky is the"
                                                            + " only one.")
                                            .withValidator(ConfigDef.ValidString.in(STICKY))))
                    .toList();

    private StreamsSettings() {}

    /// Returns the broker setting that supplies the default of a group config, if its name is not
    /// that of the config with the prefix `group.`.
    public static Optional<String> brokerSynonym(String groupConfig) {
        return groupConfig.equals(ASSIGNOR_NAME) ? Optional.of(ASSIGNORS) : Optional.empty();
    }

    private static Setting atLeast(int min, String name, int defaultValue, String documentation) {
        return ofInt("group.streams." + name, defaultValue, documentation)
                .withValidator(Range.atLeast(min));
    }

    /// Defines a bound on a group's override of `bounded`, which `GroupConfigLimits` enforces.
    private static Setting bound(int min, String name, int defaultValue, String bounded) {
        return atLeast(
                min,
                name,
                defaultValue,
                "The %s streams.%s that a group may set as an override."
                        .formatted(name.startsWith("min") ? "lowest" : "highest", bounded));
    }

    private static void validateAssignors(String name, Object value) {
        for (var assignor : (List<?>) value) {
            if (!STICKY_NAMES.contains(assignor.toString())) {
                throw new ConfigException(
                        name,
                        assignor,
                        "custom task assignors are not supported; use sticky, or keep the assignor"
                                + " in the application with group.protocol=classic");
            }
        }
    }

    private static void validateTags(String name, Object value) {
        if (((List<?>) value).contains("")) {
            throw new ConfigException(name, value, "a tag name must not be empty");
        }
    }
}
