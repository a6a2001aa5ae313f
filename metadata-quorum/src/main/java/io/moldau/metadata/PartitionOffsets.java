package io.moldau.metadata;

import static io.moldau.env.Invariant.check;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group for one topic. A growable array holds, for each partition, a
/// reference to the rows of its latest commit.
///
/// There is one writer; readers take no lock.
final class PartitionOffsets {
    private final Uuid topicId;
    private volatile AtomicReferenceArray<@Nullable CommittedRows> slots =
            new AtomicReferenceArray<>(1);

    /// The number of partitions with an offset. Other threads may read a stale value.
    private int used;

    PartitionOffsets(Uuid topicId) {
        this.topicId = topicId;
    }

    Uuid topicId() {
        return topicId;
    }

    @Nullable OffsetAndMetadata get(int partition) {
        var now = slots;
        var rows = partition >= 0 && partition < now.length() ? now.get(partition) : null;
        return rows == null ? null : rows.get(partition);
    }

    /// @param end the topic's partition count; rows for partitions at or above it are ignored
    void put(CommittedRows rows, int end) {
        int last = Math.min(rows.partition(rows.count() - 1), end - 1);
        if (last >= slots.length()) {
            grow(last + 1);
        }
        for (int row = 0; row < rows.count() && rows.partition(row) <= last; row++) {
            int partition = rows.partition(row);
            if (slots.getPlain(partition) == null) {
                used++;
            }
            slots.setRelease(partition, rows); // Only this thread writes.
        }
    }

    void remove(int partition) {
        if (partition >= 0
                && partition < slots.length()
                && slots.getAndSet(partition, null) != null) {
            used--;
            check(
                    used >= 0,
                    "offset count is negative after removing partition %s",
                    partition);
        }
    }

    int size() {
        return used;
    }

    boolean isEmpty() {
        return used == 0;
    }

    /// Visits the offsets in ascending order of partition.
    void forEach(Visitor visitor) {
        var now = slots;
        for (int partition = 0; partition < now.length(); partition++) {
            var committed = now.get(partition);
            if (committed != null) {
                visitor.visit(partition, committed.get(partition));
            }
        }
    }

    interface Visitor {
        void visit(int partition, OffsetAndMetadata committed);
    }

    private void grow(int atLeast) {
        var grown =
                new AtomicReferenceArray<@Nullable CommittedRows>(
                        Math.max(atLeast, slots.length() * 2));
        for (int i = 0; i < slots.length(); i++) {
            grown.set(i, slots.get(i));
        }
        slots = grown;
    }
}
