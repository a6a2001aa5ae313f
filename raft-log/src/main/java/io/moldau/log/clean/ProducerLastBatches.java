package io.moldau.log.clean;

import java.util.HashMap;
import java.util.Map;

/// The last batch of each active producer. Compaction must retain at least its header, so that the
/// producer's next sequence number can be rebuilt from the log.
public final class ProducerLastBatches {
    /// @param lastOffset the last offset of the producer's last data batch; -1 if it has none in
    ///   this epoch
    private record LastBatch(short epoch, long lastOffset) {}

    private final Map<Long, LastBatch> producers = new HashMap<>();

    public void add(long producerId, short epoch, long lastOffset) {
        producers.put(producerId, new LastBatch(epoch, lastOffset));
    }

    /// @param lastOffset the last offset of the batch
    /// @param isControl true for a marker, which is the only record of the epoch if the producer
    ///   has no data batch in it
    boolean isLast(long producerId, short epoch, long lastOffset, boolean isControl) {
        var last = producers.get(producerId);
        if (last == null) {
            return false;
        }
        return last.lastOffset() >= 0
                ? last.lastOffset() == lastOffset
                : isControl && last.epoch() == epoch;
    }
}
