package io.moldau.quorum.bootstrap;

import io.grpc.StatusRuntimeException;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.peer.PeerChannels;
import io.moldau.proto.membership.Admitted;
import io.moldau.proto.membership.JoinRequest;
import io.moldau.proto.membership.MembershipGrpc;
import io.moldau.quorum.bootstrap.StoredMembership.NodeMembership;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Obtains the membership of a new node: polls the other nodes and acts on the results of
/// [ClusterDiscovery].
///
/// One thread sends the requests and processes the responses. The service that responds to other
/// nodes reads the latest state that this thread has published.
public final class ClusterBootstrap {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterBootstrap.class);
    private static final long POLL_INTERVAL_MS = 25;
    private static final long POLL_INTERVAL_MS_MAX = 1_000;
    private static final int ADDRESSES_PER_INTERVAL = 3;
    private static final int WAIT_TO_INTERVAL_RATIO = 20;
    private static final long RESPONSE_TIMEOUT_MS = 1_000;
    private static final long JOIN_TIMEOUT_MS = 20_000;
    private static final long REPORT_AFTER_MS = 1_000;
    private static final long REPORT_INTERVAL_MS = 10_000;

    private final Path directory;
    private final StoredMembership stored;
    private final Config config;
    private final PeerChannels channels;
    private final DiscoveryClient client;
    private final ClusterDiscovery discovery;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Set<HostPort> inFlight = new HashSet<>();
    private volatile DiscoveryResponse discoveryResponse;
    private long reportAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPORT_AFTER_MS);
    private final long startNanos = System.nanoTime();
    private long nextPollNanos = startNanos;
    private String reported = "";

    /// The node's bootstrap configuration.
    ///
    /// @param nodeId empty to have one assigned
    /// @param clusterId empty to accept any cluster
    /// @param address the advertised address, if it is configured
    /// @param port the port that the inter-node server is bound to
    /// @param addresses the addresses of the other nodes, possibly including this node's own
    public record Config(
            OptionalInt nodeId,
            Optional<String> clusterId,
            Optional<HostPort> address,
            int port,
            boolean bindsAllInterfaces,
            List<HostPort> addresses,
            BootstrapRules rules) {}

    private sealed interface Event {
        record Replied(HostPort address, DiscoveryClient.Reply reply) implements Event {}

        record Contacted(HostPort name) implements Event {}
    }

    /// @param stored the contents of `directory`, which has no membership yet
    public ClusterBootstrap(
            Path directory, StoredMembership stored, Config config, PeerChannels channels) {
        this.directory = directory;
        this.stored = stored;
        this.config = config;
        this.channels = channels;
        this.client = new DiscoveryClient(channels);
        this.discovery =
                new ClusterDiscovery(
                        new ClusterDiscovery.Self(
                                stored.directoryId(),
                                config.nodeId(),
                                config.clusterId(),
                                config.address(),
                                Uuid.randomUuid().toString()),
                        config.addresses(),
                        config.rules());
        this.discoveryResponse = discovery.discoveryResponse();
    }

    /// Returns this node's discovery response until it is a member.
    public DiscoveryResponse onDiscoveryRequest(Optional<HostPort> contactedAs) {
        contactedAs.ifPresent(name -> events.add(new Event.Contacted(name)));
        return discoveryResponse;
    }

    /// Blocks until the node has a membership and has persisted it.
    ///
    /// @param onWaiting repeatedly receives the reason why the node waits, and at the end an empty
    ///   string
    /// @throws BootstrapException if the node cannot become a member
    public StoredMembership awaitMembership(Consumer<String> onWaiting) {
        try {
            while (true) {
                pollIdleAddresses();
                var membership = handle(events.poll(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS));
                if (membership.isPresent()) {
                    var updated = stored.with(membership.get());
                    updated.write(directory);
                    onWaiting.accept("");
                    return updated;
                }
                onWaiting.accept(reported);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new BootstrapException(false, "cluster discovery was interrupted");
        }
    }

    /// At most once per interval: a request to a closed port fails immediately, and retrying
    /// without a delay would occupy a processor.
    private void pollIdleAddresses() {
        long now = System.nanoTime();
        if (now - nextPollNanos < 0) {
            return;
        }
        nextPollNanos = now + TimeUnit.MILLISECONDS.toNanos(pollIntervalMs());
        for (var address : discovery.addresses()) {
            if (inFlight.add(address)) {
                var _ =
                        client.discover(address, RESPONSE_TIMEOUT_MS)
                                .thenAccept(reply -> events.add(new Event.Replied(address, reply)));
            }
        }
    }

    private long pollIntervalMs() {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return pollIntervalMs(discovery.addresses().size(), waitedMs);
    }

    /// Many nodes that wait together would otherwise overload those that they wait for. The
    /// interval therefore grows with the number of addresses, and with the time waited so far.
    static long pollIntervalMs(int addresses, long waitedMs) {
        long forAddresses = POLL_INTERVAL_MS * addresses / ADDRESSES_PER_INTERVAL;
        return Math.clamp(
                Math.max(forAddresses, waitedMs / WAIT_TO_INTERVAL_RATIO),
                POLL_INTERVAL_MS,
                POLL_INTERVAL_MS_MAX);
    }

    private Optional<NodeMembership> handle(@Nullable Event event) throws InterruptedException {
        var membership =
                switch (event) {
                    case null -> Optional.<NodeMembership>empty();
                    case Event.Contacted(var name) -> {
                        discovery.onContacted(name);
                        yield Optional.<NodeMembership>empty();
                    }
                    case Event.Replied(var address, var reply) -> {
                        inFlight.remove(address);
                        yield act(onReply(address, reply));
                    }
                };
        discoveryResponse = discovery.discoveryResponse();
        return membership;
    }

    private DiscoveryResult onReply(HostPort address, DiscoveryClient.Reply reply) {
        return switch (reply) {
            case DiscoveryClient.Reply.Received(var response) ->
                    discovery.onResponse(address, response);
            case DiscoveryClient.Reply.Failed(var reason) ->
                    discovery.onNoResponse(address, reason);
        };
    }

    private Optional<NodeMembership> act(DiscoveryResult result) throws InterruptedException {
        return switch (result) {
            case DiscoveryResult.Pending(var reason) -> {
                report(reason);
                yield Optional.empty();
            }
            case DiscoveryResult.CreateCluster(var initialMembership)
                    when mayBeSharedName(initialMembership) -> {
                report(
                        ("%s resolves to this node but also to another address, so there may be"
                                        + " more controllers: list each controller by its own name")
                                .formatted(config.rules().setting()));
                yield Optional.empty();
            }
            case DiscoveryResult.CreateCluster(var initialMembership) ->
                    Optional.of(initialVoterMembership(initialMembership));
            case DiscoveryResult.InitialVoter(var initialMembership, _) ->
                    Optional.of(initialVoterMembership(initialMembership));
            case DiscoveryResult.Join(_, var via) when advertisesLoopbackToOthers(via) ->
                    retryLater(
                            "the node at %s tells other nodes to connect to %s, which only its own machine can reach: restart it with an address of that machine in cluster.listen"
                                    .formatted(via, discovery.advertisedBy(via).orElseThrow()));
            case DiscoveryResult.Join(var clusterId, var via) -> join(clusterId, via);
            case DiscoveryResult.Reject(var otherCluster, var message) ->
                    throw new BootstrapException(otherCluster, message);
        };
    }

    /// Behind a load balancer or a name with several addresses, each controller could reach only
    /// itself and bootstrap a single-node cluster.
    private boolean mayBeSharedName(InitialMembership initialMembership) {
        return config.rules().partialList()
                && initialMembership.voters().size() == 1
                && !config.addresses().stream().allMatch(HostRoutes::resolvesOnlyToThisMachine);
    }

    private boolean advertisesLoopbackToOthers(HostPort node) {
        return discovery.advertisedBy(node).filter(at -> HostPort.isLoopback(at.host())).isPresent()
                && HostRoutes.resolvesOnlyToOtherMachines(node);
    }

    private NodeMembership initialVoterMembership(InitialMembership initialMembership) {
        var self = initialMembership.voter(stored.directoryId()).orElseThrow();
        return new NodeMembership(
                self.nodeId(), initialMembership, initialMembership.voters(), self.address());
    }

    private Optional<NodeMembership> join(String clusterId, HostPort via)
            throws InterruptedException {
        var own = ownAddress(via);
        var request =
                JoinRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setDirectoryId(ProtoValues.toProto(stored.directoryId()))
                        .setAddress(MembershipCodec.of(own))
                        .setBrokerOnly(config.rules().brokerOnly())
                        .setIsNew(!config.rules().rejoining())
                        .setFeatureLevel(FeatureLevel.NEWEST);
        config.nodeId().ifPresent(request::setNodeId);
        try {
            var response =
                    MembershipGrpc.newBlockingStub(channels.to(via))
                            .withDeadlineAfter(JOIN_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .joinCluster(request.build());
            return switch (response.getResultCase()) {
                case ADMITTED -> Optional.of(toMembership(response.getAdmitted(), own));
                case REJECTED -> throw new BootstrapException(false, response.getRejected());
                case RETRY_LATER, RESULT_NOT_SET -> retryLater(response.getRetryLater());
            };
        } catch (StatusRuntimeException unreachable) {
            return retryLater("the node at %s no longer responds".formatted(via));
        }
    }

    private static NodeMembership toMembership(Admitted admitted, HostPort own) {
        return new NodeMembership(
                admitted.getNodeId(),
                MembershipCodec.from(admitted.getInitialMembership()),
                MembershipCodec.from(admitted.getVotersList()),
                own);
    }

    private Optional<NodeMembership> retryLater(String reason) throws InterruptedException {
        report(reason);
        TimeUnit.MILLISECONDS.sleep(pollIntervalMs());
        return Optional.empty();
    }

    /// This node advertises the local address of its route to `via` if no list names it and no
    /// address is configured, or if that address is useless to a node on another machine.
    private HostPort ownAddress(HostPort via) {
        return discovery
                .ownAddress()
                .filter(own ->
                        !HostPort.isLoopback(own.host())
                                || !config.bindsAllInterfaces()
                                || !HostRoutes.resolvesOnlyToOtherMachines(via))
                .orElseGet(() -> new HostPort(HostRoutes.localHostTowards(via), config.port()));
    }

    private void report(String reason) {
        long now = System.nanoTime();
        boolean isNew = !reason.equals(reported) && now - reportAtNanos >= 0;
        if (isNew || now - reportAtNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_INTERVAL_MS)) {
            LOGGER.atInfo().addKeyValue("reason", reason).log("waiting for the cluster");
            reported = reason;
            reportAtNanos = now + TimeUnit.MILLISECONDS.toNanos(REPORT_AFTER_MS);
        }
    }
}
