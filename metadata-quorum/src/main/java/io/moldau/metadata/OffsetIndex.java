package io.moldau.metadata;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Offsets by group, topic and partition, with their count and their heap. Only the apply thread
/// writes, and any thread may read.
@NullMarked
final class OffsetIndex implements CommittedOffsets {
    static final CommittedOffsets EMPTY = new OffsetIndex();

    /// The map of a group and its entry, without the group ID.
    private static final int GROUP_BYTES = 152;

    private final ConcurrentMap<String, ConcurrentMap<String, PartitionOffsets>> groups =
            new ConcurrentHashMap<>();
    private final OffsetsByTopic byTopic = new OffsetsByTopic();
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong heapBytes = new AtomicLong();

    @Override
    public @Nullable OffsetAndMetadata get(String group, String topic, int partition) {
        var topics = groups.get(group);
        var offsets = topics == null ? null : topics.get(topic);
        return offsets == null ? null : offsets.get(partition);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> all(String group) {
        var all = new HashMap<TopicPartition, OffsetAndMetadata>();
        topics(group)
                .forEach((topic, offsets) ->
                        offsets.forEach((partition, committed) ->
                                all.put(new TopicPartition(topic, partition), committed)));
        return all;
    }

    @Override
    public void forEach(String group, OffsetVisitor visitor) {
        topics(group)
                .forEach((topic, offsets) -> {
                    if (visitor.needs(topic)) {
                        offsets.forEachRow((partition, page, row) ->
                                visitor.visit(topic, partition, page.offset(row)));
                    }
                });
    }

    @Override
    public long checksum(String group) {
        var checksum = new OffsetChecksum();
        topics(group).values().forEach(checksum::add);
        return checksum.value();
    }

    @Override
    public Set<String> groups() {
        // Set.copyOf takes quadratic time for the consecutive hash codes of numbered names.
        return Collections.unmodifiableSet(new HashSet<>(groups.keySet()));
    }

    @Override
    public boolean contains(String group) {
        return groups.containsKey(group);
    }

    @Override
    public long count() {
        return count.get();
    }

    @Override
    public long heapBytes() {
        return heapBytes.get();
    }

    /// Counts offsets that are held elsewhere.
    void addHeapBytes(long bytes) {
        heapBytes.addAndGet(bytes);
    }

    /// @param partitionCount rows for partitions at or above it are ignored
    void put(
            String group,
            String topic,
            Uuid topicId,
            CommittedOffsetRows rows,
            int partitionCount) {
        var offsets = getOrCreateOffsets(group, topic, topicId);
        long before = offsets.heapBytes();
        int sizeBefore = offsets.size();
        offsets.put(rows, partitionCount);
        if (offsets.heapBytes() != before) {
            heapBytes.addAndGet(offsets.heapBytes() - before);
        }
        if (offsets.size() != sizeBefore) {
            count.addAndGet(offsets.size() - sizeBefore);
        }
    }

    private PartitionOffsets getOrCreateOffsets(String group, String topic, Uuid topicId) {
        var topics = groups.get(group);
        if (topics == null) {
            topics = new ConcurrentHashMap<>(4);
            groups.put(group, topics);
            heapBytes.addAndGet(GROUP_BYTES + HeapSize.ofString(group));
        }
        var offsets = topics.get(topic);
        if (offsets == null) {
            // All offsets of a group share one instance of its ID.
            var id = topics.isEmpty() ? group : topics.values().iterator().next().group();
            offsets = new PartitionOffsets(id, topicId);
            topics.put(topic, offsets);
            long indexBytes = byTopic.heapBytes();
            byTopic.add(topic, offsets);
            heapBytes.addAndGet(byTopic.heapBytes() - indexBytes + offsets.heapBytes());
        }
        return offsets;
    }

    void remove(String group, String topic, int partition) {
        var offsets = topics(group).get(topic);
        if (offsets == null) {
            return;
        }
        long bytesBefore = offsets.heapBytes();
        int sizeBefore = offsets.size();
        offsets.remove(partition);
        heapBytes.addAndGet(offsets.heapBytes() - bytesBefore);
        count.addAndGet(offsets.size() - sizeBefore);
        if (offsets.isEmpty()) {
            remove(topic, offsets);
        }
    }

    void removeTopic(String topic) {
        byTopic.of(topic).forEach(offsets -> remove(topic, offsets));
    }

    /// Removes all of a group's offsets for a topic.
    void remove(String topic, PartitionOffsets offsets) {
        var topics = Objects.requireNonNull(groups.get(offsets.group()));
        topics.remove(topic);
        onRemoved(topic, offsets);
        if (topics.isEmpty()) {
            removeGroup(offsets.group());
        }
    }

    void removeGroup(String group) {
        var topics = groups.remove(group);
        if (topics != null) {
            heapBytes.addAndGet(-GROUP_BYTES - HeapSize.ofString(group));
            topics.forEach(this::onRemoved);
        }
    }

    private void onRemoved(String topic, PartitionOffsets offsets) {
        long indexBytes = byTopic.heapBytes();
        byTopic.remove(topic, offsets);
        heapBytes.addAndGet(byTopic.heapBytes() - indexBytes - offsets.heapBytes());
        count.addAndGet(-offsets.size());
    }

    /// Returns a group's offsets by topic, or an empty map.
    Map<String, PartitionOffsets> topics(String group) {
        var topics = groups.get(group);
        return topics == null ? Map.of() : topics;
    }

    boolean hasOffsetsFor(String topic) {
        return byTopic.contains(topic);
    }

    /// Returns the offsets of all groups for a topic, in no particular order.
    List<PartitionOffsets> offsetsFor(String topic) {
        return byTopic.of(topic);
    }
}
