package io.moldau.broker.kafkaimport;

import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The delivery state of one share partition, as Kafka's share coordinator combines it from a
/// snapshot and its updates. Where state batches overlap, the higher delivery count wins, and then
/// the later stage of delivery.
final class KafkaSharePartition {
    private static final byte AVAILABLE = 0;
    private static final byte ACKNOWLEDGED = 2;
    private static final byte ARCHIVING = 3;
    private static final byte ARCHIVED = 4;
    private static final long STATE_EPOCH = 1;

    private record Delivery(int count, byte state) {}

    private static final Delivery UNDELIVERED = new Delivery(0, AVAILABLE);
    private static final Comparator<Delivery> PRECEDENCE =
            Comparator.comparingInt(Delivery::count).thenComparingInt(Delivery::state);

    /// Each value applies from its offset up to the next key. The last one is [#UNDELIVERED].
    private final NavigableMap<Long, Delivery> deliveries = new TreeMap<>();

    private long startOffset = SharePartitionImage.NO_START_OFFSET;

    /// @param offset negative to keep the start offset
    void startAt(long offset) {
        if (offset >= 0) {
            startOffset = offset;
            splitAt(offset);
            deliveries.headMap(offset).clear();
        }
    }

    void add(long firstOffset, long lastOffset, byte state, int deliveryCount) {
        long from = Math.max(firstOffset, Math.max(0, startOffset));
        long to = Math.addExact(lastOffset, 1);
        if (from < to) {
            var added = new Delivery(deliveryCount, state);
            splitAt(from);
            splitAt(to);
            deliveries
                    .subMap(from, to)
                    .replaceAll((_, known) -> PRECEDENCE.compare(added, known) > 0 ? added : known);
        }
    }

    private void splitAt(long offset) {
        var covering = deliveries.floorEntry(offset);
        deliveries.put(offset, covering == null ? UNDELIVERED : covering.getValue());
    }

    SharePartitionImage toImage() {
        long start = deliveries.isEmpty() ? startOffset : deliveries.firstKey();
        var ranges = new ArrayList<Range>();
        for (var delivery : deliveries.entrySet()) {
            var end = deliveries.higherKey(delivery.getKey());
            if (end == null) {
                break;
            }
            long length = end - delivery.getKey();
            var state = stateOf(delivery.getValue().state());
            int count = state == State.FINISHED ? 0 : delivery.getValue().count();
            if (ranges.isEmpty() && state == State.FINISHED) {
                start = end;
            } else if (!ranges.isEmpty()
                    && ranges.getLast().state() == state
                    && ranges.getLast().deliveryCount() == count) {
                ranges.add(new Range(ranges.removeLast().length() + length, state, count));
            } else {
                ranges.add(new Range(length, state, count));
            }
        }
        return new SharePartitionImage(
                STATE_EPOCH, SharePartitionImage.NO_LEADER_EPOCH, start, List.copyOf(ranges));
    }

    /// Kafka does not store why a record is being archived.
    private static State stateOf(byte state) {
        return switch (state) {
            case ACKNOWLEDGED, ARCHIVED -> State.FINISHED;
            case ARCHIVING -> State.REJECTED;
            default -> State.AVAILABLE;
        };
    }
}
