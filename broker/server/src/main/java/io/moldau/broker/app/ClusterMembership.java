package io.moldau.broker.app;

import io.moldau.broker.app.directory.DataDirectories;
import io.moldau.broker.app.directory.MetaProperties;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.broker.internode.PeerProtectionPolicy;
import io.moldau.broker.kafkaimport.PendingImport;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerUnavailableException;
import io.moldau.proto.membership.MembershipGrpc;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.AdmissionRequest;
import io.moldau.quorum.bootstrap.BootstrapException;
import io.moldau.quorum.bootstrap.BootstrapRules;
import io.moldau.quorum.bootstrap.ClusterBootstrap;
import io.moldau.quorum.bootstrap.ClusterPeer;
import io.moldau.quorum.bootstrap.DiscoveryResponse;
import io.moldau.quorum.bootstrap.InitialMembership;
import io.moldau.quorum.bootstrap.JoinAttempt;
import io.moldau.quorum.bootstrap.KnownProgressRecorder;
import io.moldau.quorum.bootstrap.MembershipCheck;
import io.moldau.quorum.bootstrap.MembershipService;
import io.moldau.quorum.bootstrap.QuorumMembers;
import io.moldau.quorum.bootstrap.QuorumMonitor;
import io.moldau.quorum.bootstrap.SecondClusterCheck;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.bootstrap.StoredMembership.NodeMembership;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's membership of its cluster: the inter-node port, bootstrap or join, and the local
/// member of the metadata quorum.
///
/// A standalone node opens the port last, when it already serves clients. Other nodes can then join
/// it.
final class ClusterMembership implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterMembership.class);

    private static final int FIRST_NODE_ID = 1;

    private final ClusterPlan plan;
    private final PeerProtectionPlan peerProtection;
    private final BrokerConfig config;
    private final ClusterConfig settings;
    private final LocalPeerAddress localAddress;
    private final Path directory;
    private final RequiredIds requiredIds;
    private final Uuid directoryId;
    private final boolean hasMetadata;
    private final int storedMemberCount;
    private final CompletableFuture<String> failure;
    private final boolean isRejoining;
    private final Set<Integer> initialNodes;
    private final RollbackCheck rollbackCheck;
    private final AdmissionRequest admission;
    private final SecondClusterCheck secondClusterCheck;
    private final Consumer<String> onQuorumProblem;
    private final Consumer<String> onWaiting;
    private final Deque<AutoCloseable> components = new ArrayDeque<>();

    private StoredMembership stored;
    private volatile boolean interNodePortUnavailable;
    private volatile Optional<PeerLink> link = Optional.empty();
    private volatile MembershipService service;
    private volatile MetadataQuorum quorum;
    private volatile ClusterPeer self;
    private @Nullable QuorumMonitor monitor;
    private @Nullable KnownProgressRecorder recorder;

    /// The ids that the node's data directories or settings require.
    private record RequiredIds(OptionalInt nodeId, Optional<String> clusterId) {}

    private ClusterMembership(
            StartPlan plan,
            DataDirectories directories,
            CompletableFuture<String> failure,
            Consumer<String> onQuorumProblem,
            Consumer<String> onWaiting) {
        var identity = directories.identity();
        this.isRejoining = plan.data().isRejoining();
        this.initialNodes =
                plan.data().pendingImport().map(PendingImport::initialNodes).orElse(Set.of());
        this.onQuorumProblem = onQuorumProblem.andThen(onWaiting);
        this.onWaiting = onWaiting;
        this.plan = plan.cluster();
        this.peerProtection = plan.peers();
        this.config = plan.cluster().config();
        this.settings = config.cluster();
        this.localAddress = new LocalPeerAddress(settings);
        this.failure = failure;
        this.directory = config.quorumDir();
        var quorumIdentity = identityOf(directory);
        this.directoryId = quorumIdentity.directoryId();
        this.rollbackCheck = new RollbackCheck(plan, directories, directoryId);
        this.admission = new AdmissionRequest(directoryId, failure::complete);
        this.secondClusterCheck =
                new SecondClusterCheck(
                        directory,
                        Clock.system(),
                        task -> DaemonThreads.named("second-cluster-check").start(task),
                        failure::complete);
        this.hasMetadata = quorumIdentity.clusterId() != null;
        this.storedMemberCount = quorumIdentity.voters().size() + quorumIdentity.observers().size();
        this.stored = loadMembership(directory, directoryId);
        var nodeId =
                identity.map(MetaProperties::nodeId)
                        .or(() ->
                                config.nodeId() < 0
                                        ? Optional.empty()
                                        : Optional.of(config.nodeId()));
        this.requiredIds =
                new RequiredIds(
                        nodeId.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                        identity.map(MetaProperties::clusterId).or(config::clusterId));
    }

    /// Returns when the node belongs to a cluster and has caught up with its metadata. A node that
    /// bootstraps a cluster with other nodes waits for them without a timeout.
    ///
    /// @param failure completed on a fatal error
    /// @param onQuorumProblem receives the reason why the quorum has no majority, or an empty
    ///   string
    /// @param onWaiting see [StartOptions#onWaiting]
    static ClusterMembership start(
            BrokerConfig config,
            StartPlan plan,
            DataDirectories directories,
            CompletableFuture<String> failure,
            Consumer<String> onQuorumProblem,
            Consumer<String> onWaiting) {
        var listen = plan.cluster().config().cluster().listen();
        if (!listen.equals(config.cluster().listen())) {
            LOGGER.atInfo()
                    .addKeyValue("address", listen)
                    .log(
                            "keeping the port between nodes that this data directory was created"
                                    + " with; set cluster.listen to change it");
        }
        BindAddressCheck.warnings(plan.cluster().config()).forEach(LOGGER::warn);
        var membership =
                new ClusterMembership(plan, directories, failure, onQuorumProblem, onWaiting);
        try {
            membership.start();
            return membership;
        } catch (BootstrapException rejected) {
            membership.close();
            throw new StartupException(
                    rejected.otherCluster() ? ExitReason.OTHER_CLUSTER : ExitReason.FAILURE,
                    rejected.getMessage(),
                    rejected);
        } catch (PeerUnavailableException bindFailure) {
            membership.close();
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE, bindFailure.getMessage(), bindFailure);
        } catch (UncheckedIOException unreadable) {
            membership.close();
            throw new StartupException(ExitReason.FAILURE, unreadable.getMessage(), unreadable);
        } catch (RuntimeException failed) {
            membership.close();
            throw failed;
        }
    }

    /// Returns true if the node was started before, so that the cluster may have dynamic settings
    /// for it.
    static boolean hasStartedBefore(BrokerConfig config) {
        return Files.exists(config.quorumDir());
    }

    private static QuorumIdentity identityOf(Path directory) {
        try {
            return QuorumIdentity.readOrCreate(directory);
        } catch (IOException unreadable) {
            throw StartupException.unreadableMetadata(directory, unreadable);
        }
    }

    private static StoredMembership loadMembership(Path directory, Uuid directoryId) {
        try {
            return StoredMembership.of(directory, directoryId);
        } catch (IllegalStateException corrupt) {
            throw StartupException.dataDirectory(corrupt.getMessage(), corrupt);
        }
    }

    private void start() {
        secondClusterCheck.checkNotStopped();
        boolean isMember = stored.membership().isPresent();
        if (isMember || settings.listenRequired()) {
            openPort();
        }
        if (isMember || hasMetadata) {
            verifyMembership();
            link.ifPresent(peers -> rollbackCheck.run(identityOf(directory), peers.channels()));
        } else if (!settings.join().isEmpty()) {
            discoverOrBootstrap();
        }
        if (!hasMetadata && isOnlyInitialVoter()) {
            secondClusterCheck.onBootstrapped();
        }
        startQuorum();
        if (summary().nodeIds().size() == 1) {
            plan.errorIfAlone().ifPresent(error -> LOGGER.atError().log(error));
        }
    }

    private boolean isOnlyInitialVoter() {
        return stored.membership()
                .map(membership -> membership.initialMembership().voters())
                .map(voters ->
                        voters.size() == 1 && voters.getFirst().directoryId().equals(directoryId))
                .orElse(true);
    }

    private void openPort() {
        var peers = InterNodePort.open(peerProtection, localAddress);
        // These close after the quorum, regardless of which was opened first.
        components.addLast(peers.channels());
        components.addLast(peers.server());
        link = Optional.of(peers);
        peers.server()
                .expectNodes(
                        () -> quorum == null ? storedMemberCount : quorum.image().nodes().size());
    }

    private <T extends AutoCloseable> T addComponent(T component) {
        components.push(component);
        return component;
    }

    private void verifyMembership() {
        if (settings.join().isEmpty() || link.isEmpty()) {
            return;
        }
        var cluster =
                stored.membership()
                        .map(NodeMembership::initialMembership)
                        .orElseGet(() ->
                                new InitialMembership(
                                        identityOf(directory).clusterId(), List.of()));
        var identity = identityOf(directory);
        var known =
                Stream.of(identity.voters(), identity.observers(), members(cluster.voters()))
                        .flatMap(List::stream)
                        .toList();
        MembershipCheck.check(
                cluster, directoryId, known, localAddress.joinAddresses(), link.get().channels());
    }

    /// Discovers an existing cluster, or bootstraps one with the other nodes.
    private void discoverOrBootstrap() {
        var peers = link.orElseThrow();
        var bootstrapConfig =
                new ClusterBootstrap.Config(
                        requiredIds.nodeId(),
                        requiredIds.clusterId(),
                        localAddress.fromSettings(port()),
                        port(),
                        localAddress.isWildcard(),
                        localAddress.joinAddresses(),
                        new BootstrapRules(
                                settings.joinSetting(),
                                config.role() == NodeRole.BROKER,
                                settings.isPartialList(),
                                settings.voterCount(),
                                isRejoining,
                                initialNodes));
        var bootstrap = new ClusterBootstrap(directory, stored, bootstrapConfig, peers.channels());
        service = new MembershipService(peers.channels(), bootstrap::onDiscoveryRequest);
        peers.server().serve(MembershipGrpc.SERVICE_NAME, service::bindService);
        stored = bootstrap.awaitMembership(onWaiting);
    }

    private int port() {
        return link.map(peers -> peers.server().address().getPort())
                .orElseGet(() -> settings.listen().port());
    }

    private void startQuorum() {
        int nodeId =
                stored.membership()
                        .map(NodeMembership::nodeId)
                        .orElseGet(() -> requiredIds.nodeId().orElse(FIRST_NODE_ID));
        var storedAddress =
                stored.membership()
                        .map(NodeMembership::address)
                        .filter(address ->
                                !isOnlyInitialVoter() || !localAddress.isOutdatedChoice(address));
        self = new ClusterPeer(nodeId, directoryId, localAddress.advertised(storedAddress, port()));
        stored = stored.storeHost(self.address().host(), directory);
        link.ifPresent(this::serveMembership);
        quorum = addComponent(MetadataQuorum.start(quorumConfig(), this::onQuorumOpened));
        if (monitor != null) {
            addComponent(monitor).onCaughtUp(); // It must also close before the quorum.
            addComponent(recorder).onCaughtUp();
        }
        quorum.onFailure(failure::complete);
        openMembership();
    }

    private void onQuorumOpened(MetadataQuorum opened) {
        // A node that the cluster has rejected must not keep waiting for a majority.
        var _ =
                failure.thenAccept(reason -> {
                    if (quorum == null) {
                        opened.fail(reason);
                    }
                });
        // Not earlier: the leader's change would wait for this node, and so would those that join
        // with it.
        stored.membership().ifPresent(this::requestAdmission);
        startMonitor(opened);
    }

    private void startMonitor(MetadataQuorum opened) {
        if (link.isPresent()) {
            monitor =
                    addComponent(
                            new QuorumMonitor(
                                    directoryId,
                                    initialMembership(),
                                    new QuorumMembers(opened, self),
                                    localAddress.joinAddresses(),
                                    link.get().channels(),
                                    onQuorumProblem,
                                    failure::complete,
                                    admission::onExcluded));
            monitor.start();
            service.onExpectedMember(monitor::onContacted);
            recorder = addComponent(rollbackCheck.recorder(opened));
            recorder.start();
        }
    }

    private void serveMembership(PeerLink peers) {
        if (service == null) {
            service = new MembershipService(peers.channels(), _ -> discoveryResponse());
            peers.server().serve(MembershipGrpc.SERVICE_NAME, service::bindService);
        } else {
            service.setDiscoveryResponder(_ -> discoveryResponse());
        }
    }

    private DiscoveryResponse discoveryResponse() {
        var running = quorum;
        var members =
                running == null ? List.<ClusterPeer>of() : new QuorumMembers(running, self).all();
        return new DiscoveryResponse(
                directoryId,
                OptionalInt.of(self.nodeId()),
                Optional.of(initialMembership().clusterId()),
                Optional.of(self.address()),
                new DiscoveryResponse.Formed(
                        initialMembership(), members, running != null && running.isLeader()),
                rollbackCheck.progress(running));
    }

    /// Returns the cluster's initial membership. For a node that started standalone, that is the
    /// node itself.
    private InitialMembership initialMembership() {
        return stored.membership()
                .map(NodeMembership::initialMembership)
                .orElseGet(() ->
                        new InitialMembership(
                                quorum == null
                                        ? identityOf(directory).clusterId()
                                        : quorum.image().clusterId(),
                                List.of(self)));
    }

    private void requestAdmission(NodeMembership membership) {
        addComponent(admission)
                .start(
                        membership.initialMembership(),
                        leader ->
                                JoinAttempt.start(
                                        self,
                                        config.role() == NodeRole.BROKER,
                                        membership,
                                        Stream.concat(
                                                        leader.stream(),
                                                        localAddress.joinAddresses().stream())
                                                .toList(),
                                        link.orElseThrow().channels(),
                                        failure::complete));
    }

    private QuorumConfig quorumConfig() {
        var membership = stored.membership();
        var timeouts =
                new QuorumConfig.Timeouts(
                        config.getLong(ClusterSettings.CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS),
                        config.getLong(ClusterSettings.QUORUM_STALL_TIMEOUT_MS));
        var base =
                QuorumConfig.of(directory, self.nodeId())
                        .withTimeouts(timeouts)
                        .withGuard(rollbackCheck.guard(failure::complete));
        var group =
                membership
                        .map(this::groupOf)
                        .orElseGet(() ->
                                new QuorumConfig.Group.Standalone(
                                        requiredIds.clusterId().orElse(null)));
        var grouped = base.withGroup(group);
        return link.map(peers ->
                        grouped.withPeers(peers.server(), peers.channels())
                                .withAddress(self.address()))
                .orElse(grouped);
    }

    private QuorumConfig.Group groupOf(NodeMembership membership) {
        boolean isInitialVoter = membership.initialMembership().voter(directoryId).isPresent();
        return isInitialVoter
                ? new QuorumConfig.Group.Bootstrapping(
                        membership.clusterId(), members(membership.initialMembership().voters()))
                : new QuorumConfig.Group.Joining(
                        membership.clusterId(), members(membership.voters()));
    }

    private static List<QuorumMember> members(List<ClusterPeer> peers) {
        return peers.stream().map(QuorumMembers::member).toList();
    }

    private void openMembership() {
        if (service != null) {
            var cluster = initialMembership();
            var members = new QuorumMembers(quorum, self);
            service.open(
                    new MembershipService.ClusterContext(
                            cluster, members, this::persistMembership));
            service.onExpectedMember(
                    expected -> secondClusterCheck.onExpected(expected, cluster, members.all()));
        }
    }

    /// Persists the membership before the first node joins a standalone node. From then on, startup
    /// must open the inter-node port first.
    private void persistMembership() {
        synchronized (components) {
            if (stored.membership().isEmpty()) {
                var initial = initialMembership();
                stored =
                        stored.with(
                                new NodeMembership(
                                        self.nodeId(), initial, initial.voters(), self.address()));
                stored.write(directory);
            }
        }
    }

    /// Opens the inter-node port of a standalone node, so that other nodes can join. The port was
    /// not configured explicitly, so the node continues standalone if it cannot be bound.
    ///
    /// @return the link, or empty if the port could not be opened
    Optional<PeerLink> openToPeers() {
        try {
            openPort();
        } catch (PeerUnavailableException bindFailure) {
            LOGGER.atInfo()
                    .addKeyValue("address", settings.listen())
                    .addKeyValue("reason", bindFailure.getMessage())
                    .log("cannot open the port between nodes; other nodes cannot join this node");
            interNodePortUnavailable = true;
            return Optional.empty();
        }
        var peers = link.orElseThrow();
        quorum.openTo(peers.server(), peers.channels());
        serveMembership(peers);
        openMembership();
        startMonitor(quorum);
        monitor.onCaughtUp();
        recorder.onCaughtUp();
        return link;
    }

    ClusterSummary summary() {
        var voters = quorum.membership().voters();
        var members = Stream.concat(voters.stream(), quorum.membership().observers().stream());
        return new ClusterSummary(
                Stream.concat(
                                members.map(QuorumMember::nodeId),
                                quorum.image().nodes().keySet().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                voters.stream().anyMatch(voter -> voter.directoryId().equals(directoryId)),
                interNodePortUnavailable
                                || peerProtection.policy().kind()
                                        == PeerProtectionPolicy.Kind.CLOSED
                        ? Optional.empty()
                        : Optional.of(self.address()));
    }

    /// Returns the effective settings; see [ClusterPlan#config].
    BrokerConfig config() {
        return config;
    }

    MetadataQuorum quorum() {
        return quorum;
    }

    ClusterPeer self() {
        return self;
    }

    int nodeId() {
        return self.nodeId();
    }

    Uuid directoryId() {
        return directoryId;
    }

    /// Returns the advertised address of the inter-node port, even if the port is not open.
    HostPort address() {
        return self.address();
    }

    /// Returns empty while the inter-node port is not open.
    Optional<PeerLink> link() {
        return link;
    }

    /// Returns empty while the inter-node port is not open.
    Optional<MembershipService> membershipService() {
        return Optional.ofNullable(service);
    }

    @Override
    public void close() {
        while (!components.isEmpty()) {
            try {
                components.pop().close();
            } catch (Exception e) {
                LOGGER.atError().setCause(e).log("failed to close a cluster component");
            }
        }
    }
}
