package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import java.util.ArrayList;
import java.util.HashMap;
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
final class OffsetHistory {
    /// The first feature level that records a history. Snapshots contain it, and older nodes cannot
    /// read such snapshots.
    static final int SINCE_LEVEL = 3;

    private static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int PLACES_MAX = 40;

    /// The estimated memory use of an entry in addition to its serialized bytes.
    private static final int OVERHEAD_BYTES = 100;

    private final long bytesMax;

    /// The entries by group, least recently updated group first. Modified while holding the lock of
    /// this object; the writer thread may read it without the lock.
    private final Map<String, List<OffsetBlock>> groups = new LinkedHashMap<>();

    private long bytes;

    OffsetHistory() {
        this(8L << 20);
    }

    OffsetHistory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Records the group's offsets before a commit if its latest entry is at least a minute old.
    void beforeCommit(String group, long nowMs, Map<String, PartitionOffsets> offsets) {
        var places = groups.get(group);
        if (places == null || nowMs - places.getLast().commitTimestampMs() >= INTERVAL_MS) {
            note(group, offsets);
        }
    }

    /// Records the group's current offsets, unless nothing was committed since its latest entry.
    void note(String group, Map<String, PartitionOffsets> offsets) {
        var known = groups.get(group);
        long lastMs = known == null ? Long.MIN_VALUE : known.getLast().commitTimestampMs();
        long placeMs = newestMs(offsets);
        if (placeMs > lastMs) {
            add(group, place(placeMs, offsets));
        }
    }

    private static long newestMs(Map<String, PartitionOffsets> offsets) {
        long[] newestMs = {Long.MIN_VALUE};
        offsets.values()
                .forEach(topic ->
                        topic.forEach((_, committed) ->
                                newestMs[0] =
                                        Math.max(newestMs[0], committed.commitTimestampMs())));
        return newestMs[0];
    }

    /// Serializes the offsets of all topics into one block, without the group ID, leader epochs and
    /// metadata.
    private static OffsetBlock place(long placeMs, Map<String, PartitionOffsets> offsets) {
        var topics = new ArrayList<TopicCommits>();
        for (var topic : new TreeMap<>(offsets).values()) {
            var partitions = new ArrayList<PartitionCommit>();
            topic.forEach((partition, committed) ->
                    partitions.add(new PartitionCommit(partition, committed.offset(), -1, "")));
            topics.add(new TopicCommits(topic.topicId(), "", partitions));
        }
        return OffsetBlock.of(
                new CommitOffsets("", placeMs, -1, topics, MetadataCommand.ANY_COORDINATOR));
    }

    /// Appends an entry to a group's history. Also used to restore the entries of a snapshot, in
    /// their stored order.
    synchronized void add(String group, OffsetBlock place) {
        var before = groups.remove(group);
        var places = before == null ? new ArrayList<OffsetBlock>() : before;
        groups.put(group, places);
        places.add(place);
        bytes += size(place);
        if (places.size() > PLACES_MAX) {
            bytes -= size(places.remove(leastTelling(places)));
        }
        while (bytes > bytesMax) {
            forgetOldest();
        }
    }

    private static int size(OffsetBlock place) {
        return place.bytes().length + OVERHEAD_BYTES;
    }

    /// Returns the index of the entry whose neighbours are closest together relative to its age.
    /// Removing it keeps a resolution of minutes for the last hour and of hours for the last week.
    private static int leastTelling(List<OffsetBlock> places) {
        long nowMs = places.getLast().commitTimestampMs();
        int least = 1;
        double leastGap = Double.MAX_VALUE;
        for (int i = 1; i < places.size() - 1; i++) {
            double gap =
                    places.get(i + 1).commitTimestampMs() - places.get(i - 1).commitTimestampMs();
            double ageMs = nowMs - places.get(i).commitTimestampMs();
            if (gap / ageMs < leastGap) {
                leastGap = gap / ageMs;
                least = i;
            }
        }
        return least;
    }

    private void forgetOldest() {
        var quietest = groups.entrySet().iterator().next();
        bytes -= size(quietest.getValue().removeFirst());
        if (quietest.getValue().isEmpty()) {
            groups.remove(quietest.getKey());
        }
    }

    /// Returns a group's history, oldest entry first.
    synchronized List<PastOffsets> of(String group) {
        return groups.getOrDefault(group, List.of()).stream().map(OffsetHistory::read).toList();
    }

    private static PastOffsets read(OffsetBlock place) {
        var offsets = new HashMap<PartitionId, Long>();
        place.read((topicId, rows) -> {
            for (int row = 0; row < rows.count(); row++) {
                int partition = rows.partition(row);
                offsets.put(new PartitionId(topicId, partition), rows.get(partition).offset());
            }
        });
        return new PastOffsets(place.commitTimestampMs(), Map.copyOf(offsets));
    }

    /// Returns all entries by group for a snapshot, least recently updated group first.
    Map<String, List<OffsetBlock>> all() {
        return groups;
    }
}
