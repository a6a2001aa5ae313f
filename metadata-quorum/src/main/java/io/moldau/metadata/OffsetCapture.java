package io.moldau.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.kafka.common.Uuid;

/// The content of an [OffsetTable] at one log index, which another thread reads once while commands
/// continue to be applied.
///
/// Offsets are not copied when the capture is created. A group is serialized by the thread that
/// reaches it first: the reader, or the apply thread just before it modifies the group.
public final class OffsetCapture implements AutoCloseable {
    /// The offsets of one group for one topic.
    public record TopicOffsets(String topic, OffsetBlock block) {}

    private final OffsetTable table;
    private final long version;
    private final Map<String, List<OffsetBlock>> history;
    private final Map<Uuid, List<OffsetBlock>> trash;

    /// The groups that no longer need protection from the apply thread. The list is empty if the
    /// group had no offsets, or if the reader has taken it.
    private final ConcurrentMap<String, List<TopicOffsets>> serialized = new ConcurrentHashMap<>();

    OffsetCapture(OffsetTable table, Map<Uuid, List<OffsetBlock>> trash, long version) {
        this.version = version;
        this.trash = Map.copyOf(trash);
        this.table = table;
        this.history = table.history().copy();
    }

    /// Must be called before the group's offsets are created, modified or deleted.
    void preserve(String group) {
        serialized.computeIfAbsent(group, this::serialize);
    }

    private List<TopicOffsets> serialize(String group) {
        var topics = new ArrayList<TopicOffsets>();
        for (var index : table.indexes()) {
            for (var topic : new TreeMap<>(index.topics(group)).entrySet()) {
                var block = StoredOffsetsEncoder.snapshotBlock(group, topic.getValue());
                topics.add(new TopicOffsets(topic.getKey(), block));
            }
        }
        return topics;
    }

    /// Returns the IDs of all captured groups, and possibly of some that were created later.
    public SortedSet<String> groups() {
        // A group is preserved before it is deleted, so one that the first set lacks is in the
        // second.
        var groups = new TreeSet<>(table.withExpired().groups());
        groups.addAll(serialized.keySet());
        return groups;
    }

    /// Returns a number that changes with the offsets. It is comparable only within one process.
    public long version() {
        return version;
    }

    /// Returns a hash of a group's captured offsets without serializing them. It is empty if the
    /// group has changed or was taken since the capture.
    public OptionalLong checksum(String group) {
        long checksum = 31 * table.checksum(group) + table.expired().checksum(group);
        return serialized.containsKey(group) ? OptionalLong.empty() : OptionalLong.of(checksum);
    }

    /// Returns the captured offsets of a group, sorted by topic name with the expired ones last,
    /// and releases them.
    public List<TopicOffsets> take(String group) {
        var topics = serialized.computeIfAbsent(group, this::serialize);
        serialized.put(group, List.of());
        return topics;
    }

    /// Returns the offsets of a topic in the trash.
    public List<OffsetBlock> trashed(Uuid topicId) {
        return trash.getOrDefault(topicId, List.of());
    }

    /// Returns the offset history by group, least recently updated group first.
    public Map<String, List<OffsetBlock>> history() {
        return history;
    }

    @Override
    public void close() {
        table.endCapture(this);
    }
}
