package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.PartitionImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;

/// Elects any live replica for a partition of `__consumer_offsets` that has no leader. Its log is
/// only a copy of the metadata, so a replica that lags or is corrupt can still coordinate groups.
///
/// If all replicas were down, as in a restart of the cluster, the election waits for a session
/// timeout. A replica with the whole log usually returns by then, and readers keep their positions.
final class GroupCoordinatorElector {
    private final long waitMs;
    private final ControllerRequestTracker requests;

    /// For each partition without a leader, the last time at which it had no live replica.
    private final Map<Integer, Long> allDownAtMs = new HashMap<>();

    GroupCoordinatorElector(ControllerSettings settings, ControllerRequestTracker requests) {
        this.waitMs = settings.sessionTimeoutMs();
        this.requests = requests;
    }

    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        var topic = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (topic == null) {
            return;
        }
        var due = new HashSet<Integer>();
        for (int i = 0; i < topic.partitions().size(); i++) {
            var partition = topic.partitions().get(i);
            if (partition.leader() != PartitionImage.NO_LEADER) {
                allDownAtMs.remove(i);
            } else if (!mayElect(partition, image)) {
                allDownAtMs.put(i, nowMs);
            } else if (!allDownAtMs.containsKey(i) || nowMs - allDownAtMs.get(i) >= waitMs) {
                due.add(i);
            }
        }
        if (!due.isEmpty()) {
            ElectLeaders.unclean(List.of(topic), (_, i) -> due.contains(i))
                    .ifPresent(election ->
                            requests.submit("elect " + topic.name(), election, effects));
        }
    }

    /// The first leader after an import is left to the import.
    private static boolean mayElect(PartitionImage partition, ClusterImage image) {
        return partition.replicas().stream()
                        .map(image::node)
                        .anyMatch(node -> node != null && node.eligible())
                && partition.elr().stream().noneMatch(image.kafkaImport()::isAwaited)
                && partition.lastKnownElr().stream().noneMatch(image.kafkaImport()::isAwaited);
    }
}
