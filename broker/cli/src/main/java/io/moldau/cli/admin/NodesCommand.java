package io.moldau.cli.admin;

import static io.moldau.metadata.BalancerImage.Drain.ANY_NODE;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.ForcedRemoval;
import io.moldau.broker.text.NameLists;
import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflineNodes;
import io.moldau.cli.common.Poller;
import io.moldau.cli.endpoint.AwaitSafeToStopCommand;
import io.moldau.cli.text.Table;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.BalancerImage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.VoterNotFoundException;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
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
            NodesCommand.Replace.class,
            CheckRemovalCommand.class,
            CheckRestartCommand.class,
            AwaitSafeToStopCommand.class
        })
public final class NodesCommand extends CommandGroup {
    private static final int REMOVAL_ATTEMPTS_MAX = 20;
    private static final Duration REMOVAL_BACKOFF = Duration.ofMillis(250);

    /// Longer than a quorum election and the default session timeout together.
    private static final Duration FENCING_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration FENCING_POLL_INTERVAL = Duration.ofMillis(250);

    @Command(
            name = "list",
            description = "List all nodes with their liveness, quorum role and replica counts.")
    static final class ListNodes extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            var alive =
                    cluster.nodes().stream()
                            .filter(node -> !node.isFenced())
                            .map(Node::id)
                            .toList();
            var disks = DiskStates.describe(admin, alive);
            var table =
                    Table.of(cluster.allNodes())
                            .column("node", Node::id)
                            .column("host", Node::host)
                            .column("port", Node::port)
                            .column("rack", Node::rack)
                            .column("alive", node -> !node.isFenced())
                            .column("quorumRole", node -> cluster.role(node.id()))
                            .column("lag", node -> lag(cluster, node.id()))
                            .column("leaders", node -> cluster.leaderCount(node.id()))
                            .column("replicas", node -> cluster.replicaCount(node.id()))
                            .column("disks", node -> disks.get(node.id()))
                            .column("broker", node -> cluster.isBroker(node.id()))
                            .build();
            print(table, "The cluster has no nodes.");
        }

        private static @Nullable Long lag(ClusterState cluster, int nodeId) {
            long end = cluster.quorum().highWatermark();
            return cluster.voter(nodeId)
                    .or(() -> cluster.observer(nodeId))
                    .map(member -> Math.max(0, end - member.logEndOffset()))
                    .orElse(null);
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

    /// A command that moves all replicas off a node.
    abstract static class DrainingCommand extends AdminCommand {
        @Option(
                names = "--accept-data-loss",
                description =
                        "restart a partition without its records if the node is offline and has its only replica")
        boolean acceptDataLoss;

        final void drain(
                Admin admin, ClusterState cluster, BalancerImage.Drain drain, boolean waits)
                throws Exception {
            try (var balancer = new BalancerClient(client())) {
                new NodeDrainer(admin, balancer, session(), cluster).drain(drain, waits);
            }
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a stopped node that holds no replicas from the cluster.",
                "Use moldau nodes drain to move its replicas first."
            })
    static final class Remove extends DrainingCommand {
        @Parameters(paramLabel = "NODE", description = "node id")
        private int nodeId;

        @Option(
                names = "--force",
                description =
                        "remove the node even if it is running, if the remaining voters have no majority online, or if it holds replicas; they are moved first, or dropped if all other nodes have one")
        private boolean force;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            if (cluster.isUnregisteredMember(nodeId)) {
                removeUnregistered(admin, cluster);
                return;
            }
            cluster.node(nodeId);
            long replicas = cluster.replicaCount(nodeId);
            if (!force && replicas > 0) {
                throw CliException.failure(
                        "Node %s holds %s replicas: move them with moldau nodes drain %s first, or add --force."
                                .formatted(nodeId, replicas, nodeId));
            }
            if (!force && !isStopped(admin, nodeId, System.nanoTime())) {
                throw CliException.failure(whyNotStopped(ClusterState.describeNodes(admin)));
            }
            if (cluster.voter(nodeId).isPresent() && cluster.quorum().voters().size() == 1) {
                throw CliException.failure(
                        "Node %s is the only voter: make another node a voter with moldau nodes add first."
                                .formatted(nodeId));
            }
            if (!force && holdsUnlistedReplicas()) {
                throw CliException.failure(
                        "Node %s holds replicas of topics that are in the trash or that this user may not describe: run moldau nodes drain %s, which names them, or add --force."
                                .formatted(nodeId, nodeId));
            }
            boolean isDrained = replicas > 0 && drainForRemoval(admin, cluster);
            // Before the removal, because this client may be connected to no other node.
            var offline =
                    (isDrained ? ClusterState.describe(admin) : cluster)
                            .partitionsOnlyInSyncOn(nodeId);
            try {
                demote(admin, cluster, nodeId);
            } catch (ExecutionException failure) {
                if (!force || !(failure.getCause() instanceof InvalidRequestException)) {
                    throw failure;
                }
                printNotice(
                        "The remaining voters have no majority online; continuing because of --force.");
                forceDemotion(cluster.voter(nodeId).orElseThrow());
            }
            unregister(admin, nodeId);
            printStatus("Node %s was removed.".formatted(nodeId));
            if (!offline.isEmpty()) {
                printNotice(
                        "These partitions stay offline: %s. %s"
                                .formatted(
                                        NameLists.abbreviate(offline),
                                        OfflineNodes.stepsAfterRemoval(nodeId)));
            }
            var reduced = cluster.topicsOnAllBrokers();
            if (isDrained && !reduced.isEmpty()) {
                printNotice(
                        "The replication factor of %s is now lower; after adding a node, raise it with moldau topics alter --replication-factor."
                                .formatted(String.join(", ", reduced)));
            }
        }

        private void removeUnregistered(Admin admin, ClusterState cluster) throws Exception {
            if (!force && !cluster.hasLostContact(nodeId)) {
                throw CliException.failure(whyNotStopped(cluster));
            }
            unregister(admin, nodeId);
            printStatus("Node %s was removed.".formatted(nodeId));
        }

        private String whyNotStopped(ClusterState cluster) {
            if (cluster.quorum().leaderId() < 0) {
                return "The metadata quorum has no leader, so no node can be removed: start its voters first.";
            }
            var voters = cluster.quorum().voters();
            long othersOnline =
                    cluster.allNodes().stream()
                            .filter(node -> node.id() != nodeId && !node.isFenced())
                            .filter(node -> cluster.voter(node.id()).isPresent())
                            .count();
            return (othersOnline > voters.size() / 2 || voters.size() == 1
                            ? "Node %s is running: stop it first, or add --force."
                            : "Node %s is running, and the quorum would lose its majority if it stopped: start the voters that are down, or add --force to remove it while it runs.")
                    .formatted(nodeId);
        }

        private void forceDemotion(ReplicaState voter) {
            var request =
                    new RemoveRaftVoterRequestData()
                            .setClusterId(null)
                            .setVoterId(voter.replicaId())
                            .setVoterDirectoryId(voter.replicaDirectoryId());
            try (var client = new ClusterClient(client().properties(Map.of()))) {
                var response =
                        client.send(
                                client.anyBroker(),
                                ForcedRemoval.addTo(request),
                                Short.MAX_VALUE,
                                RemoveRaftVoterResponseData.class);
                if (response.errorCode() != Errors.NONE.code()) {
                    throw CliException.failure(unfinished(response.errorMessage()));
                }
            } catch (IOException noResponse) {
                throw CliException.failure(unfinished(noResponse.getMessage()));
            }
        }

        private String unfinished(String reason) {
            return "Node %s may have lost its vote, but is not removed (%s). The metadata cannot change until a majority of the other voters is online: start them, and repeat this command."
                    .formatted(nodeId, reason);
        }

        private boolean holdsUnlistedReplicas() throws InterruptedException {
            try (var balancer = new BalancerClient(client())) {
                return balancer.findStatus().stream()
                        .flatMap(status -> status.nodes().stream())
                        .anyMatch(node -> node.nodeId() == nodeId && node.current().replicas() > 0);
            }
        }

        private boolean drainForRemoval(Admin admin, ClusterState cluster) throws Exception {
            try (var balancer = new BalancerClient(client())) {
                return new NodeDrainer(admin, balancer, session(), cluster)
                        .drainForRemoval(nodeId, acceptDataLoss);
            }
        }
    }

    @Command(
            name = "drain",
            description = {
                "Move all replicas of a node to other nodes, so that it can be removed.",
                "The node receives no new replicas until it is removed or the drain is undone."
            })
    static final class Drain extends DrainingCommand {
        @Parameters(paramLabel = "NODE", description = "node id")
        private int nodeId;

        @Option(
                names = "--no-wait",
                description = "start the reassignments without waiting for them")
        private boolean noWait;

        @Option(
                names = "--undo",
                description = "stop the drain, and let the node receive replicas again")
        private boolean undo;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            cluster.node(nodeId);
            if (undo) {
                try (var balancer = new BalancerClient(client())) {
                    balancer.submit(new BalancerCommand.CancelDrain(nodeId));
                }
                printStatus("Node %s is no longer being drained.".formatted(nodeId));
                return;
            }
            long replicas = cluster.replicaCount(nodeId);
            var request = new BalancerImage.Drain(nodeId, ANY_NODE, false, acceptDataLoss);
            drain(admin, cluster, request, !noWait);
            printStatus(
                    noWait
                            ? "Started moving %s replicas off node %s.".formatted(replicas, nodeId)
                            : "Node %s no longer holds replicas; %s were moved."
                                    .formatted(nodeId, replicas));
        }
    }

    @Command(
            name = "replace",
            description = {
                "Transfer the replicas and the voter role of a node to another node.",
                "The old node is then removed unless it is running."
            })
    static final class Replace extends DrainingCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "id of the node to replace")
        private int oldId;

        @Parameters(index = "1", paramLabel = "NEW", description = "id of the new node")
        private int newId;

        @Override
        protected void run(Admin admin) throws Exception {
            var cluster = ClusterState.describe(admin);
            if (oldId == newId) {
                throw CliException.usage("OLD and NEW must be different nodes.");
            }
            long startNanos = System.nanoTime();
            cluster.node(oldId);
            var replacement = cluster.node(newId);
            if (replacement.isFenced()) {
                throw CliException.failure(
                        "Node %s is not running: start it first.".formatted(newId));
            }
            if (cluster.voter(oldId).isPresent() && cluster.voter(newId).isEmpty()) {
                makeVoter(admin, cluster, newId);
            }
            long replicas = cluster.replicaCount(oldId);
            if (cluster.isBroker(oldId)) {
                var request = new BalancerImage.Drain(oldId, newId, false, acceptDataLoss);
                drain(admin, cluster, request, true);
            }
            boolean isStopped = isStopped(admin, oldId, startNanos);
            // Also if it is running, so that the quorum keeps its majority when it stops.
            demote(admin, cluster, oldId);
            if (isStopped) {
                unregister(admin, oldId);
            }
            var ending = isStopped ? ", which was removed" : "; stop the old node and remove it";
            printStatus(
                    "Node %s has taken over %s replicas from node %s%s."
                            .formatted(newId, replicas, oldId, ending));
        }
    }

    /// Returns true once the cluster has fenced the node. A node that stopped just before
    /// `sinceNanos` counts as alive until the controller, which may first have to be elected, has
    /// noticed that.
    private static boolean isStopped(Admin admin, int nodeId, long sinceNanos) throws Exception {
        var timeout = FENCING_TIMEOUT.minusNanos(System.nanoTime() - sinceNanos);
        for (var poller = new Poller(FENCING_POLL_INTERVAL, timeout); ; poller.awaitNext()) {
            boolean isFenced = ClusterState.describeNodes(admin).node(nodeId).isFenced();
            if (isFenced || poller.isLastAttempt()) {
                return isFenced;
            }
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

    private static void demote(Admin admin, ClusterState cluster, int nodeId) throws Exception {
        var voter = cluster.voter(nodeId);
        if (voter.isPresent()) {
            // The controller may have demoted it meanwhile, or the client has retried the request.
            var demotion = admin.removeRaftVoter(nodeId, voter.get().replicaDirectoryId()).all();
            var _ = Lookups.find(demotion.thenApply(_ -> true), VoterNotFoundException.class);
        }
    }

    private static void unregister(Admin admin, int nodeId) throws Exception {
        // If the node was the controller, requests fail until it has handed over.
        for (int attempt = 1; ; attempt++) {
            try {
                admin.unregisterBroker(nodeId).all().get();
                return;
            } catch (ExecutionException failure) {
                // The node was registered, so the client has repeated a request whose response was
                // lost, as when the node stops while it serves its own removal.
                if (failure.getCause() instanceof BrokerIdNotRegisteredException) {
                    return;
                }
                if (!(failure.getCause() instanceof RetriableException)
                        || attempt == REMOVAL_ATTEMPTS_MAX) {
                    throw failure;
                }
                Thread.sleep(REMOVAL_BACKOFF);
            }
        }
    }
}
