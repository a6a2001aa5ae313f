package io.moldau.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Finds the groups that have offsets for a topic. The [PartitionOffsets] of a topic are the nodes
/// of a doubly linked list, which takes less memory than a set. Only the apply thread uses it.
@NullMarked
final class OffsetsByTopic {
    /// A topic's entry in the map.
    private static final int TOPIC_BYTES = 40;

    private final Map<String, PartitionOffsets> first = new HashMap<>();

    void add(String topic, PartitionOffsets offsets) {
        var next = first.put(topic, offsets);
        offsets.nextOfTopic = next;
        if (next != null) {
            next.previousOfTopic = offsets;
        }
    }

    void remove(String topic, PartitionOffsets offsets) {
        var previous = offsets.previousOfTopic;
        var next = offsets.nextOfTopic;
        if (next != null) {
            next.previousOfTopic = previous;
        }
        if (previous != null) {
            previous.nextOfTopic = next;
        } else if (next != null) {
            first.put(topic, next);
        } else {
            first.remove(topic);
        }
    }

    boolean contains(String topic) {
        return first.containsKey(topic);
    }

    /// Returns the offsets of all groups for a topic, in no particular order.
    List<PartitionOffsets> of(String topic) {
        var all = new ArrayList<PartitionOffsets>();
        for (var offsets = first.get(topic); offsets != null; offsets = offsets.nextOfTopic) {
            all.add(offsets);
        }
        return all;
    }

    long heapBytes() {
        return (long) TOPIC_BYTES * first.size();
    }
}
