package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.NodeRole;
import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.peer.PeerUnavailableException;
import io.moldau.quorum.Identity;
import io.moldau.quorum.Member;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.QuorumConfig;
import io.moldau.quorum.bootstrap.Bootstrap;
import io.moldau.quorum.bootstrap.BootstrapException;
import io.moldau.quorum.bootstrap.Formation;
import io.moldau.quorum.bootstrap.FoundingRules;
import io.moldau.quorum.bootstrap.Greeting;
import io.moldau.quorum.bootstrap.JoinAttempt;
import io.moldau.quorum.bootstrap.MembershipCheck;
import io.moldau.quorum.bootstrap.MembershipService;
import io.moldau.quorum.bootstrap.Peer;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.bootstrap.StoredMembership.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's membership of its cluster: the port between nodes, bootstrap or join, and the local
/// member of the metadata quorum.
///
/// A standalone node opens the port last, when it already serves clients. Other nodes can then join
/// it.
final class ClusterPart implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterPart.class);
    private static final String QUORUM_FOLDER = "quorum";
    private static final int FIRST_NODE_ID = 1;

    /// The JVM's DNS cache TTL. It is short because the addresses of nodes change.
    private static final String NAMES_KEPT_S = "3";

    private static final String UNKNOWN_NAMES_KEPT_S = "1";

    private final ClusterPlan plan;
    private final BrokerConfig config;
    private final ClusterConfig settings;
    private final OwnAddress own;
    private final Path directory;
    private final Asked asked;
    private final Uuid directoryId;
    private final boolean hasMetadata;
    private final CompletableFuture<String> failure;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private StoredMembership stored;
    private volatile boolean closedToOthers;
    private volatile Optional<PeerLink> link = Optional.empty();
    private volatile MembershipService service;
    private volatile MetadataQuorum quorum;
    private volatile Peer self;

    /// The ids that the node's data directories or settings require.
    private record Asked(OptionalInt nodeId, Optional<String> clusterId) {}

    /// The server for inbound connections from other nodes, and the outbound channels to them.
    record PeerLink(PeerServer server, PeerChannels channels) {}

    private ClusterPart(
            ClusterPlan plan,
            Optional<MetaProperties> identity,
            CompletableFuture<String> failure) {
        this.plan = plan;
        this.config = plan.config();
        this.settings = config.cluster();
        this.own = new OwnAddress(settings);
        this.failure = failure;
        this.directory = quorumDirectory(config);
        var known = identityOf(directory);
        this.directoryId = known.directoryId();
        this.hasMetadata = known.clusterId() != null;
        this.stored = remember(directory, directoryId);
        var nodeId =
                identity.map(MetaProperties::nodeId)
                        .or(() ->
                                config.nodeId() < 0
                                        ? Optional.empty()
                                        : Optional.of(config.nodeId()));
        this.asked =
                new Asked(
                        nodeId.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                        identity.map(MetaProperties::clusterId).or(config::clusterId));
    }

    /// Returns when the node belongs to a cluster and has caught up with its metadata. A node that
    /// bootstraps a cluster with other nodes waits for them without a timeout.
    ///
    /// @param identity the identity stored in the data directories; empty for a new node
    /// @param failure completed on a fatal error
    static ClusterPart start(
            BrokerConfig config,
            ClusterPlan plan,
            Optional<MetaProperties> identity,
            CompletableFuture<String> failure) {
        var listen = plan.config().cluster().listen();
        if (!listen.equals(config.cluster().listen())) {
            LOGGER.atInfo()
                    .addKeyValue("address", listen)
                    .log(
                            "keeping the port between nodes that this data directory was created"
                                    + " with; set cluster.listen to change it");
        }
        var part = new ClusterPart(plan, identity, failure);
        try {
            part.start();
            return part;
        } catch (BootstrapException refused) {
            part.close();
            throw new StartupException(
                    refused.otherCluster() ? ExitReason.OTHER_CLUSTER : ExitReason.FAILURE,
                    refused.getMessage(),
                    refused);
        } catch (PeerUnavailableException taken) {
            part.close();
            throw new StartupException(ExitReason.ADDRESS_IN_USE, taken.getMessage(), taken);
        } catch (UncheckedIOException unreadable) {
            part.close();
            throw new StartupException(ExitReason.FAILURE, unreadable.getMessage(), unreadable);
        } catch (RuntimeException failed) {
            part.close();
            throw failed;
        }
    }

    /// Returns true if the node was started before, so that the cluster may have dynamic settings
    /// for it.
    static boolean isKnown(BrokerConfig config) {
        return Files.exists(quorumDirectory(config));
    }

    static Path quorumDirectory(BrokerConfig config) {
        return config.metadataDir().resolve(QUORUM_FOLDER);
    }

    private static Identity identityOf(Path directory) {
        try {
            return Identity.at(directory);
        } catch (IOException unreadable) {
            throw new StartupException(
                    ExitReason.DATA_DIRECTORY,
                    "the metadata in %s cannot be read (%s): check its permissions"
                            .formatted(directory, unreadable.getMessage()),
                    unreadable);
        }
    }

    private static StoredMembership remember(Path directory, Uuid directoryId) {
        try {
            return StoredMembership.of(directory, directoryId);
        } catch (IllegalStateException damaged) {
            throw new StartupException(ExitReason.DATA_DIRECTORY, damaged.getMessage(), damaged);
        }
    }

    private void start() {
        Security.setProperty("networkaddress.cache.ttl", NAMES_KEPT_S);
        Security.setProperty("networkaddress.cache.negative.ttl", UNKNOWN_NAMES_KEPT_S);
        boolean isPlaced = stored.place().isPresent();
        if (isPlaced || settings.listenNamed()) {
            openPort();
        }
        if (isPlaced || hasMetadata) {
            checkWelcome();
        }
        if (isPlaced || hasMetadata || settings.join().isEmpty()) {
            startPlaced();
        } else {
            gather();
            startPlaced();
        }
        if (summary().nodeIds().size() == 1) {
            plan.errorIfAlone().ifPresent(error -> LOGGER.atError().log(error));
        }
    }

    private void openPort() {
        var peers = PeerPort.open(config, own);
        // These close after the quorum, regardless of which was opened first.
        opened.addLast(peers.channels());
        opened.addLast(peers.server());
        link = Optional.of(peers);
    }

    private <T extends AutoCloseable> T opened(T part) {
        opened.push(part);
        return part;
    }

    private void checkWelcome() {
        if (settings.join().isEmpty() || link.isEmpty()) {
            return;
        }
        var clusterId =
                stored.place()
                        .map(Place::clusterId)
                        .orElseGet(() -> identityOf(directory).clusterId());
        MembershipCheck.check(clusterId, directoryId, own.named(), link.get().channels());
    }

    /// Discovers an existing cluster, or bootstraps one with the other nodes.
    private void gather() {
        var peers = link.orElseThrow();
        var question =
                new Bootstrap.Asked(
                        asked.nodeId(),
                        asked.clusterId(),
                        own.bySettings(port()),
                        port(),
                        own.named(),
                        new FoundingRules(
                                settings.joinSetting(),
                                config.role() == NodeRole.BROKER,
                                settings.isPartialList(),
                                settings.votersNamed()));
        var bootstrap = new Bootstrap(directory, stored, question, peers.channels());
        service = new MembershipService(peers.channels(), bootstrap::greet);
        peers.server().serve(service.bindService());
        stored = bootstrap.settle();
    }

    private int port() {
        return link.map(peers -> peers.server().address().getPort())
                .orElseGet(() -> settings.listen().port());
    }

    private void startPlaced() {
        int nodeId =
                stored.place()
                        .map(Place::nodeId)
                        .orElseGet(() -> asked.nodeId().orElse(FIRST_NODE_ID));
        self =
                new Peer(
                        nodeId,
                        directoryId,
                        own.rememberedOr(stored.place().map(Place::address), port()));
        link.ifPresent(peers -> serveMembership(peers.channels(), peers.server()));
        stored.place()
                .filter(place -> place.formation().voter(directoryId).isEmpty())
                .ifPresent(this::arrive);
        quorum = opened(MetadataQuorum.start(quorumConfig()));
        quorum.onFailure(failure::complete);
        openMembership();
    }

    private void serveMembership(PeerChannels channels, PeerServer server) {
        if (service == null) {
            service = new MembershipService(channels, _ -> greeting());
            server.serve(service.bindService());
        } else {
            service.greetWith(_ -> greeting());
        }
    }

    private Greeting greeting() {
        var running = quorum;
        var members = running == null ? List.<Peer>of() : new QuorumMembers(running, self).all();
        return new Greeting(
                directoryId,
                OptionalInt.of(self.nodeId()),
                Optional.of(formation().clusterId()),
                Optional.of(self.address()),
                new Greeting.Formed(formation(), members, running != null && running.isLeader()));
    }

    /// Returns the cluster's initial membership. For a node that started standalone, that is the
    /// node itself.
    private Formation formation() {
        return stored.place()
                .map(Place::formation)
                .orElseGet(() ->
                        new Formation(
                                quorum == null
                                        ? identityOf(directory).clusterId()
                                        : quorum.image().clusterId(),
                                List.of(self)));
    }

    private void arrive(Place place) {
        opened(
                JoinAttempt.of(
                        self,
                        config.role() == NodeRole.BROKER,
                        place,
                        own.named(),
                        link.orElseThrow().channels(),
                        failure::complete));
    }

    private QuorumConfig quorumConfig() {
        var place = stored.place();
        var base = QuorumConfig.of(directory, self.nodeId());
        var group =
                place.map(this::groupOf)
                        .orElseGet(
                                () -> new QuorumConfig.Group.Lone(asked.clusterId().orElse(null)));
        var grouped = base.withGroup(group);
        return link.map(peers ->
                        grouped.withPeers(peers.server(), peers.channels())
                                .withAddress(self.address()))
                .orElse(grouped);
    }

    private QuorumConfig.Group groupOf(Place place) {
        boolean founds = place.formation().voter(directoryId).isPresent();
        return founds
                ? new QuorumConfig.Group.Founding(
                        place.clusterId(), members(place.formation().voters()))
                : new QuorumConfig.Group.Joining(place.clusterId(), members(place.voters()));
    }

    private static List<Member> members(List<Peer> peers) {
        return peers.stream()
                .map(peer -> new Member(peer.nodeId(), peer.directoryId(), peer.address()))
                .toList();
    }

    private void openMembership() {
        if (service != null) {
            service.open(
                    new MembershipService.Belonging(
                            formation(), new QuorumMembers(quorum, self), this::noLongerAlone));
        }
    }

    /// Persists the membership before the first node joins a standalone node. From then on, startup
    /// must open the port between nodes first.
    private void noLongerAlone() {
        synchronized (opened) {
            if (stored.place().isEmpty()) {
                var formation = formation();
                stored =
                        stored.with(
                                new Place(
                                        self.nodeId(),
                                        formation,
                                        formation.voters(),
                                        self.address()));
                stored.write(directory);
            }
        }
    }

    /// Opens the port between nodes of a standalone node, so that other nodes can join. The port
    /// was not configured explicitly, so the node continues standalone if it cannot be bound.
    ///
    /// @return the link, or empty if the port could not be opened
    Optional<PeerLink> openToOthers() {
        try {
            openPort();
        } catch (PeerUnavailableException taken) {
            LOGGER.atInfo()
                    .addKeyValue("address", settings.listen())
                    .addKeyValue("reason", taken.getMessage())
                    .log("cannot open the port between nodes; other nodes cannot join this node");
            closedToOthers = true;
            return Optional.empty();
        }
        var peers = link.orElseThrow();
        quorum.openTo(peers.server(), peers.channels());
        serveMembership(peers.channels(), peers.server());
        openMembership();
        return link;
    }

    ClusterSummary summary() {
        var voters = quorum.membership().voters();
        var members = Stream.concat(voters.stream(), quorum.membership().listeners().stream());
        return new ClusterSummary(
                Stream.concat(members.map(Member::nodeId), quorum.image().nodes().keySet().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                voters.stream().anyMatch(voter -> voter.directoryId().equals(directoryId)),
                closedToOthers ? Optional.empty() : Optional.of(self.address()));
    }

    /// Returns the effective settings; see [ClusterPlan#config].
    BrokerConfig config() {
        return config;
    }

    MetadataQuorum quorum() {
        return quorum;
    }

    Peer self() {
        return self;
    }

    int nodeId() {
        return self.nodeId();
    }

    Uuid directoryId() {
        return directoryId;
    }

    /// Returns the advertised address of the port between nodes, even if the port is not open.
    PeerAddress address() {
        return self.address();
    }

    /// Returns empty while the port between nodes is not open.
    Optional<PeerLink> link() {
        return link;
    }

    /// Returns empty while the port between nodes is not open.
    Optional<MembershipService> membership() {
        return Optional.ofNullable(service);
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                LOGGER.atError().setCause(e).log("failed to close a cluster component");
            }
        }
    }
}
