package io.moldau.broker.offsetstopic;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetAndMetadata;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What the log contains for one group, as a checksum of each key's last value.
final class GroupCopy {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private record Source(
            @Nullable GroupImage classic,
            @Nullable ConsumerGroupImage consumer,
            int recordBytesMax) {}

    private final String id;
    private final Map<String, ValueChecksums> offsetsByTopic = new HashMap<>(2);
    private long metadataChecksum = ValueChecksums.ABSENT;

    // The metadata that the log was last found to equal. It is not encoded again until it changes.
    private OptionalLong matchedOffsets = OptionalLong.empty();
    private @Nullable Source matchedSource;

    GroupCopy(String id) {
        this.id = id;
    }

    /// @param partition see [RecordKey]
    /// @param value null for a tombstone
    void replay(@Nullable TopicPartition partition, @Nullable ByteBuffer value) {
        if (partition == null) {
            metadataChecksum = ValueChecksums.of(value);
            matchedSource = null;
            return;
        }
        var checksums =
                offsetsByTopic.computeIfAbsent(partition.topic(), _ -> new ValueChecksums());
        checksums.set(partition.partition(), ValueChecksums.of(value));
        if (checksums.isEmpty()) {
            offsetsByTopic.remove(partition.topic());
        }
        matchedOffsets = OptionalLong.empty();
    }

    boolean isEmpty() {
        return offsetsByTopic.isEmpty() && metadataChecksum == ValueChecksums.ABSENT;
    }

    /// @throws IllegalArgumentException if a record cannot be encoded or is too large
    void writeChanges(MetadataStore store, BatchWriter out) {
        var offsets = store.offsets();
        var checksum = OptionalLong.of(offsets.checksum(id));
        if (!checksum.equals(matchedOffsets)
                && !writeOffsets(offsets.all(id), out)
                && checksum.getAsLong() == offsets.checksum(id)) {
            matchedOffsets = checksum;
        }
        writeMetadata(store.image(), out);
    }

    /// As in Kafka, the group's own tombstone is the last.
    void writeTombstones(BatchWriter out) {
        writeOffsets(Map.of(), out);
        if (metadataChecksum != ValueChecksums.ABSENT) {
            out.add(new RecordKey(id, null), null);
        }
    }

    /// Returns true if the log differed.
    private boolean writeOffsets(Map<TopicPartition, OffsetAndMetadata> current, BatchWriter out) {
        var changes = new TreeMap<TopicPartition, @Nullable ByteBuffer>(ORDER);
        current.forEach((partition, offset) -> {
            var value = RecordValues.ofOffset(offset);
            var checksums = offsetsByTopic.get(partition.topic());
            if (checksums == null
                    || checksums.get(partition.partition()) != ValueChecksums.of(value)) {
                changes.put(partition, value);
            }
        });
        offsetsByTopic.forEach((topic, checksums) ->
                checksums
                        .partitions()
                        .mapToObj(index -> new TopicPartition(topic, index))
                        .filter(partition -> !current.containsKey(partition))
                        .forEach(partition -> changes.put(partition, null)));
        changes.forEach((partition, value) -> out.add(new RecordKey(id, partition), value));
        return !changes.isEmpty();
    }

    private void writeMetadata(ClusterImage image, BatchWriter out) {
        var source = new Source(image.group(id), image.consumerGroup(id), out.recordBytesMax());
        if (source.equals(matchedSource)) {
            return;
        }
        var key = new RecordKey(id, null);
        var value =
                RecordValues.ofGroup(id, image, out.recordBytesMax() - key.encode().remaining());
        if (ValueChecksums.of(value) == metadataChecksum) {
            matchedSource = source;
        } else {
            out.add(key, value);
        }
    }
}
