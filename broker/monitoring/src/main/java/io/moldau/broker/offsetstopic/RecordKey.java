package io.moldau.broker.offsetstopic;

import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.jspecify.annotations.Nullable;

/// The key of a record of `__consumer_offsets`.
///
/// @param partition the partition of a committed offset, or null for the group's metadata
record RecordKey(String group, @Nullable TopicPartition partition) {
    private static final short OFFSET_COMMIT = 1;
    private static final short GROUP_METADATA = 2;
    private static final short VERSION = 0;

    /// Returns null for any other key. As in Kafka, an administrator can produce to the topic.
    static @Nullable RecordKey parse(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return null;
        }
        var in = new ByteBufferAccessor(bytes);
        try {
            return switch (in.readShort()) {
                case OFFSET_COMMIT -> {
                    var key = new OffsetCommitKey(in, VERSION);
                    yield new RecordKey(
                            key.group(), new TopicPartition(key.topic(), key.partition()));
                }
                case GROUP_METADATA ->
                        new RecordKey(new GroupMetadataKey(in, VERSION).group(), null);
                default -> null;
            };
        } catch (RuntimeException _) { // The generated classes throw no specific type.
            return null;
        }
    }

    ByteBuffer encode() {
        if (partition == null) {
            return RecordValues.encode(
                    GROUP_METADATA, new GroupMetadataKey().setGroup(group), VERSION);
        }
        var key =
                new OffsetCommitKey()
                        .setGroup(group)
                        .setTopic(partition.topic())
                        .setPartition(partition.partition());
        return RecordValues.encode(OFFSET_COMMIT, key, VERSION);
    }
}
