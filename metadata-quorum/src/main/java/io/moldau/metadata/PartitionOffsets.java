package io.moldau.metadata;

import static io.moldau.metadata.OffsetPage.PARTITIONS;

import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group for one topic, in pages of 64 partitions.
///
/// There is one writer. Rows are modified in place, so readers hold this object's lock, for one
/// page at a time.
final class PartitionOffsets {
    /// This object, the header of its array and its entry in the map of its group.
    private static final int OVERHEAD_BYTES = 104;

    private final String group;
    private final Uuid topicId;
    private @Nullable OffsetPage[] pages = new OffsetPage[1];

    /// The number of partitions with an offset. Other threads may read a stale value.
    private int used;

    private long pageBytes;

    // The links of OffsetsByTopic.
    @Nullable PartitionOffsets previousOfTopic;
    @Nullable PartitionOffsets nextOfTopic;

    PartitionOffsets(String group, Uuid topicId) {
        this.group = group;
        this.topicId = topicId;
    }

    /// Only the writer may call this.
    long heapBytes() {
        return OVERHEAD_BYTES + (long) Integer.BYTES * pages.length + pageBytes;
    }

    String group() {
        return group;
    }

    Uuid topicId() {
        return topicId;
    }

    synchronized @Nullable OffsetAndMetadata get(int partition) {
        var page = pageWith(partition);
        return page == null ? null : page.get(partition, topicId);
    }

    /// Returns null if the partition has no offset.
    private @Nullable OffsetPage pageWith(int partition) {
        int index = partition / PARTITIONS;
        var page = partition >= 0 && index < pages.length ? pages[index] : null;
        return page != null && page.contains(partition) ? page : null;
    }

    /// @param partitionCount the topic's partition count; rows for partitions at or above it are
    ///   ignored
    synchronized void put(CommittedOffsetRows rows, int partitionCount) {
        for (int row = 0; row < rows.count() && rows.partition(row) < partitionCount; row++) {
            var page = getOrCreatePage(rows.partition(row) / PARTITIONS);
            if (!page.contains(rows.partition(row))) {
                used++;
            }
            int bytesBefore = page.heapBytes();
            page.put(rows, row);
            pageBytes += page.heapBytes() - bytesBefore;
        }
    }

    private OffsetPage getOrCreatePage(int index) {
        if (index >= pages.length) {
            pages = Arrays.copyOf(pages, Math.max(index + 1, pages.length * 2));
        }
        var page = pages[index];
        if (page == null) {
            page = new OffsetPage();
            pages[index] = page;
            pageBytes += page.heapBytes();
        }
        return page;
    }

    synchronized void remove(int partition) {
        var page = pageWith(partition);
        if (page != null) {
            pageBytes -= page.heapBytes();
            page.remove(partition);
            used--;
            if (page.size() == 0) {
                pages[partition / PARTITIONS] = null;
            } else {
                pageBytes += page.heapBytes();
            }
        }
    }

    int size() {
        return used;
    }

    boolean isEmpty() {
        return used == 0;
    }

    /// Visits the offsets in ascending order of partition. The visitor must not block.
    void forEach(Visitor visitor) {
        forEachRow((partition, page, _) -> visitor.visit(partition, page.get(partition, topicId)));
    }

    interface Visitor {
        void visit(int partition, OffsetAndMetadata committed);
    }

    /// Like [#forEach], but allocates nothing per offset.
    void forEachRow(OffsetPage.RowVisitor visitor) {
        int index = 0;
        while (visitPage(index, visitor)) {
            index++;
        }
    }

    /// Returns false if `index` is past the last page.
    private synchronized boolean visitPage(int index, OffsetPage.RowVisitor visitor) {
        if (index >= pages.length) {
            return false;
        }
        var page = pages[index];
        if (page != null) {
            page.forEach(index * PARTITIONS, visitor);
        }
        return true;
    }
}
