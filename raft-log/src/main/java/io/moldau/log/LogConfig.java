package io.moldau.log;

import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The topic configuration that applies to a log, with Kafka's names and defaults.
///
/// @param segmentJitterMs the maximum random jitter subtracted from `segmentMs` for each segment
/// @param minCleanableDirtyRatio the fraction of the log that must be dirty before it is compacted
/// @param deleteRetentionMs how long a tombstone is retained after it is first compacted
/// @param cleanupPolicy `delete`, `compact`, or both, separated by a comma
/// @param compressionType `producer`, `uncompressed`, `gzip`, `snappy`, `lz4` or `zstd`
/// @param messageTimestampType `CreateTime` or `LogAppendTime`
public record LogConfig(
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int segmentIndexBytes,
        int indexIntervalBytes,
        long retentionMs,
        long retentionBytes,
        int maxMessageBytes,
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
        int maxProducerIds) {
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
                    1_000_000);

    /// Returns Kafka's defaults.
    public static LogConfig defaults() {
        return DEFAULTS;
    }

    /// Returns the defaults overridden by `settings`. Settings that do not apply to logs are
    /// ignored.
    public static LogConfig of(Map<String, String> settings) {
        var config = DEFAULTS;
        for (var setting : settings.entrySet()) {
            config = config.with(setting.getKey(), setting.getValue());
        }
        return config;
    }

    /// Returns a copy with one setting changed.
    ///
    /// @param name the topic-level name, such as `segment.bytes`; other names are ignored
    /// @throws NumberFormatException if a numeric setting has a non-numeric value
    public LogConfig with(String name, String value) {
        var changed = new LogConfigBuilder(this);
        changed.set(name, value);
        return changed.toConfig();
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

    /// Returns true if the cleanup policy includes `compact`, in which case records must have a
    /// key.
    public boolean compacts() {
        return cleanupPolicy.contains(TopicConfig.CLEANUP_POLICY_COMPACT);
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

    /// Returns true if the broker sets the record timestamps (`LogAppendTime`).
    public boolean usesLogAppendTime() {
        return messageTimestampType.equals("LogAppendTime");
    }
}
