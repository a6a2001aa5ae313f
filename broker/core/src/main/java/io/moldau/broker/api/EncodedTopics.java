package io.moldau.broker.api;

import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/// The elements of the topic array of a Metadata response, as Kafka's generated class encodes them
/// for one version. Many responses share the bytes, which never change. Thread-safe.
public final class EncodedTopics {
    private static final int SELECTIONS_MAX = 256;

    private record Entry(TopicImage topic, int position, int sizeBytes, List<Errors> errors) {}

    private final short version;
    private final Entry[] entries;
    private final byte[] bytes;
    private final Map<Object, BitSet> selections = new ConcurrentHashMap<>();

    /// @param earlier has the same layout and the same result of `describe`. Its bytes are copied
    ///   for the topics that have not changed.
    public EncodedTopics(
            Collection<TopicImage> topics,
            short version,
            Function<TopicImage, MetadataResponseTopic> describe,
            @Nullable EncodedTopics earlier) {
        this.version = version;
        this.entries = new Entry[topics.size()];
        var unchanged = new IdentityHashMap<TopicImage, Entry>(entries.length);
        for (var entry : earlier == null ? new Entry[0] : earlier.entries) {
            unchanged.put(entry.topic(), entry);
        }
        var parts = new ByteBuffer[entries.length];
        int position = 0;
        int index = 0;
        for (var topic : topics) {
            var known = unchanged.get(topic);
            List<Errors> errors;
            if (known != null) {
                parts[index] = ByteBuffer.wrap(earlier.bytes, known.position(), known.sizeBytes());
                errors = known.errors();
            } else {
                var described = describe.apply(topic);
                parts[index] = MessageUtil.toByteBufferAccessor(described, version).buffer();
                errors = errorsOf(described);
            }
            entries[index] = new Entry(topic, position, parts[index].remaining(), errors);
            position = Math.addExact(position, parts[index++].remaining());
        }
        this.bytes = new byte[position];
        var target = ByteBuffer.wrap(bytes);
        for (var part : parts) {
            target.put(part);
        }
    }

    private static List<Errors> errorsOf(MetadataResponseTopic topic) {
        var errors =
                topic.partitions().stream()
                        .filter(partition -> partition.errorCode() != Errors.NONE.code())
                        .map(partition -> Errors.forCode(partition.errorCode()))
                        .toList();
        return errors.isEmpty() ? List.of() : errors;
    }

    public int count() {
        return entries.length;
    }

    public String name(int index) {
        return entries[index].topic().name();
    }

    /// Returns the result of `select` for an equal key, if that is still known. The caller must not
    /// change it.
    public BitSet selection(Object key, Supplier<BitSet> select) {
        var selected = selections.get(key);
        if (selected == null) {
            selected = select.get();
            if (selections.size() >= SELECTIONS_MAX) {
                selections.clear();
            }
            selections.put(key, selected);
        }
        return selected;
    }

    /// Returns the bytes of the topics from `from` to `to`, exclusive.
    ByteBuffer slice(int from, int to) {
        return ByteBuffer.wrap(bytes).slice(entries[from].position(), sizeBytes(from, to));
    }

    int sizeBytes(int from, int to) {
        return (to == entries.length ? bytes.length : entries[to].position())
                - entries[from].position();
    }

    MetadataResponseTopic decode(int index) {
        return new MetadataResponseTopic(new ByteBufferAccessor(slice(index, index + 1)), version);
    }

    /// Reports how often the selected topics and their partitions have each error code.
    void countErrors(BitSet selected, ObjIntConsumer<Errors> counts) {
        int successes = 0;
        for (int i = selected.nextSetBit(0); i >= 0; i = selected.nextSetBit(i + 1)) {
            var entry = entries[i];
            successes += 1 + entry.topic().partitions().size() - entry.errors().size();
            for (var error : entry.errors()) {
                counts.accept(error, 1);
            }
        }
        counts.accept(Errors.NONE, successes);
    }
}
