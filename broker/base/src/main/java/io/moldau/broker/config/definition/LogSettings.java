package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the broker settings for partition logs: segments, retention, flushing and record
/// validation. Most are the defaults for topic settings.
public final class LogSettings {
    public static final List<Setting> SEGMENTS =
            List.of(
                    ofInt(
                                    "log.segment.bytes",
                                    1073741824,
                                    "The size at which the active segment is closed and a new"
                                            + " segment starts.")
                            .withValidator(Range.atLeast(1024 * 1024))
                            .clusterWide(),
                    withoutDefault(
                                    "log.roll.ms",
                                    ConfigDef.Type.LONG,
                                    "The age at which the active segment is closed. The log rolls"
                                            + " on the next append or, if it is idle, within"
                                            + " log.retention.check.interval.ms. If not set,"
                                            + " log.roll.hours applies.")
                            .clusterWide(),
                    ofInt(
                                    "log.roll.hours",
                                    168,
                                    "The same as log.roll.ms, in hours; it applies if that is not"
                                            + " set.")
                            .withValidator(Range.atLeast(1)),
                    withoutDefault(
                                    "log.roll.jitter.ms",
                                    ConfigDef.Type.LONG,
                                    "The upper bound of a random time by which a segment is closed"
                                            + " earlier, so that partitions do not all roll at once. If"
                                            + " not set, log.roll.jitter.hours applies.")
                            .clusterWide(),
                    ofInt(
                                    "log.roll.jitter.hours",
                                    0,
                                    "The same as log.roll.jitter.ms, in hours; it applies if that"
                                            + " is not set.")
                            .withValidator(Range.atLeast(0)),
                    ofInt(
                                    "log.index.size.max.bytes",
                                    10485760,
                                    "The maximum size of a segment's offset index. The log rolls to"
                                            + " a new segment when the index is full.")
                            .withValidator(Range.atLeast(4))
                            .clusterWide(),
                    ofInt(
                                    "log.index.interval.bytes",
                                    4096,
                                    "The approximate number of record bytes between two entries of"
                                            + " the offset index.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofLong(
                                    "log.segment.delete.delay.ms",
                                    60_000,
                                    "How long the files of a deleted segment remain on disk before"
                                            + " they are removed.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide());

    public static final Setting RETENTION_CHECK_INTERVAL_MS =
            ofLong(
                            "log.retention.check.interval.ms",
                            300_000,
                            "The interval between checks for segments to close or delete.")
                    .withValidator(Range.atLeast(1));

    public static final List<Setting> RETENTION =
            List.of(
                    ofList(
                                    "log.cleanup.policy",
                                    "delete",
                                    "How old records are removed: delete removes whole segments by"
                                            + " age or size, and compact keeps the latest record of"
                                            + " each key. Both may be listed. If empty, no records are"
                                            + " removed.")
                            .withValidator(SettingValidators.CLEANUP_POLICY)
                            .clusterWide(),
                    withoutDefault(
                                    "log.retention.ms",
                                    ConfigDef.Type.LONG,
                                    "How long records are retained before their segment is deleted;"
                                            + " -1 means no time limit. If not set,"
                                            + " log.retention.minutes applies.")
                            .clusterWide(),
                    withoutDefault(
                            "log.retention.minutes",
                            ConfigDef.Type.INT,
                            "The same as log.retention.ms, in minutes. If neither is set,"
                                    + " log.retention.hours applies."),
                    ofInt(
                            "log.retention.hours",
                            168,
                            "The same as log.retention.ms, in hours; it applies if neither that nor"
                                    + " log.retention.minutes is set."),
                    ofLong(
                                    "log.retention.bytes",
                                    -1,
                                    "The size of a partition's log above which its oldest segments"
                                            + " are deleted; -1 means no size limit.")
                            .clusterWide(),
                    RETENTION_CHECK_INTERVAL_MS);

    public static final Setting FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS =
            ofInt(
                            "log.flush.offset.checkpoint.interval.ms",
                            60_000,
                            "The interval between checkpoints of each log's flushed offset"
                                    + " and start offset. A recent checkpoint shortens"
                                    + " recovery.")
                    .withValidator(Range.atLeast(0));

    public static final Setting WRITE_CACHING =
            ofBoolean(
                            "log.write.caching",
                            false,
                            "Whether records are acknowledged with acks=all and delivered to consumers"
                                    + " before they are on disk, as in Kafka. A power failure can then"
                                    + " lose them.")
                    .clusterWide();

    public static final List<Setting> FLUSHING =
            List.of(
                    WRITE_CACHING,
                    ofLong(
                                    "log.flush.interval.messages",
                                    Long.MAX_VALUE,
                                    "The number of unflushed records at which a partition is"
                                            + " flushed to disk. With 1, even a write with acks=1 is on disk"
                                            + " before it is acknowledged.")
                            .withValidator(Range.atLeast(1))
                            .clusterWide(),
                    withoutDefault(
                                    "log.flush.interval.ms",
                                    ConfigDef.Type.LONG,
                                    "The maximum time that an appended record remains unflushed. If"
                                            + " not set, log.flush.scheduler.interval.ms applies.")
                            .clusterWide(),
                    ofLong(
                            "log.flush.scheduler.interval.ms",
                            Long.MAX_VALUE,
                            "The value of log.flush.interval.ms if that is not set."),
                    FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS);

    public static final List<Setting> RECORDS =
            List.of(
                    ofInt(
                                    "message.max.bytes",
                                    1048588,
                                    "The maximum size of a record batch as the producer sends it,"
                                            + " that is, after compression.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofInt(
                                    "max.decompressed.message.bytes",
                                    Integer.MAX_VALUE - 8,
                                    "The maximum size of one record in a compressed batch, after"
                                            + " decompression.")
                            .withValidator(Range.between(1, Integer.MAX_VALUE - 8))
                            .clusterWide(),
                    ofString(
                                    "log.message.timestamp.type",
                                    "CreateTime",
                                    "The source of record timestamps: CreateTime keeps the"
                                            + " producer's timestamp, and LogAppendTime replaces it"
                                            + " with the leader's clock.")
                            .withValidator(SettingValidators.TIMESTAMP_TYPE)
                            .clusterWide(),
                    ofLong(
                                    "log.message.timestamp.before.max.ms",
                                    Long.MAX_VALUE,
                                    "With CreateTime, a record is rejected if its timestamp is more"
                                            + " than this far behind the leader's clock.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofLong(
                                    "log.message.timestamp.after.max.ms",
                                    3_600_000,
                                    "With CreateTime, a record is rejected if its timestamp is more"
                                            + " than this far ahead of the leader's clock.")
                            .withValidator(Range.atLeast(0))
                            .clusterWide(),
                    ofString(
                                    "compression.type",
                                    "producer",
                                    "The compression codec of batches on disk. With producer,"
                                            + " batches are stored as they were sent; with any other"
                                            + " value, the leader recompresses batches that use a"
                                            + " different codec.")
                            .withValidator(SettingValidators.COMPRESSION_TYPE)
                            .clusterWide(),
                    ofInt(
                                    "compression.gzip.level",
                                    -1,
                                    "The compression level when the broker compresses with gzip.")
                            .withValidator(SettingValidators.GZIP_LEVEL)
                            .clusterWide(),
                    ofInt(
                                    "compression.lz4.level",
                                    9,
                                    "The compression level when the broker compresses with lz4.")
                            .withValidator(SettingValidators.LZ4_LEVEL)
                            .clusterWide(),
                    ofInt(
                                    "compression.zstd.level",
                                    3,
                                    "The compression level when the broker compresses with zstd.")
                            .withValidator(SettingValidators.ZSTD_LEVEL)
                            .clusterWide());

    public static final Setting NUM_PARTITIONS =
            ofInt(
                            "num.partitions",
                            1,
                            "The number of partitions of a new topic that is auto-created"
                                    + " or whose request specifies none.")
                    .withValidator(Range.atLeast(1));
    public static final Setting DEFAULT_REPLICATION_FACTOR =
            ofInt(
                    "default.replication.factor",
                    1,
                    "The replication factor of a new topic that is auto-created or whose"
                            + " request specifies none. If no node sets it, it is the number of"
                            + " brokers, at most 3.");
    public static final Setting MIN_INSYNC_REPLICAS =
            ofInt(
                            "min.insync.replicas",
                            1,
                            "The number of in-sync replicas that a write with acks=all"
                                    + " requires, capped by the replication factor. If it is not set, it is"
                                    + " 2 for a partition with three or more replicas.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting AUTO_CREATE_TOPICS_ENABLE =
            ofBoolean(
                    "auto.create.topics.enable",
                    true,
                    "Whether a topic that does not exist is created when a client requests"
                            + " its metadata.");
    public static final Setting DELETE_TOPIC_ENABLE =
            ofBoolean("delete.topic.enable", true, "Whether topics can be deleted.");
    public static final Setting TOPIC_TRASH_RETENTION_MS =
            ofLong(
                            "topic.trash.retention.ms",
                            0,
                            "How long a deleted topic stays in the trash, from which 'moldau topics"
                                    + " undelete' restores it with its records, settings and"
                                    + " committed offsets. A nearly full disk empties the trash"
                                    + " earlier. 0 deletes topics immediately.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting UNCLEAN_LEADER_ELECTION_ENABLE =
            ofBoolean(
                            "unclean.leader.election.enable",
                            false,
                            "Whether a replica that may lack acknowledged records can"
                                    + " become the leader. If false, the partition stays"
                                    + " offline until a replica with all acknowledged records"
                                    + " returns. If true, the first live replica is elected at"
                                    + " once; the records that it lacks are lost, and the other"
                                    + " replicas truncate their logs to match.")
                    .clusterWide();

    public static final List<Setting> TOPICS =
            List.of(
                    NUM_PARTITIONS,
                    DEFAULT_REPLICATION_FACTOR,
                    MIN_INSYNC_REPLICAS,
                    AUTO_CREATE_TOPICS_ENABLE,
                    DELETE_TOPIC_ENABLE,
                    TOPIC_TRASH_RETENTION_MS,
                    UNCLEAN_LEADER_ELECTION_ENABLE);

    private LogSettings() {}
}
