package io.moldau.metadata;

import static io.moldau.env.Invariant.check;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group for one topic. A growable array holds, for each partition, a
/// reference to the rows of its latest commit.
///
/// There is one writer; readers take no lock.
public final class PartitionOffsets {
    private final Uuid topicId;
    private volatile AtomicReferenceArray<@Nullable CommittedOffsetRows> slots =
            new AtomicReferenceArray<>(1);

    /// The number of partitions with an offset. Other threads may read a stale value.
    private int used;

    PartitionOffsets(Uuid topicId) {
        this.topicId = topicId;
    }

    public Uuid topicId() {
        return topicId;
    }

    @Nullable OffsetAndMetadata get(int partition) {
        var current = slots;
        var rows = partition >= 0 && partition < current.length() ? current.get(partition) : null;
        return rows == null ? null : rows.get(partition);
    }

    /// @param partitionCount the topic's partition count; rows for partitions at or above it are
    ///   ignored
    void put(CommittedOffsetRows rows, int partitionCount) {
        int last = Math.min(rows.partition(rows.count() - 1), partitionCount - 1);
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
            check(used >= 0, "offset count is negative after removing partition %s", partition);
        }
    }

    int size() {
        return used;
    }

    boolean isEmpty() {
        return used == 0;
    }

    /// Visits the offsets in ascending order of partition.
    public void forEach(Visitor visitor) {
        var current = slots;
        for (int partition = 0; partition < current.length(); partition++) {
            var committed = current.get(partition);
            if (committed != null) {
                visitor.visit(partition, committed.get(partition));
            }
        }
    }

    public interface Visitor {
        void visit(int partition, OffsetAndMetadata committed);
    }

    private void grow(int minLength) {
        var grown =
                new AtomicReferenceArray<@Nullable CommittedOffsetRows>(
                        Math.max(minLength, slots.length() * 2));
        for (int i = 0; i < slots.length(); i++) {
            grown.set(i, slots.get(i));
        }
        slots = grown;
    }
}
