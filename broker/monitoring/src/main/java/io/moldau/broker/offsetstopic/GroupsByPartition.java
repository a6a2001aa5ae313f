package io.moldau.broker.offsetstopic;

import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// The ids of the groups that have records in each partition, as of the first call.
final class GroupsByPartition {
    private final MetadataStore store;
    private @Nullable Map<Integer, Set<String>> groups;

    GroupsByPartition(MetadataStore store) {
        this.store = store;
    }

    Set<String> of(int partition) {
        if (groups == null) {
            groups = read();
        }
        return groups.getOrDefault(partition, Set.of());
    }

    /// Checks the latest metadata. A previous leader may have written a group that [#of] lacks.
    boolean containsNow(String id) {
        var image = store.image();
        return image.group(id) != null
                || image.consumerGroup(id) != null
                || store.offsets().contains(id);
    }

    /// Returns 0 if the topic does not exist.
    int partitionCount() {
        var topic = store.image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
        return topic == null ? 0 : topic.partitions().size();
    }

    private Map<Integer, Set<String>> read() {
        var image = store.image();
        var found = new HashMap<Integer, Set<String>>();
        for (var ids :
                List.of(
                        image.groupIds(),
                        image.consumerGroups().keySet(),
                        store.offsets().groups())) {
            for (var id : ids) {
                CoordinatorPartition.of(id, image)
                        .map(CoordinatorPartition::partition)
                        .ifPresent(index ->
                                found.computeIfAbsent(index, _ -> new HashSet<>()).add(id));
            }
        }
        return found;
    }
}
