package io.moldau.broker.metrics;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.LogStore;
import java.util.List;

/// Statistics of a node's log recovery, compaction and scrubbing.
///
/// @param recovery the progress of the recovery after an unclean shutdown; empty once it is
///     complete
/// @param maxDirtyPercent the highest dirty ratio of all compacted logs
/// @param sinceSurveyMs the time since the cleaner last checked the logs
/// @param cleanSeconds the duration of the last compaction
/// @param bufferPercent the utilization of the deduplication buffer in the last compaction
/// @param recopyPercent the percentage of the bytes read that the last compaction rewrote
/// @param scrubbedBytes the bytes that the scrubber has read since startup
public record LogFigures(
        String recovery,
        List<OfDirectory> directories,
        double maxDirtyPercent,
        long sinceSurveyMs,
        double cleanSeconds,
        double bufferPercent,
        double recopyPercent,
        long scrubbedBytes) {
    /// The statistics of one data directory.
    ///
    /// @param logsToRecover the logs that remain to be recovered
    /// @param uncleanable the logs that cannot be compacted because of an error
    /// @param scrubEndedMs when the last complete scrub ended; 0 if none has
    public record OfDirectory(
            String directory, int logsToRecover, int uncleanable, long scrubEndedMs) {
        private static OfDirectory of(DataDir directory, LogStore store) {
            var logs = directory.logs();
            long uncleanable =
                    store.cleaning().uncleanable().stream()
                            .filter(name -> directory.equals(store.directoryOf(name)))
                            .count();
            return new OfDirectory(
                    directory.root().toString(),
                    store.recovery().logsLeft(directory),
                    (int) uncleanable,
                    logs == null ? 0 : logs.scrubPosition().endedMs());
        }
    }

    /// @param nowNanos the current time on the cleaner's clock
    public static LogFigures of(LogStore store, long nowNanos) {
        var cleaning = store.cleaning();
        return new LogFigures(
                store.recovery().sentence(),
                store.directories().stream().map(d -> OfDirectory.of(d, store)).toList(),
                cleaning.maxDirtyPercent(),
                cleaning.sinceSurveyMs(nowNanos),
                cleaning.lastSeconds(),
                cleaning.lastBufferPercent(),
                cleaning.lastRecopyPercent(),
                store.scrubbedBytes());
    }
}
