package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofBoolean;
import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofLong;
import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.TopicSetting.alone;
import static io.moldau.broker.config.TopicSetting.behind;
import static io.moldau.broker.config.TopicSetting.hours;
import static io.moldau.broker.config.TopicSetting.minutes;
import static io.moldau.broker.config.TopicSetting.plain;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the topic settings and the broker settings that supply their defaults.
final class TopicSettings {
    static final String TIERED_STORAGE = "tiered storage";
    private static final String SHARE_GROUPS = "share groups";

    private static final List<TopicSetting> SEGMENTS =
            List.of(
                    behind(
                            ofInt(
                                            "segment.bytes",
                                            1073741824,
                                            "The size at which the active segment is closed and a new segment starts.")
                                    .allowing(Range.atLeast(1024 * 1024)),
                            plain("log.segment.bytes")),
                    behind(
                            ofLong(
                                            "segment.ms",
                                            604_800_000,
                                            "The age at which the active segment is closed. The log rolls on the next append or, if it is idle, within log.retention.check.interval.ms.")
                                    .allowing(Range.atLeast(1)),
                            plain("log.roll.ms"),
                            hours("log.roll.hours")),
                    behind(
                            ofLong(
                                            "segment.jitter.ms",
                                            0,
                                            "The upper bound of a random time by which a segment is closed earlier, so that partitions do not all roll at once.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.roll.jitter.ms"),
                            hours("log.roll.jitter.hours")),
                    behind(
                            ofInt(
                                            "segment.index.bytes",
                                            10485760,
                                            "The maximum size of a segment's offset index. The log rolls to a new segment when the index is full.")
                                    .allowing(Range.atLeast(4)),
                            plain("log.index.size.max.bytes")),
                    behind(
                            ofInt(
                                            "index.interval.bytes",
                                            4096,
                                            "The approximate number of record bytes between two entries of the offset index.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.index.interval.bytes")),
                    behind(
                            ofLong(
                                            "file.delete.delay.ms",
                                            60_000,
                                            "How long the files of a deleted segment remain on disk before they are removed.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.segment.delete.delay.ms")),
                    alone(
                            ofBoolean(
                                    "preallocate",
                                    false,
                                    "Accepted for compatibility and has no effect: segment files are not preallocated and grow as they are written.")));

    private static final List<TopicSetting> RETENTION =
            List.of(
                    behind(
                            ofType(
                                            "cleanup.policy",
                                            ConfigDef.Type.LIST,
                                            "delete",
                                            "How old records are removed: delete removes whole segments by age or size, and compact keeps the latest record of each key. Both may be listed. If empty, no records are removed.")
                                    .allowing(Checks.CLEANUP_POLICY),
                            plain("log.cleanup.policy")),
                    behind(
                            ofLong(
                                            "retention.ms",
                                            604_800_000,
                                            "How long records are retained before their segment is deleted; -1 means no time limit.")
                                    .allowing(Range.atLeast(-1)),
                            plain("log.retention.ms"),
                            minutes("log.retention.minutes"),
                            hours("log.retention.hours")),
                    behind(
                            ofLong(
                                    "retention.bytes",
                                    -1,
                                    "The size of a partition's log above which its oldest segments are deleted; -1 means no size limit."),
                            plain("log.retention.bytes")),
                    behind(
                            ofType(
                                            "min.cleanable.dirty.ratio",
                                            ConfigDef.Type.DOUBLE,
                                            0.5,
                                            "The fraction of a log that must be uncompacted (its dirty ratio) before the log is compacted.")
                                    .allowing(Range.between(0, 1)),
                            plain("log.cleaner.min.cleanable.ratio")),
                    behind(
                            ofLong(
                                            "delete.retention.ms",
                                            86_400_000,
                                            "How long a compacted log retains tombstones, the records that mark a key as deleted.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.cleaner.delete.retention.ms")),
                    behind(
                            ofLong(
                                            "min.compaction.lag.ms",
                                            0,
                                            "The minimum age of a record before compaction may remove it.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.cleaner.min.compaction.lag.ms")),
                    behind(
                            ofLong(
                                            "max.compaction.lag.ms",
                                            Long.MAX_VALUE,
                                            "The age of the oldest uncompacted record at which the log is compacted, regardless of its dirty ratio.")
                                    .allowing(Range.atLeast(1)),
                            plain("log.cleaner.max.compaction.lag.ms")));

    private static final List<TopicSetting> DURABILITY =
            List.of(
                    behind(
                            ofLong(
                                            "flush.messages",
                                            Long.MAX_VALUE,
                                            "The number of unflushed records at which a partition is flushed to disk. With 1, every write is flushed before it is acknowledged.")
                                    .allowing(Range.atLeast(1)),
                            plain("log.flush.interval.messages")),
                    behind(
                            ofLong(
                                            "flush.ms",
                                            Long.MAX_VALUE,
                                            "The maximum time that an appended record remains unflushed.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.flush.interval.ms"),
                            plain("log.flush.scheduler.interval.ms")),
                    behind(
                            ofInt(
                                            "min.insync.replicas",
                                            1,
                                            "The number of in-sync replicas that a write with acks=all"
                                                    + " requires, capped by the replication factor.")
                                    .allowing(Range.atLeast(1)),
                            plain("min.insync.replicas")),
                    behind(
                            ofBoolean(
                                    "unclean.leader.election.enable",
                                    false,
                                    "Whether a replica that may lack acknowledged records can become the leader. If false, the partition stays offline until a replica with all acknowledged records returns. If true, the first live replica is elected at once; the records that it lacks are lost, and the other replicas truncate their logs to match."),
                            plain("unclean.leader.election.enable")),
                    alone(
                            ofType(
                                            "leader.replication.throttled.replicas",
                                            ConfigDef.Type.LIST,
                                            "",
                                            "The replicas that leader.replication.throttled.rate applies to while they lead, as partition:node separated by commas, or * for all.")
                                    .allowing(Checks.THROTTLED_REPLICAS)),
                    alone(
                            ofType(
                                            "follower.replication.throttled.replicas",
                                            ConfigDef.Type.LIST,
                                            "",
                                            "The replicas that follower.replication.throttled.rate applies to while they follow, as partition:node separated by commas, or * for all.")
                                    .allowing(Checks.THROTTLED_REPLICAS)));

