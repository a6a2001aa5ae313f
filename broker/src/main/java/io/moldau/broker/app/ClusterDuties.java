package io.moldau.broker.app;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.moldau.broker.api.Visibility;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.partition.ClusterAccess;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replication;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Leaderships;
import io.moldau.metadata.NodeImage;
import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.session.Controller;
import io.moldau.quorum.session.NodeSession;
import io.moldau.quorum.session.Registration;
import io.moldau.quorum.session.SessionService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The services that involve other nodes: the session with the controller, partition replication,
/// and the controller itself, which is active while this node leads the quorum.
final class ClusterDuties implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterDuties.class);

    /// The maximum time that a controlled shutdown waits for leadership to move.
    private static final long HAND_OVER_MS_MAX = 20_000;

    /// Longer than a quorum election takes.
    private static final long LEADERLESS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /// How long the node keeps serving after leadership has moved. A client that receives the new
    /// leader in a response switches at once; one whose connection closes backs off and then
    /// refreshes its metadata.
    private static final long DRAIN_MS = 300;

    private static final long LOOK_MS = 5;

    private static final Visibility ALONE = Visibility.ofOneNode();

    private final BrokerConfig config;
    private final MetadataQuorum quorum;
    private final Partitions partitions;
    private final CompletableFuture<String> failure;
    private final Controller controller;
    private final Supplier<PeerChannels> channels;
    private volatile Optional<ClusterPart.PeerLink> link = Optional.empty();
    private volatile NodeSession session;
    private boolean registered;
    private Replication replication;

    /// @param settings the dynamic settings, which the controller reads when it becomes active
    /// @param failure completed when the cluster rejects this incarnation of the node
    ClusterDuties(
            BrokerConfig config,
            ConfigService settings,
            MetadataQuorum quorum,
            Partitions partitions,
            CompletableFuture<String> failure) {
        this.config = config;
        this.quorum = quorum;
        this.partitions = partitions;
        this.failure = failure;
        this.channels = () -> link.orElseThrow().channels();
        this.controller =
                Controller.open(
                        quorum,
                        config.nodeId(),
                        channels,
                        () -> controllerSettings(settings.current()));
    }

    private static ControllerSettings controllerSettings(BrokerConfig config) {
        var defaults = ControllerSettings.DEFAULTS;
        return new ControllerSettings(
                config.getLong("broker.session.timeout.ms"),
                defaults.breakGraceMs(),
                config.getLong("quorum.voter.replace.after.ms"),
                config.getBoolean("auto.leader.rebalance.enable"),
                config.getLong("leader.imbalance.check.interval.seconds") * 1_000,
                config.getShort("offsets.topic.replication.factor"),
                defaults.transactionsReplicationFactor(),
                config.getLong("cluster.upgrade.finalize.after.ms"));
    }

    /// Enables replication with other nodes, and serves their sessions while this node is the
    /// controller.
    void begin(ClusterPart.PeerLink peers) {
        link = Optional.of(peers);
        var clusterId = (Supplier<String>) () -> quorum.image().clusterId();
        peers.server().serve(new SessionService(controller, clusterId).bindService());
        replicate();
    }

    /// Replication must not start before the registration. Until then the local metadata may show
    /// the previous incarnation as a leader, and followers would truncate records that this node
    /// has lost.
    private synchronized void onRegistered() {
        registered = true;
        replicate();
    }

    private synchronized void replicate() {
        if (!registered || link.isEmpty() || replication != null) {
            return;
        }
        replication =
                Replication.start(
                        partitions,
                        quorum,
                        new Access(link.get()),
                        ReplicationSettings.DEFAULT.withLagTimeMaxMs(
                                config.getLong("replica.lag.time.max.ms")));
    }

    private final class Access implements ClusterAccess {
        private final ClusterPart.PeerLink peers;

        Access(ClusterPart.PeerLink peers) {
            this.peers = peers;
        }

        @Override
        public void serve(ServerServiceDefinition service) {
            peers.server().serveQuick(service);
        }

        @Override
        public Channel channelTo(PeerAddress node) {
            return peers.channels().to(node);
        }

        @Override
        public long nodeEpoch() {
            return session.nodeEpoch();
        }
    }

    /// Registers the node's endpoints with the cluster, and returns when the registration is
    /// complete.
    ///
    /// @throws StartupException if the cluster rejects the node
    void register(Registration registration) {
        var refused = new CompletableFuture<Void>();
        session =
                NodeSession.open(
                        quorum,
                        channels,
                        controller,
                        registration,
                        () -> partitions.visibleIndex(quorum.image()),
                        config.getLong("broker.session.timeout.ms"),
                        why -> {
                            refused.completeExceptionally(
                                    new StartupException(
                                            ExitReason.FAILURE,
                                            "the cluster rejected this node: " + why));
                            failure.complete(why);
                        });
        quorum.onPublished((before, after) -> {
            if (!after.topicChangesSince(before).isEmpty()) {
                session.reportVisible();
            }
        });
        try {
            var ended =
                    failure.thenAccept(why -> {
                        throw new StartupException(ExitReason.FAILURE, why);
                    });
            CompletableFuture.anyOf(session.registered(), refused, ended).join();
            onRegistered();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof StartupException refusal ? refusal : failed;
        }
    }

    /// Returns a view of how far the metadata has propagated to the other nodes.
    Visibility visibility() {
        return new Visibility() {
            @Override
            public CompletableFuture<Boolean> await(long index, long waitMsMax) {
                return hasOthers(quorum.image())
                        ? session.awaitVisible(index, waitMsMax)
                        : ALONE.await(index, waitMsMax);
            }

            @Override
            public boolean hasLost(NodeImage node) {
                var at = node.clusterAddress();
                return link.isPresent()
                        && at != null
                        && node.id() != config.nodeId()
                        && channels.get().hasLost(new PeerAddress(at.host(), at.port()));
            }
        };
    }

    private boolean hasOthers(ClusterImage image) {
        return image.nodes().values().stream().anyMatch(this::isLivingOther);
    }

    private boolean isLivingOther(NodeImage node) {
        return node.id() != config.nodeId() && !node.fenced();
    }

    /// Performs a controlled shutdown if other nodes are alive: transfers partition leadership
    /// first, and then quorum leadership. Clients are served meanwhile.
    void handOver(boolean hasClients) {
        var open = session;
        if (open != null
                && config.getBoolean("controlled.shutdown.enable")
                && hasOthers(quorum.image())) {
            boolean leads = Leaderships.waiting(config.nodeId(), quorum.image()) > 0;
            awaitHandOver(open.shutDown(HAND_OVER_MS_MAX), leads && hasClients ? DRAIN_MS : 0);
            quorum.handOver().join();
        }
    }

    /// Waits for the leadership transfer. Stops waiting if the quorum stays without a leader, as
    /// when all nodes stop at once.
    private void awaitHandOver(CompletableFuture<Void> handedOver, long drainMs) {
        long ledAtNanos = System.nanoTime();
        try {
            while (!handedOver.isDone()) {
                if (quorum.leaderId().isPresent()) {
                    ledAtNanos = System.nanoTime();
                } else if (System.nanoTime() - ledAtNanos > LEADERLESS_NANOS_MAX) {
                    LOGGER.atInfo().log("skipping controlled shutdown: the metadata quorum has no leader");
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MS);
            }
            TimeUnit.MILLISECONDS.sleep(drainMs);
        } catch (InterruptedException hurry) {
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
