package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/// Plans the reassignments that move all replicas off a node. It does no I/O.
final class DrainPlanner {
    private final Collection<TopicDescription> topics;
    private final List<Node> targets;
    private final Map<Integer, Integer> replicaCounts = new HashMap<>();
    private final Map<Integer, String> racks = new HashMap<>();

    /// The reassignments, and the partitions for which no target node is available.
    ///
    /// @param replicas the new replica list of each reassigned partition
    record Plan(Map<TopicPartition, List<Integer>> replicas, List<TopicPartition> unplaced) {}

    /// @param topics all topics of the cluster
    /// @param targets the nodes that may receive replicas
    DrainPlanner(Collection<TopicDescription> topics, Collection<Node> targets) {
        this.topics = topics;
        this.targets = targets.stream().sorted(Comparator.comparingInt(Node::id)).toList();
        targets.forEach(node -> replicaCounts.put(node.id(), 0));
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                for (var replica : partition.replicas()) {
                    replicaCounts.merge(replica.id(), 1, Integer::sum);
                    if (replica.rack() != null) {
                        racks.put(replica.id(), replica.rack());
                    }
                }
            }
        }
    }

    /// Assigns each replica of `from` to the node with the fewest replicas, preferring a rack that
    /// the partition's other replicas are not in. The new replica takes the position of the old one
    /// in the replica list, which preserves the distribution of preferred leaders.
    Plan drain(int from) {
        var replicas = new TreeMap<TopicPartition, List<Integer>>(BY_NAME);
        var unplaced = new ArrayList<TopicPartition>();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                var current = partition.replicas().stream().map(Node::id).toList();
                if (!current.contains(from)) {
                    continue;
                }
                var topicPartition = new TopicPartition(topic.name(), partition.partition());
                selectTarget(current, from)
                        .ifPresentOrElse(
                                to -> {
                                    replicaCounts.merge(to, 1, Integer::sum);
                                    replicas.put(topicPartition, replace(current, from, to));
                                },
                                () -> unplaced.add(topicPartition));
            }
        }
        return new Plan(new LinkedHashMap<>(replicas), unplaced);
    }

    private Optional<Integer> selectTarget(List<Integer> current, int from) {
        var otherRacks =
                current.stream()
                        .filter(id -> id != from)
                        .map(id -> racks.getOrDefault(id, ""))
                        .toList();
        return targets.stream()
                .filter(node -> !current.contains(node.id()))
                .min(
                        Comparator.<Node, Boolean>comparing(node ->
                                        node.rack() != null && otherRacks.contains(node.rack()))
                                .thenComparing(node -> replicaCounts.get(node.id())))
                .map(Node::id);
    }

    private static List<Integer> replace(List<Integer> current, int from, int to) {
        return current.stream().map(id -> id == from ? Integer.valueOf(to) : id).toList();
    }
}
