package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofType;
import static io.moldau.broker.config.definition.TopicSetting.hours;
import static io.moldau.broker.config.definition.TopicSetting.minutes;
import static io.moldau.broker.config.definition.TopicSetting.sameUnit;
import static io.moldau.broker.config.definition.TopicSetting.withSynonyms;
import static io.moldau.broker.config.definition.TopicSetting.withoutSynonyms;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the topic settings and the broker settings that supply their defaults.
final class TopicSettings {
    static final String TIERED_STORAGE = "tiered storage";

    private static final List<TopicSetting> SEGMENTS =
            List.of(
                    withSynonyms(
                            ofInt(
                                            "segment.bytes",
                                            1073741824,
                                            "The size at which the active segment is closed and a"
                                                    + " new segment starts.")
                                    .withValidator(Range.atLeast(1024 * 1024)),
                            sameUnit("log.segment.bytes")),
                    withSynonyms(
                            ofLong(
                                            "segment.ms",
                                            604_800_000,
                                            "The age at which the active segment is closed. The log"
                                                    + " rolls on the next append or, if it is idle,"
                                                    + " within log.retention.check.interval.ms.")
                                    .withValidator(Range.atLeast(1)),
                            sameUnit("log.roll.ms"),
                            hours("log.roll.hours")),
                    withSynonyms(
                            ofLong(
                                            "segment.jitter.ms",
                                            0,
                                            "The upper bound of a random time by which a segment is"
                                                    + " closed earlier, so that partitions do not all"
                                                    + " roll at once.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.roll.jitter.ms"),
                            hours("log.roll.jitter.hours")),
                    withSynonyms(
                            ofInt(
                                            "segment.index.bytes",
                                            10485760,
                                            "The maximum size of a segment's offset index. The log"
                                                    + " rolls to a new segment when the index is full.")
                                    .withValidator(Range.atLeast(4)),
                            sameUnit("log.index.size.max.bytes")),
                    withSynonyms(
                            ofInt(
                                            "index.interval.bytes",
                                            4096,
                                            "The approximate number of record bytes between two"
                                                    + " entries of the offset index.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.index.interval.bytes")),
                    withSynonyms(
                            ofLong(
                                            "file.delete.delay.ms",
                                            60_000,
                                            "How long the files of a deleted segment remain on disk"
                                                    + " before they are removed.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.segment.delete.delay.ms")),
                    withoutSynonyms(
                            ofBoolean(
                                    "preallocate",
                                    false,
                                    "Accepted for compatibility and has no effect: segment files"
                                            + " are not preallocated and grow as they are written.")));

    private static final List<TopicSetting> RETENTION =
            List.of(
                    withSynonyms(
                            ofType(
                                            "cleanup.policy",
                                            ConfigDef.Type.LIST,
                                            "delete",
                                            "How old records are removed: delete removes whole"
                                                    + " segments by age or size, and compact keeps the"
                                                    + " latest record of each key. Both may be listed."
                                                    + " If empty, no records are removed.")
                                    .withValidator(SettingValidators.CLEANUP_POLICY),
                            sameUnit("log.cleanup.policy")),
                    withSynonyms(
                            ofLong(
                                            "retention.ms",
                                            604_800_000,
                                            "How long records are retained before their segment is"
                                                    + " deleted; -1 means no time limit.")
                                    .withValidator(Range.atLeast(-1)),
                            sameUnit("log.retention.ms"),
                            minutes("log.retention.minutes"),
                            hours("log.retention.hours")),
                    withSynonyms(
                            ofLong(
                                    "retention.bytes",
                                    -1,
                                    "The size of a partition's log above which its oldest segments"
                                            + " are deleted; -1 means no size limit."),
                            sameUnit("log.retention.bytes")),
                    withSynonyms(
                            ofType(
                                            "min.cleanable.dirty.ratio",
                                            ConfigDef.Type.DOUBLE,
                                            0.5,
                                            "The fraction of a log that must be uncompacted (its"
                                                    + " dirty ratio) before the log is compacted.")
                                    .withValidator(Range.between(0, 1)),
                            sameUnit("log.cleaner.min.cleanable.ratio")),
                    withSynonyms(
                            ofLong(
                                            "delete.retention.ms",
                                            86_400_000,
                                            "How long a compacted log retains tombstones, the"
                                                    + " records that mark a key as deleted.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.cleaner.delete.retention.ms")),
                    withSynonyms(
                            ofLong(
                                            "min.compaction.lag.ms",
                                            0,
                                            "The minimum age of a record before compaction may"
                                                    + " remove it.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.cleaner.min.compaction.lag.ms")),
                    withSynonyms(
                            ofLong(
                                            "max.compaction.lag.ms",
                                            Long.MAX_VALUE,
                                            "The age of the oldest uncompacted record at which the"
                                                    + " log is compacted, regardless of its dirty"
                                                    + " ratio.")
                                    .withValidator(Range.atLeast(1)),
                            sameUnit("log.cleaner.max.compaction.lag.ms")));

