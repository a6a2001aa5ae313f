package io.moldau.cli.common;

import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.text.NameLists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Collects the partitions without a leader that a command has met, and describes them.
///
/// Kafka's admin client looks for such a leader without a back-off until its timeout, so every
/// request to a partition's leader goes through [#query].
public final class OfflinePartitions {
    private static final long CHECK_INTERVAL_MS = 500;

    private final SortedMap<TopicPartition, List<Node>> replicas =
            new TreeMap<>(ClusterRequests.BY_NAME);
    private List<Integer> removedNodes = List.of();

    /// Returns the partitions that have no leader in the metadata of a producer or consumer.
    public static OfflinePartitions of(Collection<PartitionInfo> partitions) {
        var offline = new OfflinePartitions();
        for (var info : partitions) {
            if (isMissing(info.leader())) {
                offline.replicas.put(
                        new TopicPartition(info.topic(), info.partition()),
                        List.of(info.replicas()));
            }
        }
        return offline;
    }

    public static OfflinePartitions ofTopics(Collection<TopicDescription> topics) {
        var offline = new OfflinePartitions();
        topics.forEach(offline::add);
        return offline;
    }

    /// Describes partitions that were found without a leader, even if they have one by now.
    public static OfflinePartitions ofKnown(Admin admin, Collection<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        var offline = new OfflinePartitions();
        offline.check(admin, partitions);
        partitions.forEach(partition -> offline.replicas.putIfAbsent(partition, List.of()));
        return offline;
    }

    /// Returns those of all topics that the user may describe.
    public static OfflinePartitions ofCluster(Admin admin)
            throws ExecutionException, InterruptedException {
        return ofNames(admin, admin.listTopics().names().get());
    }

    /// Ignores the topics that do not exist or that the user may not describe.
    private static OfflinePartitions ofNames(Admin admin, Collection<String> topics)
            throws ExecutionException, InterruptedException {
        var found = new OfflinePartitions();
        for (var topic : admin.describeTopics(topics).topicNameValues().values()) {
            Lookups.find(
                            topic,
                            UnknownTopicOrPartitionException.class,
                            TopicAuthorizationException.class)
                    .ifPresent(found::add);
        }
        return found;
    }

    private void add(TopicDescription topic) {
        for (var info : topic.partitions()) {
            if (isMissing(info.leader())) {
                replicas.put(new TopicPartition(topic.name(), info.partition()), info.replicas());
            }
        }
    }

    private static boolean isMissing(@Nullable Node node) {
        return node == null || node.isEmpty();
    }

    /// Adds those of the partitions that have no leader now. Ignores the topics that do not exist
    /// or that the user may not describe.
    public void check(Admin admin, Collection<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        var topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
        var found = ofNames(admin, topics);
        found.replicas.keySet().retainAll(Set.copyOf(partitions));
        replicas.putAll(found.replicas);
    }

    /// Sends a request to the leaders, and returns the results of the partitions that have one and
    /// still exist. A leader that has just failed is still in the metadata, so the leaders are
    /// checked again while a result is outstanding.
    ///
    /// @param send sends the request for the given partitions, and returns each one's result
    public <T> Map<TopicPartition, T> query(
            Admin admin,
            Collection<TopicPartition> partitions,
            Function<Set<TopicPartition>, Function<TopicPartition, KafkaFuture<T>>> send)
            throws ExecutionException, InterruptedException {
        check(admin, partitions);
        var online = without(partitions);
        var futures = send.apply(online);
        var results = new HashMap<TopicPartition, T>();
        for (var partition : online) {
            var future = futures.apply(partition);
            while (!contains(partition) && !completesSoon(future)) {
                check(admin, online);
            }
            if (!contains(partition)) {
                Lookups.find(future, UnknownTopicOrPartitionException.class)
                        .ifPresent(result -> results.put(partition, result));
            }
        }
        return results;
    }

    /// Waits for the future for half a second.
    public static boolean completesSoon(KafkaFuture<?> future) throws InterruptedException {
        try {
            future.get(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The caller reads the failure from the future.
        }
        return future.isDone();
    }

    /// Returns the given partitions that are not among these, ordered by name.
    public Set<TopicPartition> without(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .filter(partition -> !contains(partition))
                .collect(Collectors.toCollection(() -> new TreeSet<>(ClusterRequests.BY_NAME)));
    }

    public Set<TopicPartition> partitions() {
        return Set.copyOf(replicas.keySet());
    }

    public boolean contains(TopicPartition partition) {
        return replicas.containsKey(partition);
    }

    public boolean isEmpty() {
        return replicas.isEmpty();
    }

    /// @throws CliException if there is a partition without a leader
    public void requireNone() {
        if (!isEmpty()) {
            throw CliException.failure(message());
        }
    }

    /// Lets [#message] tell the nodes that were removed from those that can be started.
    public void findRemovedNodes(Admin admin) throws ExecutionException, InterruptedException {
        var absent = absentNodes();
        removedNodes = absent.isEmpty() ? absent : OfflineNodes.unregistered(admin, absent);
    }

    /// The metadata has no address for a node that is offline or was removed.
    private List<Integer> absentNodes() {
        return replicas.values().stream()
                .flatMap(List::stream)
                .filter(Node::isEmpty)
                .map(Node::id)
                .distinct()
                .sorted()
                .toList();
    }

    /// Names the partitions, the cause and the next step.
    public String message() {
        var names = NameLists.abbreviate(replicas.keySet().stream().map(Object::toString).toList());
        var subject =
                (replicas.size() == 1 ? "Partition %s has" : "Partitions %s have").formatted(names);
        var causes = new ArrayList<String>();
        var offline = absentNodes().stream().filter(id -> !removedNodes.contains(id)).toList();
        if (!offline.isEmpty()) {
            causes.add(OfflineNodes.message(offline));
        }
        for (int id : removedNodes) {
            causes.add("Node %s was removed, or has not joined yet.".formatted(id));
        }
        if (!removedNodes.isEmpty()) {
            causes.add(OfflineNodes.stepsAfterRemoval(removedNodes.getFirst()));
        }
        return subject
                + " no leader"
                + (causes.isEmpty()
                        ? ": run 'moldau cluster health' for the cause."
                        : ". " + String.join(" ", causes));
    }
}
