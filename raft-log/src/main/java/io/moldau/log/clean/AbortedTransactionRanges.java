package io.moldau.log.clean;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The aborted transactions in a range of the log, derived from the markers alone: the outcome of a
/// transactional batch is given by its producer's next marker.
final class AbortedTransactionRanges {
    /// @param from the offset of the producer's previous marker; its batches between the two
    ///   markers are aborted
    private record Abort(long from, long marker) {}

    private final Map<Long, Long> lastMarkers = new HashMap<>();
    private final Map<Long, List<Abort>> aborts = new HashMap<>();

    /// Records a marker. Markers must be passed in offset order.
    void onMarker(long producerId, long offset, boolean isCommit) {
        var previous = lastMarkers.put(producerId, offset);
        if (!isCommit) {
            aborts.computeIfAbsent(producerId, _ -> new ArrayList<>())
                    .add(new Abort(previous == null ? -1 : previous, offset));
        }
    }

    /// Returns true if the producer's transactional batch at `offset` was aborted.
    boolean isAborted(long producerId, long offset) {
        var list = aborts.get(producerId);
        if (list == null) {
            return false;
        }
        int low = 0;
        int high = list.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (list.get(middle).marker() < offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low < list.size() && list.get(low).from() < offset;
    }
}
