package io.moldau.broker.backup.work;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A node's settings for backups.
///
/// @param pieceBytes the record bytes in an object, unless its only batch is larger
/// @param tickMs how often the node checks for work while a backup or restore is in progress
/// @param commitTimeoutMs how long the records that a leader had at the cut may take to be
///   committed
/// @param sweepIntervalMs how often the objects of expired backups and failed attempts are deleted
/// @param deletionDelayMs how long a write may still take effect after it was abandoned
/// @param uploadRate bytes per second, [Long#MAX_VALUE] for no limit
public record BackupOptions(
        int pieceBytes,
        long tickMs,
        long commitTimeoutMs,
        long sweepIntervalMs,
        long deletionDelayMs,
        int concurrentUploads,
        int concurrentDownloads,
        LongSupplier uploadRate,
        Supplier<Schedule> schedule) {
    public static final int PIECE_BYTES = 8 << 20;

    /// @param intervalMs negative for no scheduled backups
    /// @param retentionMs negative to keep them all
    /// @param topics null for all topics
    /// @param verifyIntervalMs how often all objects of the backups are read; negative for never
    /// @param verifyRate the bytes per second of that reading
    public record Schedule(
            long intervalMs,
            long retentionMs,
            @Nullable Pattern topics,
            long verifyIntervalMs,
            long verifyRate) {
        public static final Schedule NONE = new Schedule(-1, -1, null, -1, Long.MAX_VALUE);
    }

    /// Returns how often an idle node checks for work, and a busy one reports its progress.
    public long slowTickMs() {
        return 10 * tickMs;
    }
}
