package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.text.Table;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "nodes",
        description = {
            "List nodes, add voters, and drain, replace or remove nodes.",
            "A new node joins with: moldau start --join HOST:PORT,..."
        },
        subcommands = {
            NodesCommand.ListNodes.class,
            NodesCommand.Add.class,
            NodesCommand.Remove.class,
            NodesCommand.Drain.class,
            NodesCommand.Replace.class
        })
public final class NodesCommand extends CommandGroup {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int LISTED_PARTITIONS_MAX = 5;

    @Command(
            name = "list",
            description = "List all nodes with their liveness, quorum role and replica counts.")
    static final class ListNodes extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            var table =
                    new Table(
                            "node",
                            "host",
                            "port",
                            "rack",
                            "alive",
                            "quorumRole",
                            "lag",
                            "leaders",
                            "replicas",
                            "disks",
                            "broker");
            table.withLegacyField("leads", "leaders")
                    .withLegacyField(
                            "role",
                            "quorumRole",
                            role -> role.equals("observer") ? "listener" : role);
            var alive =
                    cluster.nodes().stream()
                            .filter(node -> !node.isFenced())
                            .map(Node::id)
                            .toList();
            var disks = DiskStates.describe(admin, alive);
            for (var node : cluster.allNodes()) {
                var member = cluster.voter(node.id()).or(() -> cluster.observer(node.id()));
                table.row(
                        node.id(),
                        node.host(),
                        node.port(),
                        node.rack(),
                        !node.isFenced(),
                        cluster.role(node.id()),
                        member.map(state -> lag(cluster.quorum(), state)).orElse(null),
                        cluster.leaderCount(node.id()),
                        cluster.replicaCount(node.id()),
                        disks.get(node.id()),
                        cluster.isBroker(node.id()));
            }
            print(table, "The cluster has no nodes.");
        }

        private static Long lag(QuorumInfo quorum, QuorumInfo.ReplicaState member) {
            return Math.max(0, quorum.highWatermark() - member.logEndOffset());
        }
    }

    @Command(
            name = "add",
            description = {
                "Make a node that has joined the cluster a voter of the metadata quorum.",
                "The cluster adds voters automatically up to three, or five if it has at least five"
                        + " nodes."
            })
    static final class Add extends AdminCommand {
        @Parameters(paramLabel = "NODE", description = "node id")
        private int nodeId;

        @Override
        protected void run(Admin admin) throws Exception {
            makeVoter(admin, ClusterState.describe(admin), nodeId);
            printStatus("Node %s is now a voter.".formatted(nodeId));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a stopped node that holds no replicas from the cluster.",
                "Use moldau nodes drain to move its replicas first."
            })
    static final class Remove extends AdminCommand {
        @Parameters(paramLabel = "NODE", description = "node id")
        private int nodeId;

        @Option(
                names = "--force",
                description = "remove the node even if it is running or holds replicas")
        private boolean force;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            var node = cluster.node(nodeId);
            long replicas = cluster.replicaCount(nodeId);
            if (!force && replicas > 0) {
                throw CliException.failure(
                        "Node %s holds %s replicas: move them with moldau nodes drain %s first, or add --force."
                                .formatted(nodeId, replicas, nodeId));
            }
            if (!force && !node.isFenced()) {
                throw CliException.failure(
                        "Node %s is running and would register again: stop it first, or add --force."
                                .formatted(nodeId));
            }
            removeNode(admin, cluster, nodeId);
            printStatus("Node %s was removed.".formatted(nodeId));
        }
    }

    @Command(
            name = "drain",
            description =
                    "Reassign all replicas of a node to other nodes, so that it can be removed.")
    static final class Drain extends AdminCommand {
        @Parameters(paramLabel = "NODE", description = "node id")
        private int nodeId;

        @Option(
                names = "--no-wait",
                description = "start the reassignments without waiting for them")
        private boolean noWait;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            cluster.node(nodeId);
            var plan =
                    new DrainPlanner(cluster.topics(), cluster.liveBrokersExcept(nodeId))
                            .drain(nodeId);
            requireAllPlaced(plan, nodeId);
            reassign(admin, plan.replicas(), noWait);
            printStatus(
                    noWait
                            ? "Started moving %s replicas off node %s."
                                    .formatted(plan.replicas().size(), nodeId)
                            : "Node %s no longer holds replicas; %s were moved."
                                    .formatted(nodeId, plan.replicas().size()));
        }
    }

    @Command(
            name = "replace",
            description = {
                "Transfer the replicas and the voter role of a node to another node.",
                "The old node is then removed unless it is running."
            })
    static final class Replace extends AdminCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "id of the node to replace")
        private int oldId;

        @Parameters(index = "1", paramLabel = "NEW", description = "id of the new node")
        private int newId;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            var old = cluster.node(oldId);
            var replacement = cluster.node(newId);
            if (replacement.isFenced()) {
                throw CliException.failure(
                        "Node %s is not running: start it first.".formatted(newId));
            }
            if (cluster.voter(oldId).isPresent() && cluster.voter(newId).isEmpty()) {
                makeVoter(admin, cluster, newId);
            }
            var plan = new DrainPlanner(cluster.topics(), List.of(replacement)).drain(oldId);
            requireAllPlaced(plan, oldId);
            reassign(admin, plan.replicas(), false);
            if (old.isFenced()) {
                removeNode(admin, cluster, oldId);
            }
            printStatus(
                    "Node %s has taken over %s replicas from node %s%s."
                            .formatted(
                                    newId,
                                    plan.replicas().size(),
                                    oldId,
                                    old.isFenced()
                                            ? ", which was removed"
                                            : "; stop the old node and remove it"));
        }
    }

    private static void makeVoter(Admin admin, ClusterState cluster, int nodeId) throws Exception {
        var observer = cluster.observer(nodeId);
        if (observer.isEmpty()) {
            throw CliException.failure(
                    cluster.voter(nodeId).isPresent()
                            ? "Node %s is already a voter.".formatted(nodeId)
                            : "Node %s has not joined: start it with --join first."
                                    .formatted(nodeId));
        }
        var node = cluster.node(nodeId);
        // AddRaftVoter requires an endpoint, but the cluster uses the address it already has.
        var endpoint = new RaftVoterEndpoint("CLUSTER", node.host(), node.port());
        admin.addRaftVoter(nodeId, observer.get().replicaDirectoryId(), Set.of(endpoint))
                .all()
                .get();
    }

    private static void removeNode(Admin admin, ClusterState cluster, int nodeId) throws Exception {
        var voter = cluster.voter(nodeId);
        if (voter.isPresent()) {
            admin.removeRaftVoter(nodeId, voter.get().replicaDirectoryId()).all().get();
        }
        admin.unregisterBroker(nodeId).all().get();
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

    private static void reassign(
            Admin admin, Map<TopicPartition, List<Integer>> replicas, boolean noWait)
            throws Exception {
        if (replicas.isEmpty()) {
            return;
        }
        admin.alterPartitionReassignments(
                        replicas.entrySet().stream()
                                .collect(
                                        Collectors.toMap(
                                                Map.Entry::getKey,
                                                move ->
                                                        Optional.of(
                                                                new NewPartitionReassignment(
                                                                        move.getValue())))))
                .all()
                .get();
        while (!noWait && isReassigning(admin, replicas.keySet())) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static boolean isReassigning(Admin admin, Set<TopicPartition> moved) throws Exception {
        var inProgress =
                new HashSet<>(
                        admin.listPartitionReassignments(moved).reassignments().get().keySet());
        return !inProgress.isEmpty();
    }
}
