package io.moldau.broker.app;

import io.moldau.broker.api.MetadataPropagation;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.config.definition.TransactionSettings;
import io.moldau.broker.limits.ClusterMemory;
import io.moldau.broker.net.NetConfig;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.ClusterAccess;
import io.moldau.broker.partition.FormerLeaderships;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.ReplicationService;
import io.moldau.broker.partition.RestartFiles;
import io.moldau.broker.partition.StandalonePeers;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.PlainTransport;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.decision.LeadershipCounts;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.controller.HealthSettings;
import io.moldau.quorum.session.NodeRegistration;
import io.moldau.quorum.session.NodeSession;
import io.moldau.quorum.session.QuorumController;
import io.moldau.quorum.session.SessionService;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The services that involve other nodes: the session with the controller, partition replication,
/// and the controller itself, which is active while this node leads the quorum.
final class ClusterServices implements Subsystem, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterServices.class);

    /// The maximum time that a controlled shutdown waits for leadership to move.
    private static final long CONTROLLED_SHUTDOWN_MS_MAX = 20_000;

    /// Longer than a quorum election takes.
    private static final long LEADERLESS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /// How long the node keeps serving after leadership has moved. A client that receives the new
    /// leader in a response switches at once; one whose connection closes backs off and then
    /// refreshes its metadata.
    private static final long DRAIN_MS = 300;

    private static final long POLL_INTERVAL_MS = 5;

    private static final MetadataPropagation SINGLE_NODE = MetadataPropagation.singleNode();

    private final Set<Runnable> leaderListeners = ConcurrentHashMap.newKeySet();
    private final BrokerConfig config;
    private final MetadataQuorum quorum;
    private final ReplicaManager replicaManager;
    private final CompletableFuture<String> failure;
    private final QuorumController controller;
    private final Supplier<PeerChannels> channels;
    private volatile Optional<PeerLink> link = Optional.empty();
    private volatile NodeSession session;
    private boolean registered;
    private volatile FormerLeaderships formerLeaderships = FormerLeaderships.NONE;
    private ReplicationService replication;

    /// @param settings the dynamic settings, which the controller reads when it becomes active
    /// @param failure completed when the cluster rejects this incarnation of the node
    /// @param openLink empty for a standalone node. The controller can become active before
    ///   [#connect]
    ClusterServices(
            BrokerConfig config,
            Optional<PeerLink> openLink,
            ConfigService settings,
            MetadataQuorum quorum,
            ReplicaManager replicaManager,
            CompletableFuture<String> failure) {
        this.config = config;
        this.quorum = quorum;
        this.replicaManager = replicaManager;
        this.failure = failure;
        this.channels = () -> openLink.or(() -> link).orElseThrow().channels();
        this.controller =
                QuorumController.open(
                        quorum,
                        config.nodeId(),
                        channels,
                        () -> controllerSettings(settings.current()));
    }

    static ControllerSettings controllerSettings(BrokerConfig config) {
        var defaults = ControllerSettings.DEFAULTS;
        return new ControllerSettings(
                config.getLong(ClusterSettings.BROKER_SESSION_TIMEOUT_MS),
                defaults.reconnectGraceMs(),
                config.getLong(ClusterSettings.QUORUM_VOTER_REPLACE_AFTER_MS),
                config.getBoolean(ClusterSettings.AUTO_LEADER_REBALANCE_ENABLE),
                config.getLong(ClusterSettings.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS) * 1_000,
                config.getShort(GroupSettings.OFFSETS_TOPIC_REPLICATION_FACTOR),
                config.getShort(TransactionSettings.STATE_LOG_REPLICATION_FACTOR),
                config.getLong(ClusterSettings.UPGRADE_FINALIZE_AFTER_MS),
                config.getLong(ClusterSettings.UNCLEAN_RECOVERY_TIMEOUT_MS),
                new HealthSettings(
                        config.getLong(ClusterSettings.BROKER_STALL_TIMEOUT_MS),
                        config.getLong(ClusterSettings.BROKER_SLOW_THRESHOLD_MS),
                        config.getLong(ClusterSettings.BROKER_RECOVERY_TIME_MS),
                        config.getLong(ClusterSettings.BROKER_SLOW_SYNC_THRESHOLD_MS)));
    }

    /// Enables replication with other nodes, and serves their sessions while this node is the
    /// controller.
    @Override
    public void connect(PeerLink peers) {
        link = Optional.of(peers);
        var clusterId = (Supplier<String>) () -> quorum.image().clusterId();
        peers.server().serveOnEventLoop(new SessionService(controller, clusterId).bindService());
        maybeStartReplication();
    }

    /// Replication must not start before the registration. Until then the local metadata may show
    /// the previous incarnation as a leader, and followers would truncate records that this node
    /// has lost.
    private synchronized void onRegistered() {
        registered = true;
        if (link.isEmpty()) {
            StandalonePeers.start(replicaManager, quorum, session::nodeEpoch, formerLeaderships);
        }
        maybeStartReplication();
    }

    private synchronized void maybeStartReplication() {
        if (!registered || link.isEmpty() || replication != null) {
            return;
        }
        replication =
                ReplicationService.start(
                        replicaManager,
                        quorum,
                        new PeerClusterAccess(link.get()),
                        ReplicationSettings.DEFAULT.withLagTimeMaxMs(
                                config.getLong(ClusterSettings.REPLICA_LAG_TIME_MAX_MS)));
    }

    private final class PeerClusterAccess implements ClusterAccess {
        /// Clients leave a third of the direct memory. A follower's buffers need as much again.
        private static final int DIRECT_MEMORY_DIVISOR = 8;

        private final ReplicationTransport transport;

        PeerClusterAccess(PeerLink peers) {
            this.transport =
                    new PlainTransport(peers.server(), peers.channels(), replicaManager.shards());
        }

        @Override
        public long bufferBytes() {
            return NetConfig.directBytesMax() / DIRECT_MEMORY_DIVISOR;
        }

        @Override
        public ReplicationTransport transport() {
            return transport;
        }

        @Override
        public long nodeEpoch() {
            return session.nodeEpoch();
        }

        @Override
        public FormerLeaderships formerLeaderships() {
            return formerLeaderships;
        }
    }

    /// Registers the node's endpoints with the cluster, and returns when the registration is
    /// complete.
    ///
    /// @throws StartupException if the cluster rejects the node
    void register(
            NodeRegistration registration,
            RestartFiles files,
            SocketServer server,
            ClusterMemory memory) {
        try {
            formerLeaderships =
                    FormerLeaderships.open(
                            files,
                            config.nodeId(),
                            quorum.takeFormerImage(),
                            !registration.clean(),
                            registration.isLogMissing());
        } catch (UncheckedIOException e) {
            throw StartupException.unreadableMetadata(files.directory(), e.getCause());
        }
        var rejected = new CompletableFuture<Void>();
        session =
                NodeSession.open(
                        quorum,
                        channels,
                        controller,
                        registration,
                        new LocalBroker(
                                quorum::image,
                                replicaManager,
                                server,
                                memory,
                                config.metadataDir()),
                        config.getLong(ClusterSettings.BROKER_SESSION_TIMEOUT_MS),
                        reason -> {
                            rejected.completeExceptionally(
                                    new StartupException(
                                            ExitReason.FAILURE,
                                            "the cluster rejected this node: " + reason));
                            failure.complete(reason);
                        });
        quorum.onPublished((before, after) -> {
            boolean topicsDiffer = !after.topicChangesSince(before).isEmpty();
            if (topicsDiffer) {
                session.reportVisible();
            }
            if (topicsDiffer || !after.hasSameNodesAs(before)) {
                leaderListeners.forEach(Runnable::run);
            }
        });
        try {
            var fatalError =
                    failure.thenAccept(reason -> {
                        throw new StartupException(ExitReason.FAILURE, reason);
                    });
            CompletableFuture.anyOf(session.registered(), rejected, fatalError).join();
            onRegistered();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof StartupException rejection ? rejection : failed;
        }
    }

    /// Returns a view of how far the metadata has propagated to the other nodes.
    MetadataPropagation metadataPropagation() {
        return new MetadataPropagation() {
            @Override
            public CompletableFuture<Boolean> await(long index, long waitMsMax) {
                return hasLivePeers(quorum.image())
                        ? session.awaitVisible(index, waitMsMax)
                        : SINGLE_NODE.await(index, waitMsMax);
            }

            @Override
            public Runnable onLeadersMayHaveChanged(Runnable task) {
                leaderListeners.add(task);
                return () -> leaderListeners.remove(task);
            }

            @Override
            public boolean isRecentlyDisconnected(NodeImage node) {
                var address = node.clusterAddress();
                return link.isPresent()
                        && address != null
                        && node.id() != config.nodeId()
                        && channels.get().isRecentlyDisconnected(address);
            }
        };
    }

    private boolean hasLivePeers(ClusterImage image) {
        return image.nodes().values().stream().anyMatch(this::isLivePeer);
    }

    private boolean isLivePeer(NodeImage node) {
        return node.id() != config.nodeId() && !node.fenced();
    }

    /// Performs a controlled shutdown if other nodes are alive: transfers partition leadership
    /// first, and then quorum leadership. Clients are served meanwhile.
    void controlledShutdown(boolean hasClients) {
        var currentSession = session;
        if (currentSession != null
                && config.getBoolean(ClusterSettings.CONTROLLED_SHUTDOWN_ENABLE)
                && hasLivePeers(quorum.image())) {
            boolean leadsPartitions =
                    LeadershipCounts.pendingTransfers(config.nodeId(), quorum.image()) > 0;
            awaitLeadershipTransfer(
                    currentSession.shutDown(CONTROLLED_SHUTDOWN_MS_MAX),
                    leadsPartitions && hasClients ? DRAIN_MS : 0);
            quorum.transferLeadership().join();
        }
    }

    /// Waits for the leadership transfer. Stops waiting if the quorum stays without a leader, as
    /// when all nodes stop at once.
    private void awaitLeadershipTransfer(CompletableFuture<Void> transferred, long drainMs) {
        long leaderSeenNanos = System.nanoTime();
        try {
            while (!transferred.isDone()) {
                if (quorum.leaderId().isPresent()) {
                    leaderSeenNanos = System.nanoTime();
                } else if (System.nanoTime() - leaderSeenNanos > LEADERLESS_NANOS_MAX) {
                    LOGGER.atInfo().log(
                            "skipping controlled shutdown: the metadata quorum has no leader");
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            }
            TimeUnit.MILLISECONDS.sleep(drainMs);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        if (replication != null) {
            replication.close();
        }
        if (session != null) {
            session.close();
        }
        controller.close();
    }
}
