package io.moldau.broker.storage;

import io.moldau.log.clean.LogCleaner;
import java.util.Collection;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// Compaction statistics. Written by the cleaner and read by any thread.
public final class CleanerStats {
    /// The most recently completed compaction.
    ///
    /// @param bufferPercent the utilization of the dedupe buffer
    /// @param recopyPercent the bytes written as a percentage of the original segments' size
    private record LastRun(double seconds, double bufferPercent, double recopyPercent) {}

    private volatile LastRun last = new LastRun(0, 0, 0);
    private volatile double maxDirtyRatio;
    private volatile long lastScanNanos;
    private volatile boolean scanned;
    private volatile Set<TopicPartition> uncleanable = Set.of();

    /// Records a scan of all logs for compaction candidates.
    void onScan(double newMaxDirtyRatio, long nowNanos) {
        maxDirtyRatio = newMaxDirtyRatio;
        lastScanNanos = nowNanos;
        scanned = true;
    }

    void onCleaned(LogCleaner.Result result, long mapBytes, long nanos) {
        last =
                new LastRun(
                        nanos / 1e9,
                        Math.min(100, 100.0 * result.keyBytes() / Math.max(1, mapBytes)),
                        100.0 * result.bytesAfter() / Math.max(1, result.bytesBefore()));
    }

    void onUncleanable(Collection<TopicPartition> names) {
        uncleanable = Set.copyOf(names);
    }

    public double lastSeconds() {
        return last.seconds();
    }

    public double lastBufferPercent() {
        return last.bufferPercent();
    }

    public double lastRecopyPercent() {
        return last.recopyPercent();
    }

    /// Returns the highest dirty ratio of all compacted logs, in percent.
    public double maxDirtyPercent() {
        return 100 * maxDirtyRatio;
    }

    /// Returns the time since the last scan for candidates, or 0 before the first.
    public long sinceLastScanMs(long nowNanos) {
        return scanned ? (nowNanos - lastScanNanos) / 1_000_000 : 0;
    }

    /// Returns the partitions that are skipped because their compaction failed.
    public Set<TopicPartition> uncleanable() {
        return uncleanable;
    }
}
