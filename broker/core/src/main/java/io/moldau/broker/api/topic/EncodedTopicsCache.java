package io.moldau.broker.api.topic;

import io.moldau.broker.api.EncodedTopics;
import io.moldau.broker.api.ReachableNodes;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The encoded topics of the latest requests for all topics. A topic is encoded again only if it
/// has changed, or if a node was fenced or has returned. Thread-safe.
///
/// An entry takes about 40 bytes per partition. It also keeps the topics of an outdated image
/// alive, so the garbage collector may clear it.
final class EncodedTopicsCache {
    static final int ENTRIES_MAX = 6;

    /// @param version the first version that encodes a topic in this way
    /// @param unreachable the live nodes that lack the client's listener
    private record Key(short version, Set<Integer> unreachable) {}

    private record Entry(
            Collection<TopicImage> topics, Set<Integer> alive, EncodedTopics encoded) {}

    private static final class Slot {
        SoftReference<Entry> entry = new SoftReference<>(null);
    }

    /// The least recently used first.
    private final LinkedHashMap<Key, Slot> slots = new LinkedHashMap<>();

    /// @param describe may depend only on the topic, the layout of the version and `nodes`
    @SuppressWarnings({"ReferenceEquality", "UndefinedEquals"}) // Images share unchanged parts.
    EncodedTopics get(
            ClusterImage image,
            ReachableNodes nodes,
            short version,
            Function<TopicImage, MetadataResponseTopic> describe) {
        var topics = image.topics();
        var alive = nodes.aliveIds();
        var key = new Key(firstWithLayoutOf(version), nodes.unreachableIds());
        var slot = slotOf(key);
        // Requests that arrive together wait for one encoding, instead of repeating it.
        synchronized (slot) {
            var entry = slot.entry.get();
            boolean hasSameNodes = entry != null && entry.alive().equals(alive);
            if (hasSameNodes && entry.topics() == topics) {
                return entry.encoded();
            }
            var encoded =
                    new EncodedTopics(
                            topics, key.version(), describe, hasSameNodes ? entry.encoded() : null);
            slot.entry = new SoftReference<>(new Entry(topics, alive, encoded));
            return encoded;
        }
    }

    private synchronized Slot slotOf(Key key) {
        var slot = slots.computeIfAbsent(key, _ -> new Slot());
        slots.putLast(key, slot);
        if (slots.size() > ENTRIES_MAX) {
            slots.pollFirstEntry();
        }
        return slot;
    }

    /// The generated class has one schema object for the versions that do not differ.
    private static short firstWithLayoutOf(short version) {
        var schemas = MetadataResponseTopic.SCHEMAS;
        short first = version;
        while (first > 0 && schemas[version].equals(schemas[first - 1])) {
            first--;
        }
        return first;
    }
}
