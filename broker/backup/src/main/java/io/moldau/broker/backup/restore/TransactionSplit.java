package io.moldau.broker.backup.restore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds the commit markers that a time limit separates from other markers of their transaction.
/// The restore replaces them with abort markers, so that the transaction is aborted everywhere.
///
/// With KIP-890 each transaction has an epoch of its own. The transactions of an older producer
/// share one, and are told apart by time: all records of a transaction precede all of its markers,
/// and its markers are closer to each other than to those of its neighbors.
final class TransactionSplit {
    /// How much later than another marker of its transaction a marker is looked for.
    static final long MARKER_DELAY_MS_MAX = 300_000;

    private static final long CLOCK_SKEW_MS = 10;

    /// @param recordsMs the timestamp of the transaction's last batch in the partition; -1 if it is
    ///   unknown or after the marker's
    /// @param hasOwnEpoch true if the marker has another epoch than the records
    /// @param isRestored true if the marker precedes the end of its partition
    record Marker(
            int partition,
            long producerId,
            short epoch,
            long offset,
            long timeMs,
            long recordsMs,
            boolean hasOwnEpoch,
            boolean isRestored) {}

    private record Producer(long id, short epoch) {}

    private TransactionSplit() {}

    /// @param commits those of each partition are in order
    static Set<Marker> torn(List<Marker> commits) {
        var byProducer = new LinkedHashMap<Producer, Map<Integer, List<Marker>>>();
        for (var marker : commits) {
            byProducer
                    .computeIfAbsent(
                            new Producer(marker.producerId(), marker.epoch()), _ -> new TreeMap<>())
                    .computeIfAbsent(marker.partition(), _ -> new ArrayList<>())
                    .add(marker);
        }
        var torn = new LinkedHashSet<Marker>();
        byProducer.values().forEach(partitions -> addTorn(partitions, torn));
        return torn;
    }

    private static void addTorn(Map<Integer, List<Marker>> partitions, Set<Marker> torn) {
        var aborted = new ArrayDeque<Marker>();
        for (var markers : partitions.values()) {
            // The markers of a producer's later transactions follow this one in every partition.
            markers.stream().filter(each -> !each.isRestored()).limit(64).forEach(aborted::add);
        }
        while (!aborted.isEmpty()) {
            var marker = aborted.removeFirst();
            var own = partitions.get(marker.partition());
            int index = own.lastIndexOf(marker);
            var neighbors = own.subList(Math.max(0, index - 1), Math.min(own.size(), index + 2));
            for (var others : partitions.values()) {
                others.stream()
                        .filter(other -> other.isRestored() && belongsTo(other, marker, neighbors))
                        .min(likenessTo(marker))
                        .filter(torn::add)
                        .ifPresent(aborted::add);
            }
        }
    }

    /// Returns true if `other` may be of the transaction of `marker`, and fits no neighbor better.
    private static boolean belongsTo(Marker other, Marker marker, Collection<Marker> neighbors) {
        if (other.partition() == marker.partition() || !overlap(other, marker, CLOCK_SKEW_MS)) {
            return false;
        }
        return neighbors.stream()
                .filter(neighbor -> overlap(other, neighbor, CLOCK_SKEW_MS))
                .noneMatch(neighbor -> likenessTo(other).compare(neighbor, marker) < 0);
    }

    /// Sorts the marker first that is most likely of the same transaction.
    private static Comparator<Marker> likenessTo(Marker marker) {
        return Comparator.comparing((Marker other) -> !overlap(marker, other, 0))
                .thenComparingLong(other -> Math.abs(other.timeMs() - marker.timeMs()));
    }

    /// Returns true if the two can be of one transaction.
    private static boolean overlap(Marker a, Marker b, long skewMs) {
        return a.hasOwnEpoch()
                || b.hasOwnEpoch()
                || (a.recordsMs() <= b.timeMs() + skewMs && b.recordsMs() <= a.timeMs() + skewMs);
    }
}
