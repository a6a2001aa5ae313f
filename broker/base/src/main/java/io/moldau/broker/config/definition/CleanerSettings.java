package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofType;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for log compaction: the cleaner's threads, memory and I/O rate, and the
/// defaults for topics.
public final class CleanerSettings {
    public static final Setting ENABLE =
            ofBoolean(
                    "log.cleaner.enable",
                    true,
                    "Whether this node compacts the logs whose cleanup policy includes"
                            + " compact.");
    public static final Setting THREADS =
            ofInt("log.cleaner.threads", 1, "The number of logs that are compacted concurrently.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting BACKOFF_MS =
            ofLong(
                            "log.cleaner.backoff.ms",
                            15_000,
                            "The interval between checks for logs that need compaction.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting DEDUPE_BUFFER_SIZE =
            ofLong(
                            "log.cleaner.dedupe.buffer.size",
                            134_217_728,
                            "The memory for the key maps of all cleaner threads together,"
                                    + " at 24 bytes per key. The node uses at most a 24th of"
                                    + " the heap, and only as much as the keys need. A log with"
                                    + " more keys than fit is compacted in several passes.")
                    .clusterWide();
    public static final Setting IO_BUFFER_SIZE =
            ofInt(
                            "log.cleaner.io.buffer.size",
                            524_288,
                            "The memory for the read and write buffers of all cleaner"
                                    + " threads together.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting IO_BUFFER_LOAD_FACTOR =
            ofType(
                            "log.cleaner.io.buffer.load.factor",
                            ConfigDef.Type.DOUBLE,
                            0.9,
                            "The maximum load factor of the key map; the node uses a value"
                                    + " between 0.1 and 0.95. A higher value means fewer but"
                                    + " slower passes.")
                    .clusterWide();
    public static final Setting IO_MAX_BYTES_PER_SECOND =
            ofType(
                            "log.cleaner.io.max.bytes.per.second",
                            ConfigDef.Type.DOUBLE,
                            Double.MAX_VALUE,
                            "The limit on the bytes per second that all cleaner threads"
                                    + " together read and write.")
                    .clusterWide();

    public static final List<Setting> CLEANER =
            List.of(
                    ENABLE,
                    THREADS,
                    BACKOFF_MS,
                    DEDUPE_BUFFER_SIZE,
                    IO_BUFFER_SIZE,
                    IO_BUFFER_LOAD_FACTOR,
                    IO_MAX_BYTES_PER_SECOND);

    public static final List<Setting> TOPIC_DEFAULTS =
            List.of(
                    ofType(
                                    "log.cleaner.min.cleanable.ratio",
                                    ConfigDef.Type.DOUBLE,
                                    0.5,
                                    "The fraction of a log that must be uncompacted (its dirty"
                                            + " ratio) before the log is compacted.")
                            .withValidator(Range.between(0, 1))
                            .clusterWide(),
                    ofLong(
                                    "log.cleaner.delete.retention.ms",
                                    86_400_000,
                                    "How long a compacted log retains tombstones, the records that"
                                            + " mark a key as deleted.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofLong(
                                    "log.cleaner.min.compaction.lag.ms",
                                    0,
                                    "The minimum age of a record before compaction may remove it.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofLong(
                                    "log.cleaner.max.compaction.lag.ms",
                                    Long.MAX_VALUE,
                                    "The age of the oldest uncompacted record at which the log is"
                                            + " compacted, regardless of its dirty ratio.")
                            .withValidator(Range.atLeast(1))
                            .clusterWide());

    private CleanerSettings() {}
}
