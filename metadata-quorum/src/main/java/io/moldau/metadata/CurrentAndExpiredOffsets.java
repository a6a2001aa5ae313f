package io.moldau.metadata;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// See [CommittedOffsets#withExpired()].
@NullMarked
record CurrentAndExpiredOffsets(CommittedOffsets current) implements CommittedOffsets {
    @Override
    public @Nullable OffsetAndMetadata get(String group, String topic, int partition) {
        var offset = current.get(group, topic, partition);
        if (offset == null) {
            offset = current.expired().get(group, topic, partition);
        }
        // A commit may have replaced the expired offset between the two reads.
        return offset == null ? current.get(group, topic, partition) : offset;
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> all(String group) {
        var all = new HashMap<>(current.all(group));
        current.expired().all(group).forEach(all::putIfAbsent);
        return all;
    }

    @Override
    public Set<String> groups() {
        var groups = new HashSet<>(current.groups());
        groups.addAll(current.expired().groups());
        return groups;
    }
}
