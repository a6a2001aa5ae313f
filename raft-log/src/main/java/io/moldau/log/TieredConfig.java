package io.moldau.log;

import io.moldau.log.clean.RetentionPolicy;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/// The topic settings of tiered storage, with Kafka's names and defaults.
///
/// @param localRetentionMs -2 for the value of `retention.ms`; likewise `localRetentionBytes`
/// @param copyLagMs -1 for the local retention; likewise `copyLagBytes`
public record TieredConfig(
        boolean enabled,
        long localRetentionMs,
        long localRetentionBytes,
        boolean copyDisabled,
        long copyLagMs,
        long copyLagBytes) {
    private static final long AS_TOTAL = -2;
    private static final long AS_LOCAL = -1;

    static final TieredConfig DEFAULTS =
            new TieredConfig(false, AS_TOTAL, AS_TOTAL, false, 0, AS_LOCAL);

    TieredConfig with(Map<String, String> settings) {
        return new TieredConfig(
                booleanOr(settings, TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, enabled),
                LogConfig.longOr(
                        settings, TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG, localRetentionMs),
                LogConfig.longOr(
                        settings,
                        TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG,
                        localRetentionBytes),
                booleanOr(settings, TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, copyDisabled),
                LogConfig.longOr(settings, "remote.copy.lag.ms", copyLagMs),
                LogConfig.longOr(settings, "remote.copy.lag.bytes", copyLagBytes));
    }

    private static boolean booleanOr(Map<String, String> settings, String name, boolean current) {
        return settings.containsKey(name)
                ? Boolean.parseBoolean(settings.get(name).trim())
                : current;
    }

    boolean uploads() {
        return enabled && !copyDisabled;
    }

    /// Returns the retention of the segments on the local disk.
    RetentionPolicy localRetention(RetentionPolicy total) {
        if (!uploads()) {
            return total;
        }
        return new RetentionPolicy(
                localRetentionMs == AS_TOTAL ? total.retentionMs() : localRetentionMs,
                localRetentionBytes == AS_TOTAL ? total.retentionBytes() : localRetentionBytes);
    }

    /// Returns true if a closed segment has reached either of the lags that delay its upload.
    ///
    /// @param ageMs negative for a timestamp in the future, which ends the delay as in Kafka
    /// @param laterBytes the size of the segments after it
    public boolean isUploadDue(long ageMs, long laterBytes, RetentionPolicy local) {
        long lagMs = copyLagMs == AS_LOCAL ? local.retentionMs() : copyLagMs;
        long lagBytes = copyLagBytes == AS_LOCAL ? local.retentionBytes() : copyLagBytes;
        return (lagMs < 0 && lagBytes < 0)
                || lagMs == 0
                || (lagMs > 0 && (ageMs >= lagMs || ageMs < 0))
                || (lagBytes >= 0 && laterBytes >= lagBytes);
    }
}
