package io.moldau.metadata;

import io.moldau.proto.metadata.StoredRebalance;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/// The latest rebalances of each group. Immutable.
///
/// The total size is bounded: the oldest entry of the group that has rebalanced least recently is
/// evicted first. These rules decide the content of snapshots, so a change needs a feature level.
@NullMarked
public record RebalanceLog(
        PMap<String, List<StoredRebalance>> byGroup, PSortedSet<Latest> order, long heapBytes) {
    public static final RebalanceLog EMPTY =
            new RebalanceLog(HashTreePMap.empty(), TreePSet.empty(), 0);

    public static final int ENTRIES_PER_GROUP_MAX = 100;
    static final long HEAP_BYTES_MAX = 4 << 20;

    /// The heap of an entry, a reason or a group, apart from its text.
    private static final int OBJECT_BYTES = 250;

    /// The time of a group's last rebalance.
    public record Latest(long atMs, String group) implements Comparable<Latest> {
        @Override
        public int compareTo(Latest other) {
            return atMs == other.atMs
                    ? group.compareTo(other.group)
                    : Long.compare(atMs, other.atMs);
        }
    }

    /// Returns a group's rebalances, oldest first.
    public List<StoredRebalance> of(String group) {
        return byGroup.getOrDefault(group, List.of());
    }

    public RebalanceLog plus(String group, StoredRebalance rebalance) {
        var entries = new ArrayList<>(of(group));
        entries.add(rebalance);
        var log = with(group, withoutFirst(entries, entries.size() - ENTRIES_PER_GROUP_MAX));
        while (log.heapBytes > HEAP_BYTES_MAX) {
            var oldest = log.order.first().group();
            log = log.with(oldest, withoutFirst(log.of(oldest), 1));
        }
        return log;
    }

    private static List<StoredRebalance> withoutFirst(List<StoredRebalance> entries, int count) {
        return entries.subList(Math.max(0, count), entries.size());
    }

    /// Replaces a group's entries, and evicts none.
    public RebalanceLog with(String group, List<StoredRebalance> entries) {
        var before = of(group);
        var others =
                before.isEmpty()
                        ? order
                        : order.minus(new Latest(before.getLast().getAtMs(), group));
        long bytes = heapBytes - heapBytes(group, before) + heapBytes(group, entries);
        return entries.isEmpty()
                ? new RebalanceLog(byGroup.minus(group), others, bytes)
                : new RebalanceLog(
                        byGroup.plus(group, List.copyOf(entries)),
                        others.plus(new Latest(entries.getLast().getAtMs(), group)),
                        bytes);
    }

    private static long heapBytes(String group, List<StoredRebalance> entries) {
        long bytes = entries.isEmpty() ? 0 : OBJECT_BYTES + 2L * group.length();
        for (var entry : entries) {
            int objects = 1 + entry.getReasonsCount() + entry.getMovedList().size() / 4;
            bytes += (long) OBJECT_BYTES * objects + entry.getSerializedSize();
        }
        return bytes;
    }
}
