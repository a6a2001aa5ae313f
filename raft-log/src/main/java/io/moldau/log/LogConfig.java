package io.moldau.log;

import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.batch.BatchRules;
import io.moldau.log.batch.DecompressionLimits;
import io.moldau.log.clean.RetentionPolicy;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The topic configuration that applies to a log, with Kafka's names and defaults.
///
/// @param segmentJitterMs the maximum random jitter subtracted from `segmentMs` for each segment
/// @param writeCaching whether records are committed before they are on disk
/// @param minCleanableDirtyRatio the fraction of the log that must be dirty before it is compacted
/// @param deleteRetentionMs how long a tombstone is retained after it is first compacted
/// @param cleanupPolicy `delete`, `compact`, or both, separated by a comma
/// @param compressionType `producer`, `uncompressed`, `gzip`, `snappy`, `lz4` or `zstd`
/// @param messageTimestampType `CreateTime` or `LogAppendTime`
/// @param acceptsLoss `unclean.leader.election.enable`, which also lets a copy of the log omit
///   corrupt records that no replica has intact
public record LogConfig(
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int segmentIndexBytes,
        int indexIntervalBytes,
        long retentionMs,
        long retentionBytes,
        int maxMessageBytes,
        boolean writeCaching,
        long flushMessages,
        long flushMs,
        long fileDeleteDelayMs,
        String cleanupPolicy,
        String compressionType,
        int compressionGzipLevel,
        int compressionLz4Level,
        int compressionZstdLevel,
        String messageTimestampType,
        long messageTimestampBeforeMaxMs,
        long messageTimestampAfterMaxMs,
        int producerIdExpirationMs,
        double minCleanableDirtyRatio,
        long deleteRetentionMs,
        long minCompactionLagMs,
        long maxCompactionLagMs,
        int maxDecompressedMessageBytes,
        int maxDecompressedBatchBytes,
        int maxProducerIds,
        boolean acceptsLoss,
        TieredConfig tiered) {
    public static final String WRITE_CACHING = "write.caching";

    private static final LogConfig DEFAULTS =
            new LogConfig(
                    1 << 30,
                    604_800_000L,
                    0,
                    10 << 20,
                    4096,
                    604_800_000L,
                    -1,
                    1_048_588,
                    false,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    60_000,
                    "delete",
                    "producer",
                    -1,
                    9,
                    3,
                    "CreateTime",
                    Long.MAX_VALUE,
                    3_600_000,
                    86_400_000,
                    0.5,
                    86_400_000,
                    0,
                    Long.MAX_VALUE,
                    Integer.MAX_VALUE - 8,
                    100 << 20,
                    1_000_000,
                    false,
                    TieredConfig.DEFAULTS);

    /// Returns the defaults, which are Kafka's except that writes are not cached.
    public static LogConfig defaults() {
        return DEFAULTS;
    }

    /// Returns the defaults overridden by `settings`. Settings that do not apply to logs are
    /// ignored.
    public static LogConfig of(Map<String, String> settings) {
        return DEFAULTS.with(settings);
    }

    /// Returns a copy with one setting changed.
    ///
    /// @param name the topic-level name, such as `segment.bytes`; other names are ignored
    /// @throws NumberFormatException if a numeric setting has a non-numeric value
    public LogConfig with(String name, String value) {
        return with(Map.of(name, value));
    }

    private LogConfig with(Map<String, String> settings) {
        return new LogConfig(
                intOr(settings, TopicConfig.SEGMENT_BYTES_CONFIG, segmentBytes),
                longOr(settings, TopicConfig.SEGMENT_MS_CONFIG, segmentMs),
                longOr(settings, TopicConfig.SEGMENT_JITTER_MS_CONFIG, segmentJitterMs),
                intOr(settings, TopicConfig.SEGMENT_INDEX_BYTES_CONFIG, segmentIndexBytes),
                intOr(settings, TopicConfig.INDEX_INTERVAL_BYTES_CONFIG, indexIntervalBytes),
                longOr(settings, TopicConfig.RETENTION_MS_CONFIG, retentionMs),
                longOr(settings, TopicConfig.RETENTION_BYTES_CONFIG, retentionBytes),
                intOr(settings, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, maxMessageBytes),
                settings.containsKey(WRITE_CACHING)
                        ? Boolean.parseBoolean(settings.get(WRITE_CACHING))
                        : writeCaching,
                longOr(settings, TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, flushMessages),
                longOr(settings, TopicConfig.FLUSH_MS_CONFIG, flushMs),
                longOr(settings, TopicConfig.FILE_DELETE_DELAY_MS_CONFIG, fileDeleteDelayMs),
                settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, cleanupPolicy),
                settings.getOrDefault(TopicConfig.COMPRESSION_TYPE_CONFIG, compressionType),
                intOr(settings, TopicConfig.COMPRESSION_GZIP_LEVEL_CONFIG, compressionGzipLevel),
                intOr(settings, TopicConfig.COMPRESSION_LZ4_LEVEL_CONFIG, compressionLz4Level),
                intOr(settings, TopicConfig.COMPRESSION_ZSTD_LEVEL_CONFIG, compressionZstdLevel),
                settings.getOrDefault(
                        TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, messageTimestampType),
                longOr(
                        settings,
                        TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
                        messageTimestampBeforeMaxMs),
                longOr(
                        settings,
                        TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG,
                        messageTimestampAfterMaxMs),
                intOr(settings, "producer.id.expiration.ms", producerIdExpirationMs),
                doubleOr(
                        settings,
                        TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG,
                        minCleanableDirtyRatio),
                longOr(settings, TopicConfig.DELETE_RETENTION_MS_CONFIG, deleteRetentionMs),
                longOr(settings, TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, minCompactionLagMs),
                longOr(settings, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG, maxCompactionLagMs),
                intOr(settings, "max.decompressed.message.bytes", maxDecompressedMessageBytes),
                intOr(settings, "max.decompressed.batch.bytes", maxDecompressedBatchBytes),
                intOr(settings, "max.producer.ids.per.partition", maxProducerIds),
                settings.containsKey(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                        ? Boolean.parseBoolean(
                                settings.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))
                        : acceptsLoss,
                tiered.with(settings));
    }

    private static int intOr(Map<String, String> settings, String name, int current) {
        return settings.containsKey(name) ? Integer.parseInt(settings.get(name)) : current;
    }

    static long longOr(Map<String, String> settings, String name, long current) {
        return settings.containsKey(name) ? Long.parseLong(settings.get(name)) : current;
    }

    private static double doubleOr(Map<String, String> settings, String name, double current) {
        return settings.containsKey(name) ? Double.parseDouble(settings.get(name)) : current;
    }

    /// Returns the compression for stored batches, or null to retain the producer's compression.
    @Nullable Compression codec() {
        return switch (compressionType) {
            case "producer" -> null;
            case "uncompressed", "none" -> Compression.NONE;
            case "gzip" -> Compression.gzip().level(compressionGzipLevel).build();
            case "snappy" -> Compression.snappy().build();
            case "lz4" -> Compression.lz4().level(compressionLz4Level).build();
            case "zstd" -> Compression.zstd().level(compressionZstdLevel).build();
            default ->
                    throw new IllegalArgumentException(
                            "unknown compression.type " + compressionType);
        };
    }

    /// Returns the settings that apply to the batches of clients.
    public BatchPolicy batchPolicy() {
        var limits =
                new DecompressionLimits(
                        maxDecompressedMessageBytes,
                        Math.max(maxDecompressedBatchBytes, maxMessageBytes));
        var rules =
                new BatchRules(
                        compacts(),
                        usesLogAppendTime(),
                        messageTimestampBeforeMaxMs,
                        messageTimestampAfterMaxMs,
                        maxMessageBytes,
                        false,
                        limits);
        int level =
                switch (compressionType) {
                    case "gzip" -> compressionGzipLevel;
                    case "lz4" -> compressionLz4Level;
                    case "zstd" -> compressionZstdLevel;
                    default -> 0;
                };
        return new BatchPolicy(rules, codec(), level);
    }

    /// Returns true if a replica may acknowledge records that a power failure can remove.
    public boolean acknowledgesFromPageCache() {
        return writeCaching && flushMessages > 1;
    }

    /// Returns true if the cleanup policy includes `compact`, in which case records must have a
    /// key. A tiered topic is never compacted, even if the default policy changes.
    public boolean compacts() {
        return !tiered.enabled() && cleanupPolicy.contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /// Returns the maximum age of the active segment. In a compacted topic it must also be rolled
    /// within `max.compaction.lag.ms`.
    public long segmentMsMax() {
        return compacts() ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs;
    }

    /// Returns true if retention may delete segments.
    public boolean deletes() {
        return cleanupPolicy.contains(TopicConfig.CLEANUP_POLICY_DELETE);
    }

    /// Returns the retention of the topic's records, wherever they are stored.
    public RetentionPolicy retention() {
        return deletes() ? new RetentionPolicy(retentionMs, retentionBytes) : RetentionPolicy.NONE;
    }

    /// Returns the retention of the segments on the local disk.
    public RetentionPolicy localRetention() {
        return tiered.localRetention(retention());
    }

    /// Returns true if the broker sets the record timestamps (`LogAppendTime`).
    public boolean usesLogAppendTime() {
        return messageTimestampType.equals("LogAppendTime");
    }
}