    private static final List<TopicSetting> RECORDS =
            List.of(
                    behind(
                            ofInt(
                                            "max.message.bytes",
                                            1048588,
                                            "The maximum size of a record batch as the producer sends it, that is, after compression.")
                                    .allowing(Range.atLeast(0)),
                            plain("message.max.bytes")),
                    behind(
                            ofInt(
                                            "max.decompressed.message.bytes",
                                            Integer.MAX_VALUE - 8,
                                            "The maximum size of one record in a compressed batch, after decompression.")
                                    .allowing(Range.between(1, Integer.MAX_VALUE - 8)),
                            plain("max.decompressed.message.bytes")),
                    behind(
                            ofType(
                                            "message.timestamp.type",
                                            ConfigDef.Type.STRING,
                                            "CreateTime",
                                            "The source of record timestamps: CreateTime keeps the producer's timestamp, and LogAppendTime replaces it with the leader's clock.")
                                    .allowing(Checks.TIMESTAMP_TYPE),
                            plain("log.message.timestamp.type")),
                    behind(
                            ofLong(
                                            "message.timestamp.before.max.ms",
                                            Long.MAX_VALUE,
                                            "With CreateTime, a record is rejected if its timestamp is more than this far behind the leader's clock.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.message.timestamp.before.max.ms")),
                    behind(
                            ofLong(
                                            "message.timestamp.after.max.ms",
                                            3_600_000,
                                            "With CreateTime, a record is rejected if its timestamp is more than this far ahead of the leader's clock.")
                                    .allowing(Range.atLeast(0)),
                            plain("log.message.timestamp.after.max.ms")),
                    behind(
                            ofType(
                                            "compression.type",
                                            ConfigDef.Type.STRING,
                                            "producer",
                                            "The compression codec of batches on disk. With producer, batches are stored as they were sent; with any other value, the leader recompresses batches that use a different codec.")
                                    .allowing(Checks.COMPRESSION_TYPE),
                            plain("compression.type")),
                    behind(
                            ofInt(
                                            "compression.gzip.level",
                                            -1,
                                            "The compression level when the broker compresses with gzip.")
                                    .allowing(Checks.GZIP_LEVEL),
                            plain("compression.gzip.level")),
                    behind(
                            ofInt(
                                            "compression.lz4.level",
                                            9,
                                            "The compression level when the broker compresses with lz4.")
                                    .allowing(Checks.LZ4_LEVEL),
                            plain("compression.lz4.level")),
                    behind(
                            ofInt(
                                            "compression.zstd.level",
                                            3,
                                            "The compression level when the broker compresses with zstd.")
                                    .allowing(Checks.ZSTD_LEVEL),
                            plain("compression.zstd.level")));

    private static final List<TopicSetting> GROUPS =
            List.of(
                    alone(
                            ofBoolean(
                                            "errors.deadletterqueue.group.enable",
                                            false,
                                            "Whether share groups may use this topic as a dead-letter queue.")
                                    .waitingFor(SHARE_GROUPS)));

    /// Kafka's settings for tiered storage. Their values are stored but have no effect.
    private static final List<TopicSetting> TIERED =
            List.of(
                    alone(
                            ofBoolean(
                                            "remote.storage.enable",
                                            false,
                                            "Whether closed segments are copied to remote storage. Tiered storage is not supported, so true is rejected.")
                                    .allowing(Checks.NO_REMOTE_STORAGE)),
                    alone(
                            ofLong(
                                            "local.retention.ms",
                                            -2,
                                            "How long segments that are in remote storage are also retained on local disk.")
                                    .allowing(Range.atLeast(-2))
                                    .waitingFor(TIERED_STORAGE)),
                    alone(
                            ofLong(
                                            "local.retention.bytes",
                                            -2,
                                            "The total size of the segments in remote storage that are also retained on local disk.")
                                    .allowing(Range.atLeast(-2))
                                    .waitingFor(TIERED_STORAGE)),
                    alone(
                            ofLong(
                                            "remote.copy.lag.ms",
                                            0,
                                            "How long the copy of a closed segment to remote storage is delayed.")
                                    .allowing(Range.atLeast(-1))
                                    .waitingFor(TIERED_STORAGE)),
                    alone(
                            ofLong(
                                            "remote.copy.lag.bytes",
                                            -1,
                                            "The total size of closed segments up to which the copy to remote storage is delayed.")
                                    .allowing(Range.atLeast(-1))
                                    .waitingFor(TIERED_STORAGE)),
                    alone(
                            ofBoolean(
                                            "remote.log.copy.disable",
                                            false,
                                            "Whether copying segments to remote storage is paused.")
                                    .waitingFor(TIERED_STORAGE)),
                    alone(
                            ofBoolean(
                                            "remote.log.delete.on.disable",
                                            false,
                                            "Whether remote segments are deleted when remote storage is disabled.")
                                    .waitingFor(TIERED_STORAGE)));

    static final List<TopicSetting> ALL =
            Stream.of(SEGMENTS, RETENTION, DURABILITY, RECORDS, GROUPS, TIERED)
                    .flatMap(List::stream)
                    .toList();

    private TopicSettings() {}
}
