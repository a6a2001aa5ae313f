package io.moldau.metadata;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The history of each group's committed offsets. Every node derives it from the commands that it
/// applies, so it is identical on all nodes and needs no commands of its own.
///
/// An entry is recorded before a commit, at most once a minute, and whenever a group becomes empty
/// or its offsets are deleted, because an operator may want to reset the group to those offsets.
/// Older entries are spaced further apart. The total size is bounded: the oldest entry of the least
/// recently updated group is evicted first.
///
/// Only the apply thread writes to it.
public final class OffsetHistory {
    private static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int ENTRIES_MAX = 40;

    /// The estimated memory use of an entry in addition to its serialized bytes.
    private static final int OVERHEAD_BYTES = 100;

    /// A group's list, its entry in the map and a typical ID.
    private static final int GROUP_BYTES = 200;

    private final long bytesMax;

    /// The entries by group, least recently updated group first. Modified while holding the lock of
    /// this object; the writer thread may read it without the lock.
    private final Map<String, List<OffsetBlock>> groups = new LinkedHashMap<>();

    private long bytes;
    private volatile long heapBytes;

    OffsetHistory() {
        this(8L << 20);
    }

    OffsetHistory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Records the group's offsets before a commit if its latest entry is at least a minute old.
    void beforeCommit(String group, long nowMs, Map<String, PartitionOffsets> offsets) {
        var entries = groups.get(group);
        if (entries == null || nowMs - entries.getLast().commitTimestampMs() >= INTERVAL_MS) {
            recordOffsets(group, offsets);
        }
    }

    /// Records the group's current offsets, unless nothing was committed since its latest entry.
    void recordOffsets(String group, Map<String, PartitionOffsets> offsets) {
        var entries = groups.get(group);
        long lastMs = entries == null ? Long.MIN_VALUE : entries.getLast().commitTimestampMs();
        long entryMs = newestMs(offsets);
        if (entryMs > lastMs) {
            add(group, StoredOffsetsEncoder.historyBlock(entryMs, new TreeMap<>(offsets).values()));
        }
    }

    private static long newestMs(Map<String, PartitionOffsets> offsets) {
        long[] newestMs = {Long.MIN_VALUE};
        for (var topic : offsets.values()) {
            topic.forEachRow((_, page, row) ->
                    newestMs[0] = Math.max(newestMs[0], page.commitTimestampMs(row)));
        }
        return newestMs[0];
    }

    /// Appends an entry to a group's history. Also used to restore the entries of a snapshot, in
    /// their stored order.
    public synchronized void add(String group, OffsetBlock entry) {
        var before = groups.remove(group);
        var entries = before == null ? new ArrayList<OffsetBlock>() : before;
        groups.put(group, entries);
        entries.add(entry);
        bytes += size(entry);
        if (entries.size() > ENTRIES_MAX) {
            bytes -= size(entries.remove(mostRedundantIndex(entries)));
        }
        while (bytes > bytesMax) {
            evictOldest();
        }
        heapBytes = bytes + (long) GROUP_BYTES * groups.size();
    }

    /// Thread-safe.
    public long heapBytes() {
        return heapBytes;
    }

    private static int size(OffsetBlock entry) {
        return entry.bytes().length + OVERHEAD_BYTES;
    }

    /// Returns the index of the entry whose neighbours are closest together relative to its age.
    /// Removing it keeps the distance between entries about proportional to their age.
    private static int mostRedundantIndex(List<OffsetBlock> entries) {
        long nowMs = entries.getLast().commitTimestampMs();
        int bestIndex = 1;
        double smallestRelativeGap = Double.MAX_VALUE;
        for (int i = 1; i < entries.size() - 1; i++) {
            double gap =
                    entries.get(i + 1).commitTimestampMs() - entries.get(i - 1).commitTimestampMs();
            double ageMs = nowMs - entries.get(i).commitTimestampMs();
            if (gap / ageMs < smallestRelativeGap) {
                smallestRelativeGap = gap / ageMs;
                bestIndex = i;
            }
        }
        return bestIndex;
    }

    private void evictOldest() {
        var leastRecent = groups.entrySet().iterator().next();
        bytes -= size(leastRecent.getValue().removeFirst());
        if (leastRecent.getValue().isEmpty()) {
            groups.remove(leastRecent.getKey());
        }
    }

    /// Returns a group's history, oldest entry first.
    synchronized List<OffsetHistoryEntry> of(String group) {
        return groups.getOrDefault(group, List.of()).stream().map(OffsetHistory::read).toList();
    }

    private static OffsetHistoryEntry read(OffsetBlock entry) {
        return new OffsetHistoryEntry(entry.commitTimestampMs(), Map.copyOf(entry.offsets()));
    }

    /// Returns a copy of all entries by group, least recently updated group first.
    Map<String, List<OffsetBlock>> copy() {
        var copy = LinkedHashMap.<String, List<OffsetBlock>>newLinkedHashMap(groups.size());
        groups.forEach((group, entries) -> copy.put(group, List.copyOf(entries)));
        return copy;
    }
}