    private static final List<TopicSetting> DURABILITY =
            List.of(
                    withSynonyms(
                            ofLong(
                                            "flush.messages",
                                            Long.MAX_VALUE,
                                            "The number of unflushed records at which a partition"
                                                    + " is flushed to disk. With 1, every write is"
                                                    + " flushed before it is acknowledged.")
                                    .withValidator(Range.atLeast(1)),
                            sameUnit("log.flush.interval.messages")),
                    withSynonyms(
                            ofLong(
                                            "flush.ms",
                                            Long.MAX_VALUE,
                                            "The maximum time that an appended record remains"
                                                    + " unflushed.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.flush.interval.ms"),
                            sameUnit("log.flush.scheduler.interval.ms")),
                    withSynonyms(
                            ofInt(
                                            "min.insync.replicas",
                                            1,
                                            "The number of in-sync replicas that a write with"
                                                    + " acks=all requires, capped by the replication"
                                                    + " factor.")
                                    .withValidator(Range.atLeast(1)),
                            sameUnit("min.insync.replicas")),
                    withSynonyms(
                            ofBoolean(
                                    "unclean.leader.election.enable",
                                    false,
                                    "Whether a replica that may lack acknowledged records can"
                                            + " become the leader. If false, the partition stays"
                                            + " offline until a replica with all acknowledged records"
                                            + " returns. If true, the first live replica is elected at"
                                            + " once; the records that it lacks are lost, and the other"
                                            + " replicas truncate their logs to match."),
                            sameUnit("unclean.leader.election.enable")),
                    withoutSynonyms(
                            ofType(
                                            "leader.replication.throttled.replicas",
                                            ConfigDef.Type.LIST,
                                            "",
                                            "The replicas that leader.replication.throttled.rate"
                                                    + " applies to while they lead, as partition:node"
                                                    + " separated by commas, or * for all.")
                                    .withValidator(SettingValidators.THROTTLED_REPLICAS)),
                    withoutSynonyms(
                            ofType(
                                            "follower.replication.throttled.replicas",
                                            ConfigDef.Type.LIST,
                                            "",
                                            "The replicas that follower.replication.throttled.rate"
                                                    + " applies to while they follow, as partition:node"
                                                    + " separated by commas, or * for all.")
                                    .withValidator(SettingValidators.THROTTLED_REPLICAS)));

