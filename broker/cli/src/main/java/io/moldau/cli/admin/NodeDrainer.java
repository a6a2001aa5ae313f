package io.moldau.cli.admin;

import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.balance.MoveWaiter;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.OfflineNodes;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.balancer.BalancerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/// Moves all replicas off a node. The balancer does that if the cluster has one. In a Kafka
/// cluster, the reassignments are planned here instead.
record NodeDrainer(Admin admin, BalancerClient balancer, CliSession session, ClusterState cluster) {
    private static final int LISTED_PARTITIONS_MAX = 5;

    void drain(Drain drain, boolean waits) throws Exception {
        var waiter = new MoveWaiter(balancer, session);
        var status = balancer.findStatus();
        if (status.isEmpty()) {
            reassign(drain, waits, waiter);
            return;
        }
        balancer.submit(new StartDrain(drain));
        if (waits) {
            waiter.awaitDrained(drain.nodeId());
        } else if (status.get().state() == BalancerStatus.State.PAUSED) {
            session.err().println("The balancer is paused. " + status.get().detail());
        }
    }

    /// Moves the replicas that can be moved, before a forced removal. The others do not prevent the
    /// removal, because the feature level cannot be raised while a lost node is registered.
    ///
    /// @return false if the cluster has no balancer, in which case nothing is moved
    boolean drainForRemoval(int nodeId, boolean acceptDataLoss) throws Exception {
        if (balancer.findStatus().isEmpty()) {
            if (acceptDataLoss) {
                throw CliException.failure(
                        "Node %s was not removed, because --accept-data-loss needs the balancer, which starts at the minimum feature level. Repeat the command without that option; it names the partitions that stay offline. %s"
                                .formatted(nodeId, OfflineNodes.stepsAfterRemoval(nodeId)));
            }
            return false;
        }
        balancer.submit(new StartDrain(new Drain(nodeId, Drain.ANY_NODE, true, acceptDataLoss)));
        new MoveWaiter(balancer, session)
                .awaitPossibleMoves(nodeId)
                .map(causes ->
                        "Node %s remains assigned to partitions that cannot be moved. %s"
                                .formatted(nodeId, causes))
                .ifPresent(session.err()::println);
        return true;
    }

    private void reassign(Drain drain, boolean waits, MoveWaiter waiter) throws Exception {
        if (drain.acceptDataLoss()) {
            throw BalancerClient.unavailable();
        }
        int nodeId = drain.nodeId();
        var targets =
                drain.replacement() == Drain.ANY_NODE
                        ? cluster.liveBrokersExcept(nodeId)
                        : List.of(cluster.node(drain.replacement()));
        var plan = new DrainPlanner(cluster.topics(), targets).drain(nodeId);
        requireAllPlaced(plan, nodeId);
        var replicas = plan.replicas();
        if (replicas.isEmpty()) {
            return;
        }
        var reassignments = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        replicas.forEach((name, target) ->
                reassignments.put(name, Optional.of(new NewPartitionReassignment(target))));
        admin.alterPartitionReassignments(reassignments).all().get();
        if (waits) {
            waiter.awaitReassignments(admin, replicas.keySet());
        }
    }

    private static void requireAllPlaced(DrainPlanner.Plan plan, int nodeId) {
        if (!plan.unplaced().isEmpty()) {
            throw CliException.failure(
                    "No other node can take %s replicas of node %s (%s%s): add a node, or lower their replication factor."
                            .formatted(
                                    plan.unplaced().size(),
                                    nodeId,
                                    plan.unplaced().stream()
                                            .limit(LISTED_PARTITIONS_MAX)
                                            .map(TopicPartition::toString)
                                            .collect(Collectors.joining(", ")),
                                    plan.unplaced().size() > LISTED_PARTITIONS_MAX ? ", ..." : ""));
        }
    }
}
