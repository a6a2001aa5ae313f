package io.moldau.broker.setting;

import io.moldau.env.UnitFormat;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Decides whether a topic's retention would delete records soon after a restore or an import has
/// written them. Such a command writes nothing until the user has chosen what happens to them.
///
/// @param retentionMs negative for no limit, as in a topic that is only compacted
/// @param retentionBytes likewise
@NullMarked
public record RetentionRule(String topic, long retentionMs, long retentionBytes) {
    /// How long after the command its records must remain.
    private static final long MARGIN_MS = 3_600_000;

    /// A low rate of transfers, from which the end of the command is estimated.
    private static final long TRANSFER_BYTES_PER_MS = 20_000;

    /// Returns the estimated end of a command that starts now.
    public static long endMs(long nowMs, long transferBytes) {
        return nowMs + transferBytes / TRANSFER_BYTES_PER_MS;
    }

    public boolean hasExpiredAt(long timestampMs, long atMs) {
        return retentionMs >= 0 && timestampMs <= atMs - retentionMs;
    }

    /// Returns the lowest timestamp that `retention.ms` does not delete too soon.
    ///
    /// @param endMs the result of [#endMs]
    public long keptSinceMs(long endMs) {
        return retentionMs < 0 ? Long.MIN_VALUE : endMs + MARGIN_MS - retentionMs + 1;
    }

    /// Returns the effect of `retention.ms`, if it deletes the oldest record too soon.
    ///
    /// @param endMs the result of [#endMs]
    /// @param operation such as `restore`
    public Optional<String> checkAge(long oldestMs, long nowMs, long endMs, String operation) {
        if (!hasExpiredAt(oldestMs, endMs + MARGIN_MS)) {
            return Optional.empty();
        }
        long remainingMs = oldestMs + retentionMs - nowMs;
        return Optional.of(
                "The oldest records of %s are %s old, so its retention.ms of %s deletes them %s."
                        .formatted(
                                topic,
                                UnitFormat.duration(Math.max(0, nowMs - oldestMs)),
                                UnitFormat.duration(retentionMs),
                                remainingMs < 1_000
                                        ? "right after the " + operation
                                        : "in " + UnitFormat.duration(remainingMs)));
    }

    /// Returns the effect of `retention.bytes`, if the records of one partition exceed it.
    public Optional<String> checkSize(long partitionBytes) {
        if (retentionBytes < 0 || partitionBytes <= retentionBytes) {
            return Optional.empty();
        }
        return Optional.of(
                "A partition of %s has %s, so its retention.bytes of %s deletes the oldest records."
                        .formatted(
                                topic,
                                UnitFormat.size(partitionBytes),
                                UnitFormat.size(retentionBytes)));
    }
}