    private static final List<TopicSetting> RECORDS =
            List.of(
                    withSynonyms(
                            ofInt(
                                            "max.message.bytes",
                                            1048588,
                                            "The maximum size of a record batch as the producer"
                                                    + " sends it, that is, after compression.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("message.max.bytes")),
                    withSynonyms(
                            ofInt(
                                            "max.decompressed.message.bytes",
                                            Integer.MAX_VALUE - 8,
                                            "The maximum size of one record in a compressed batch,"
                                                    + " after decompression.")
                                    .withValidator(Range.between(1, Integer.MAX_VALUE - 8)),
                            sameUnit("max.decompressed.message.bytes")),
                    withSynonyms(
                            ofType(
                                            "message.timestamp.type",
                                            ConfigDef.Type.STRING,
                                            "CreateTime",
                                            "The source of record timestamps: CreateTime keeps the"
                                                    + " producer's timestamp, and LogAppendTime"
                                                    + " replaces it with the leader's clock.")
                                    .withValidator(SettingValidators.TIMESTAMP_TYPE),
                            sameUnit("log.message.timestamp.type")),
                    withSynonyms(
                            ofLong(
                                            "message.timestamp.before.max.ms",
                                            Long.MAX_VALUE,
                                            "With CreateTime, a record is rejected if its timestamp"
                                                    + " is more than this far behind the leader's"
                                                    + " clock.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.message.timestamp.before.max.ms")),
                    withSynonyms(
                            ofLong(
                                            "message.timestamp.after.max.ms",
                                            3_600_000,
                                            "With CreateTime, a record is rejected if its timestamp"
                                                    + " is more than this far ahead of the leader's"
                                                    + " clock.")
                                    .withValidator(Range.atLeast(0)),
                            sameUnit("log.message.timestamp.after.max.ms")),
                    withSynonyms(
                            ofType(
                                            "compression.type",
                                            ConfigDef.Type.STRING,
                                            "producer",
                                            "The compression codec of batches on disk. With"
                                                    + " producer, batches are stored as they were sent;"
                                                    + " with any other value, the leader recompresses"
                                                    + " batches that use a different codec.")
                                    .withValidator(SettingValidators.COMPRESSION_TYPE),
                            sameUnit("compression.type")),
                    withSynonyms(
                            ofInt(
                                            "compression.gzip.level",
                                            -1,
                                            "The compression level when the broker compresses with"
                                                    + " gzip.")
                                    .withValidator(SettingValidators.GZIP_LEVEL),
                            sameUnit("compression.gzip.level")),
                    withSynonyms(
                            ofInt(
                                            "compression.lz4.level",
                                            9,
                                            "The compression level when the broker compresses with"
                                                    + " lz4.")
                                    .withValidator(SettingValidators.LZ4_LEVEL),
                            sameUnit("compression.lz4.level")),
                    withSynonyms(
                            ofInt(
                                            "compression.zstd.level",
                                            3,
                                            "The compression level when the broker compresses with"
                                                    + " zstd.")
                                    .withValidator(SettingValidators.ZSTD_LEVEL),
                            sameUnit("compression.zstd.level")));

    private static final List<TopicSetting> GROUPS =
            List.of(
                    withoutSynonyms(
                            ofBoolean(
                                    "errors.deadletterqueue.group.enable",
                                    false,
                                    "Whether share groups may use this topic as a"
                                            + " dead-letter queue.")));

    /// Kafka's settings for tiered storage. Their values are stored but have no effect.
    private static final List<TopicSetting> TIERED =
            List.of(
                    withoutSynonyms(
                            ofBoolean(
                                            "remote.storage.enable",
                                            false,
                                            "Whether closed segments are copied to remote storage."
                                                    + " Tiered storage is not supported, so true is"
                                                    + " rejected.")
                                    .withValidator(SettingValidators.NO_REMOTE_STORAGE)),
                    withoutSynonyms(
                            ofLong(
                                            "local.retention.ms",
                                            -2,
                                            "How long segments that are in remote storage are also"
                                                    + " retained on local disk.")
                                    .withValidator(Range.atLeast(-2))
                                    .unsupported(TIERED_STORAGE)),
                    withoutSynonyms(
                            ofLong(
                                            "local.retention.bytes",
                                            -2,
                                            "The total size of the segments in remote storage that"
                                                    + " are also retained on local disk.")
                                    .withValidator(Range.atLeast(-2))
                                    .unsupported(TIERED_STORAGE)),
                    withoutSynonyms(
                            ofLong(
                                            "remote.copy.lag.ms",
                                            0,
                                            "How long the copy of a closed segment to remote"
                                                    + " storage is delayed.")
                                    .withValidator(Range.atLeast(-1))
                                    .unsupported(TIERED_STORAGE)),
                    withoutSynonyms(
                            ofLong(
                                            "remote.copy.lag.bytes",
                                            -1,
                                            "The total size of closed segments up to which the copy"
                                                    + " to remote storage is delayed.")
                                    .withValidator(Range.atLeast(-1))
                                    .unsupported(TIERED_STORAGE)),
                    withoutSynonyms(
                            ofBoolean(
                                            "remote.log.copy.disable",
                                            false,
                                            "Whether copying segments to remote storage is paused.")
                                    .unsupported(TIERED_STORAGE)),
                    withoutSynonyms(
                            ofBoolean(
                                            "remote.log.delete.on.disable",
                                            false,
                                            "Whether remote segments are deleted when remote"
                                                    + " storage is disabled.")
                                    .unsupported(TIERED_STORAGE)));

    static final List<TopicSetting> ALL =
            Stream.of(SEGMENTS, RETENTION, DURABILITY, RECORDS, GROUPS, TIERED)
                    .flatMap(List::stream)
                    .toList();

    private TopicSettings() {}
}
