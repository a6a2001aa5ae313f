package io.moldau.cli.dev.control;

import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.TestCluster;
import io.moldau.cli.dev.cluster.TestCluster.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/// Finds and moves partition leaders. A coordinator is the leader of a partition of an internal
/// topic.
record Leaders(TestCluster cluster, Deadline deadline) {

    /// Returns the leader. If it has just been stopped, waits for its successor.
    int leader(TopicPartition partition) throws InterruptedException {
        var leader = new AtomicInteger();
        deadline.await(
                "a leader of " + partition,
                () -> {
                    leader.set(leaderId(describe(partition)));
                    return leader.get() < 0 || cluster.state(leader.get()) == NodeState.STOPPED
                            ? Optional.of("no running node leads it")
                            : Optional.empty();
                });
        return leader.get();
    }

    /// Makes `node` the preferred replica and elects it. If it has no replica, it replaces the
    /// last.
    void move(TopicPartition partition, int node) throws Exception {
        cluster.requireFaults();
        if (cluster.state(node) != NodeState.RUNNING) {
            throw CliException.failure(
                    "Node %s is not running: start or resume it first.".formatted(node));
        }
        var replicas = new ArrayList<>(ids(describe(partition).replicas()));
        replicas.remove(
                /* index */ replicas.contains(node) ? replicas.indexOf(node) : replicas.size() - 1);
        replicas.addFirst(node);
        var target = Map.of(partition, Optional.of(new NewPartitionReassignment(replicas)));
        deadline.get(cluster.admin().alterPartitionReassignments(target).all());
        deadline.await(
                "node %s to lead %s".formatted(node, partition), () -> elect(partition, replicas));
        cluster.awaitPropagation(deadline);
    }

    /// Returns why the first of the replicas does not lead yet.
    private Optional<String> elect(TopicPartition partition, List<Integer> replicas)
            throws Exception {
        int node = replicas.getFirst();
        var current = describe(partition);
        if (!ids(current.replicas()).equals(replicas) || !ids(current.isr()).contains(node)) {
            return Optional.of("its replica is not in sync");
        }
        if (leaderId(current) == node) {
            return Optional.empty();
        }
        deadline.get(
                cluster.admin()
                        .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                        .partitions());
        return Optional.of("it has not been elected");
    }

    TopicPartition groupPartition(String group) throws Exception {
        lookUpCoordinator(cluster.admin().listConsumerGroupOffsets(group).all());
        return coordinatorPartition(Topic.GROUP_METADATA_TOPIC_NAME, group);
    }

    TopicPartition transactionPartition(String transactionalId) throws Exception {
        lookUpCoordinator(cluster.admin().describeTransactions(List.of(transactionalId)).all());
        return coordinatorPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, transactionalId);
    }

    /// Waits for a request to a coordinator, because the first lookup creates the internal topic.
    private void lookUpCoordinator(Future<?> response) throws Exception {
        try {
            deadline.get(response);
        } catch (ExecutionException e) {
            var cause = CliErrors.unwrap(e);
            if (!(cause instanceof GroupIdNotFoundException
                    || cause instanceof TransactionalIdNotFoundException)) {
                throw e;
            }
        }
    }

    private TopicPartition coordinatorPartition(String topic, String key) throws Exception {
        return new TopicPartition(topic, Utils.abs(key.hashCode()) % partitions(topic).size());
    }

    /// Waits until every replica of every partition is in the ISR.
    void awaitInSync() throws InterruptedException {
        deadline.await("all replicas to be in sync", this::findLagging);
        cluster.awaitPropagation(deadline);
    }

    private Optional<String> findLagging() throws Exception {
        var options = new ListTopicsOptions().listInternal(true);
        var names = deadline.get(cluster.admin().listTopics(options).names());
        for (var topic :
                deadline.get(cluster.admin().describeTopics(names).allTopicNames()).values()) {
            for (var partition : topic.partitions()) {
                var lagging = new ArrayList<>(ids(partition.replicas()));
                lagging.removeIf(id ->
                        ids(partition.isr()).contains(id)
                                && cluster.state(id) == NodeState.RUNNING);
                if (!lagging.isEmpty() || leaderId(partition) < 0) {
                    return Optional.of(
                            "%s-%s is not in sync on the nodes %s"
                                    .formatted(topic.name(), partition.partition(), lagging));
                }
            }
        }
        return Optional.empty();
    }

    private TopicPartitionInfo describe(TopicPartition partition) throws Exception {
        var partitions = partitions(partition.topic());
        if (partition.partition() >= partitions.size()) {
            throw CliException.usage(
                    "There is no partition %s: the last one is %s."
                            .formatted(partition, partitions.size() - 1));
        }
        return partitions.get(partition.partition());
    }

    private List<TopicPartitionInfo> partitions(String topic) throws Exception {
        try {
            return deadline.get(Lookups.topic(cluster.admin(), topic)).partitions();
        } catch (ExecutionException e) {
            throw CliErrors.forTopic(topic, e);
        }
    }

    private static int leaderId(TopicPartitionInfo partition) {
        return partition.leader() == null ? -1 : partition.leader().id();
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }
}
