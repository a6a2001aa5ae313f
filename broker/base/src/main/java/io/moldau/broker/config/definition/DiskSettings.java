package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for free disk space, scrubbing, log recovery and moves between directories.
public final class DiskSettings {
    public static final Setting MIN_FREE_BYTES =
            ofLong(
                            "disk.min.free.bytes",
                            -1,
                            "The free space on the disk of a data directory below which"
                                    + " produce requests for its partitions are rejected with a"
                                    + " retriable error. Below half of this value, replication"
                                    + " to the directory stops too. Fetches, deletions and"
                                    + " offset commits continue. Producers are accepted again"
                                    + " at 125% of this value. -1 means 5% of the disk, at most"
                                    + " 1 GiB; 0 disables the check.")
                    .withValidator(Range.atLeast(-1));
    public static final Setting RESERVE_BYTES =
            ofLong(
                            "disk.reserve.bytes",
                            -1,
                            "The size of the .reserve file in each data directory. The node"
                                    + " releases it when other programs fill the disk, so that"
                                    + " it can still write metadata and delete records. -1"
                                    + " means 2% of the disk, between 4 and 16 MiB; 0 disables"
                                    + " the reserve.")
                    .withValidator(Range.atLeast(-1));
    public static final Setting LOG_SCRUB_INTERVAL_MS =
            ofLong(
                            "log.scrub.interval.ms",
                            604_800_000,
                            "The pause between two scrubs. A scrub reads all closed"
                                    + " segments in the background and verifies their"
                                    + " checksums; corrupt records are fetched again from other"
                                    + " replicas. An interrupted scrub resumes one minute after"
                                    + " startup. -1 disables scrubbing.")
                    .withValidator(Range.atLeast(-1));
    public static final Setting LOG_SCRUB_BYTES_PER_SECOND =
            ofLong(
                            "log.scrub.bytes.per.second",
                            4 << 20,
                            "The limit on the bytes per second that a scrub reads.")
                    .withValidator(Range.atLeast(1));
    public static final Setting BACKGROUND_RATE_MIN =
            ofLong(
                            "background.min.bytes.per.second",
                            6 << 20,
                            "The bytes per second to which backups, restores, uploads and reads of tiered storage each slow down while the node appends records and its CPUs are more than half busy. One and a half times the rate of the appends is added, and compaction gets four times the sum.")
                    .withValidator(Range.atLeast(1 << 20))
                    .clusterWide();
    public static final Setting CORDONED_LOG_DIRS =
            Setting.ofType(
                            "cordoned.log.dirs",
                            ConfigDef.Type.LIST,
                            "",
                            "The directories of log.dirs that receive no new replicas, or * for all. If all are cordoned, new partitions are placed on other nodes.")
                    .perBroker();
    public static final Setting LOG_DIR_MOVE_RATE =
            ofLong(
                            "replica.alter.log.dirs.io.max.bytes.per.second",
                            Long.MAX_VALUE,
                            "The limit on the bytes per second that this node copies between its log directories. It must exceed the rate at which the moved partition grows.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting NUM_RECOVERY_THREADS_PER_DATA_DIR =
            ofInt(
                            "num.recovery.threads.per.data.dir",
                            2,
                            "The number of logs per data directory that are recovered"
                                    + " concurrently after an unclean shutdown. A change takes"
                                    + " effect at the next startup.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();

    public static final List<Setting> ALL =
            List.of(
                    MIN_FREE_BYTES,
                    RESERVE_BYTES,
                    LOG_SCRUB_INTERVAL_MS,
                    LOG_SCRUB_BYTES_PER_SECOND,
                    BACKGROUND_RATE_MIN,
                    CORDONED_LOG_DIRS,
                    LOG_DIR_MOVE_RATE,
                    NUM_RECOVERY_THREADS_PER_DATA_DIR);

    private DiskSettings() {}
}
