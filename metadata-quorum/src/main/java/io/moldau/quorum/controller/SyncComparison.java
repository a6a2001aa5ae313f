package io.moldau.quorum.controller;

import io.moldau.quorum.controller.ProgressReport.SyncTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Compares the sync time of one directory with those of all nodes at one moment.
///
/// The *reference* is the lowest time that at least half of the nodes reach, each with its slowest
/// directory. If most nodes are slow, so is the reference, and no directory stands out.
///
/// A directory is *slow* from the threshold and four times the reference, and *suspect* from half
/// of both. Only awaited syncs can be slow, and only in comparison with other awaited syncs: an
/// idle disk delays nobody, and says nothing about what a busy one should achieve.
@NullMarked
final class SyncComparison {
    private static final int SLOW_FACTOR = 4;

    private final long thresholdMicros;

    /// The time of each node with awaited syncs, in ascending order.
    private final long[] awaitedMicros;

    /// The same, including probes.
    private final long[] allMicros;

    /// @param nodes the sync times of each running node
    SyncComparison(HealthSettings settings, List<List<SyncTime>> nodes) {
        thresholdMicros = TimeUnit.MILLISECONDS.toMicros(settings.slowSyncMs());
        awaitedMicros = slowestOfEach(nodes, SyncTime::isAwaited);
        allMicros = slowestOfEach(nodes, _ -> true);
    }

    private static long[] slowestOfEach(List<List<SyncTime>> nodes, Predicate<SyncTime> counts) {
        return nodes.stream()
                .flatMapToLong(times ->
                        times.stream()
                                .filter(counts)
                                .mapToLong(SyncTime::medianMicros)
                                .max()
                                .stream())
                .sorted()
                .toArray();
    }

    boolean isSlow(SyncTime time) {
        return hasBusyPeer(time) && time.medianMicros() >= slowMicros(awaitedMicros);
    }

    boolean isSuspect(SyncTime time) {
        return time.medianMicros() >= slowMicros(hasBusyPeer(time) ? awaitedMicros : allMicros) / 2;
    }

    private boolean hasBusyPeer(SyncTime time) {
        return time.isAwaited() && awaitedMicros.length > 1;
    }

    private long slowMicros(long[] sortedMicros) {
        long referenceMicros =
                sortedMicros.length == 0 ? 0 : sortedMicros[(sortedMicros.length - 1) / 2];
        return Math.max(thresholdMicros, SLOW_FACTOR * referenceMicros);
    }
}
