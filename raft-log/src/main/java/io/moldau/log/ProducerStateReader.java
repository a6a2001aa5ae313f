package io.moldau.log;

import io.moldau.log.producer.ProducerEntry;
import io.moldau.log.producer.ProducerSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;

/// Reads the state of the producers' batches below an offset in parts, for a replica that starts at
/// that offset. The producers that wrote last come first. No transaction is open in the result,
/// because the replica receives none of their earlier records.
///
/// The log may grow between two parts. Must be used on the partition's shard thread.
public final class ProducerStateReader {
    private final long offset;
    private final long[] producerIds;
    private int next;

    public ProducerStateReader(PartitionLog log, long offset, long nowMs) {
        this.offset = offset;
        this.producerIds =
                states(log, nowMs).entries().stream()
                        .filter(this::isWanted)
                        .map(entry -> new LastWrite(entry.producerId, entry.lastTimestampMs))
                        .sorted(
                                Comparator.comparingLong((LastWrite write) -> -write.timestampMs())
                                        .thenComparingLong(LastWrite::producerId))
                        .mapToLong(LastWrite::producerId)
                        .toArray();
    }

    private record LastWrite(long producerId, long timestampMs) {}

    private static ProducerStates states(PartitionLog log, long nowMs) {
        return log.producers.load(log.segments, log.logEndOffset(), nowMs);
    }

    private boolean isWanted(ProducerEntry entry) {
        return entry.count() == 0
                ? entry.currentTxnFirstOffset < 0
                : entry.lastOffset(entry.count() - 1) < offset;
    }

    public boolean hasRemaining() {
        return next < producerIds.length;
    }

    /// Returns at most `producersMax` further producers, in the format of a producer snapshot.
    public ByteBuffer read(PartitionLog log, int producersMax, long nowMs) {
        var states = states(log, nowMs);
        var entries = new ArrayList<ProducerEntry>();
        while (hasRemaining() && entries.size() < producersMax) {
            var entry = states.entry(producerIds[next++]);
            if (entry != null && isWanted(entry)) {
                entries.add(entry.below(offset));
            }
        }
        return ProducerSnapshot.encode(entries);
    }
}
