package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.optionalString;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines how a node uploads, reads and deletes the records of tiered topics.
public final class TieringSettings {
    public static final Setting CACHE_DIR =
            optionalString(
                    "remote.storage.cache.dir",
                    "The directory for records that were read from the object store. Each node needs its own. If not set, it is remote-cache in the first log directory.");
    public static final Setting CACHE_BYTES =
            ofLong(
                            "remote.storage.cache.bytes",
                            1L << 30,
                            "The most disk space for records that were read from the object store. Each partition that is being read needs 4 MiB, and 20 MiB to read ahead.")
                    .withValidator(Range.atLeast(8 << 20));
    public static final Setting SWEEP_INTERVAL_MS =
            ofLong(
                            "remote.storage.sweep.interval.ms",
                            86_400_000,
                            "How often a leader lists a partition's objects, to delete those of uploads that were never committed. It is also the interval of the search for unused objects of backups.")
                    .withValidator(Range.between(100, 31_536_000_000L));
    public static final Setting DELETION_DELAY_MS =
            ofLong(
                            "remote.storage.deletion.recheck.ms",
                            600_000,
                            "The time after which the objects of a deleted topic, a deleted backup or an abandoned upload are listed and deleted again. It must exceed the time that an upload can take.")
                    .withValidator(Range.between(0, 31_536_000_000L));
    public static final Setting TASK_INTERVAL_MS =
            ofLong(
                            "remote.log.manager.task.interval.ms",
                            1_000,
                            "How often a leader checks for segments to upload. Retention is applied after each upload and in every fifth interval.")
                    .withValidator(Range.between(1, 3_600_000));
    public static final Setting COPIER_THREADS =
            ofInt(
                            "remote.log.manager.copier.thread.pool.size",
                            4,
                            "The most uploads that this node runs at once. A partition uses up to four, and some are reserved for each data directory.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting EXPIRATION_THREADS =
            ofInt(
                            "remote.log.manager.expiration.thread.pool.size",
                            4,
                            "The threads that apply retention and delete objects.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting READER_THREADS =
            ofInt(
                            "remote.log.reader.threads",
                            10,
                            "The most reads from the object store that this node runs at once.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting COPY_RATE =
            ofLong(
                            "remote.log.manager.copy.max.bytes.per.second",
                            Long.MAX_VALUE,
                            "The limit on the bytes per second that this node uploads, on average over several objects.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting FETCH_RATE =
            ofLong(
                            "remote.log.manager.fetch.max.bytes.per.second",
                            Long.MAX_VALUE,
                            "The limit on the bytes per second that this node downloads for consumers.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting LOOKUP_TIMEOUT_MS =
            ofLong(
                            "remote.list.offsets.request.timeout.ms",
                            30_000,
                            "How long a search for a timestamp or a leader epoch waits for the object store.")
                    .withValidator(Range.between(1, 3_600_000))
                    .clusterWide();

    public static final List<Setting> TOPIC_DEFAULTS =
            List.of(
                    ofLong(
                                    "log.local.retention.ms",
                                    -2,
                                    "How long a tiered topic keeps uploaded segments on the local disks; -2 means as long as retention.ms, and -1 no time limit.")
                            .withValidator(Range.atLeast(-2))
                            .clusterWide(),
                    ofLong(
                                    "log.local.retention.bytes",
                                    -2,
                                    "The local size of a tiered partition above which uploaded segments are deleted locally; -2 means retention.bytes, and -1 no size limit.")
                            .withValidator(Range.atLeast(-2))
                            .clusterWide(),
                    ofLong(
                                    "log.remote.copy.lag.ms",
                                    0,
                                    "A closed segment is uploaded when its newest record is this old, or when the lag in bytes is reached; 0 means at once, and -1 the local retention time.")
                            .withValidator(Range.atLeast(-1))
                            .clusterWide(),
                    ofLong(
                                    "log.remote.copy.lag.bytes",
                                    -1,
                                    "A closed segment is uploaded when this many bytes follow it, or when the lag in time is reached; 0 means at once, and -1 the local retention size.")
                            .withValidator(Range.atLeast(-1))
                            .clusterWide());

    public static final List<Setting> ALL =
            List.of(
                    CACHE_DIR,
                    CACHE_BYTES,
                    SWEEP_INTERVAL_MS,
                    DELETION_DELAY_MS,
                    TASK_INTERVAL_MS,
                    COPIER_THREADS,
                    EXPIRATION_THREADS,
                    READER_THREADS,
                    COPY_RATE,
                    FETCH_RATE,
                    LOOKUP_TIMEOUT_MS);

    private TieringSettings() {}
}
