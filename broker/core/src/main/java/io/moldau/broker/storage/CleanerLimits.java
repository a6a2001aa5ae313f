package io.moldau.broker.storage;

import io.moldau.env.MemoryAccount;
import io.moldau.log.clean.LogCleaner;

/// Concurrency, throughput and memory limits of log compaction.
///
/// @param threads the maximum number of logs that are compacted concurrently
/// @param backoffMs the interval between scans for logs to compact
/// @param dedupeBytes the total dedupe buffer size of all threads
/// @param ioBytes the total I/O buffer size of all threads
/// @param loadFactor the maximum load factor of the dedupe buffer
/// @param bytesPerSecond the total read and write rate of all threads
/// @param account limits the dedupe buffers further
public record CleanerLimits(
        int threads,
        long backoffMs,
        long dedupeBytes,
        int ioBytes,
        double loadFactor,
        double bytesPerSecond,
        MemoryAccount account) {
    private static final double LOAD_FACTOR_MIN = 0.1;
    private static final double LOAD_FACTOR_MAX = 0.95;

    /// Returns the memory limits of one thread.
    LogCleaner.Memory perThread() {
        long totalDedupeBytes =
                Math.min(dedupeBytes, LogCleaner.Memory.mapBytesWithin(account.limitBytes()));
        int threadCount = Math.max(1, threads);
        return new LogCleaner.Memory(
                totalDedupeBytes / threadCount,
                ioBytes / threadCount / 2,
                Math.clamp(loadFactor, LOAD_FACTOR_MIN, LOAD_FACTOR_MAX));
    }
}
