package io.moldau.quorum.bootstrap;

import io.grpc.StatusRuntimeException;
import io.moldau.metadata.ClusterImage;
import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import io.moldau.proto.membership.Admitted;
import io.moldau.proto.membership.JoinRequest;
import io.moldau.proto.membership.MembershipGrpc;
import io.moldau.quorum.bootstrap.StoredMembership.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Obtains the membership of a new node: polls the other nodes and acts on the results of
/// [ClusterDiscovery].
///
/// One thread sends the requests and processes the responses. The service that responds to other
/// nodes reads the latest state that this thread has published.
public final class Bootstrap {
    private static final Logger LOGGER = LoggerFactory.getLogger(Bootstrap.class);
    private static final long ASK_INTERVAL_MS = 25;
    private static final long ANSWER_TIMEOUT_MS = 1_000;
    private static final long JOIN_TIMEOUT_MS = 20_000;
    private static final long REPORT_AFTER_MS = 1_000;
    private static final long REPORT_INTERVAL_MS = 10_000;

    private final Path directory;
    private final StoredMembership stored;
    private final Asked asked;
    private final PeerChannels channels;
    private final Greeter greeter;
    private final ClusterDiscovery discovery;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Set<PeerAddress> underWay = new HashSet<>();
    private volatile Greeting greeting;
    private long reportAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPORT_AFTER_MS);
    private long askAtNanos = System.nanoTime();
    private String reported = "";

    /// The node's bootstrap configuration.
    ///
    /// @param nodeId empty to have one assigned
    /// @param clusterId empty to accept any cluster
    /// @param address the advertised address, if it is configured
    /// @param port the port that the inter-node server is bound to
    /// @param named the addresses of the other nodes, possibly including this node's own
    public record Asked(
            OptionalInt nodeId,
            Optional<String> clusterId,
            Optional<PeerAddress> address,
            int port,
            List<PeerAddress> named,
            FoundingRules rules) {}

    private sealed interface Event {
        record Replied(PeerAddress address, Greeter.Reply reply) implements Event {}

        record Called(PeerAddress name) implements Event {}
    }

    /// @param stored the contents of `directory`, which has no membership yet
    public Bootstrap(Path directory, StoredMembership stored, Asked asked, PeerChannels channels) {
        this.directory = directory;
        this.stored = stored;
        this.asked = asked;
        this.channels = channels;
        this.greeter = new Greeter(channels);
        this.discovery =
                new ClusterDiscovery(
                        new ClusterDiscovery.Self(
                                stored.directoryId(),
                                asked.nodeId(),
                                asked.clusterId(),
                                asked.address(),
                                Uuid.randomUuid().toString()),
                        asked.named(),
                        asked.rules());
        this.greeting = discovery.greeting();
    }

    /// Returns this node's discovery response until it is a member.
    public Greeting greet(Optional<PeerAddress> calledAs) {
        calledAs.ifPresent(name -> events.add(new Event.Called(name)));
        return greeting;
    }

    /// Blocks until the node has a membership and has persisted it.
    ///
    /// @throws BootstrapException if the node cannot become a member
    public StoredMembership settle() {
        try {
            while (true) {
                askThoseThatAreIdle();
                var place = placeAfter(events.poll(ASK_INTERVAL_MS, TimeUnit.MILLISECONDS));
                if (place.isPresent()) {
                    var settled = stored.with(place.get());
                    settled.write(directory);
                    return settled;
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new BootstrapException(false, "cluster discovery was interrupted");
        }
    }

    /// At most once per interval: a request to a closed port fails immediately, and retrying
    /// without a delay would occupy a processor.
    private void askThoseThatAreIdle() {
        long now = System.nanoTime();
        if (now - askAtNanos < 0) {
            return;
        }
        askAtNanos = now + TimeUnit.MILLISECONDS.toNanos(ASK_INTERVAL_MS);
        for (var address : discovery.addresses()) {
            if (underWay.add(address)) {
                var _ =
                        greeter.ask(address, ANSWER_TIMEOUT_MS)
                                .thenAccept(reply -> events.add(new Event.Replied(address, reply)));
            }
        }
    }

    private Optional<Place> placeAfter(@Nullable Event event) throws InterruptedException {
        var place =
                switch (event) {
                    case null -> Optional.<Place>empty();
                    case Event.Called(var name) -> {
                        discovery.called(name);
                        yield Optional.<Place>empty();
                    }
                    case Event.Replied(var address, var reply) -> {
                        underWay.remove(address);
                        yield act(hear(address, reply));
                    }
                };
        greeting = discovery.greeting();
        return place;
    }

    private Verdict hear(PeerAddress address, Greeter.Reply reply) {
        return switch (reply) {
            case Greeter.Reply.Answered(var said) -> discovery.answered(address, said);
            case Greeter.Reply.Unanswered(var why) -> discovery.unanswered(address, why);
        };
    }

    private Optional<Place> act(Verdict verdict) throws InterruptedException {
        return switch (verdict) {
            case Verdict.KeepAsking(var why) -> {
                report(why);
                yield Optional.empty();
            }
            case Verdict.Found(var formation) when mayBeSharedName(formation) -> {
                report(
                        ("%s resolves to this node but also to another address, so there may be more controllers: list each controller by its own name")
                                .formatted(asked.rules().setting()));
                yield Optional.empty();
            }
            case Verdict.Found(var formation) -> Optional.of(voterIn(formation));
            case Verdict.Belong(var formation, _) -> Optional.of(voterIn(formation));
            case Verdict.Join(var clusterId, var via) -> join(clusterId, via);
            case Verdict.Refuse(var otherCluster, var sentence) ->
                    throw new BootstrapException(otherCluster, sentence);
        };
    }

    /// Behind a load balancer or a name with several addresses, each controller could reach only
    /// itself and bootstrap a single-node cluster.
    private boolean mayBeSharedName(Formation formation) {
        return asked.rules().partialList()
                && formation.voters().size() == 1
                && !asked.named().stream().allMatch(Bootstrap::resolvesOnlyToThisMachine);
    }

    private static boolean resolvesOnlyToThisMachine(PeerAddress name) {
        try {
            for (var address : InetAddress.getAllByName(name.host())) {
                if (!address.isLoopbackAddress()
                        && NetworkInterface.getByInetAddress(address) == null) {
                    return false;
                }
            }
            return true;
        } catch (IOException unresolved) {
            LOGGER.atDebug()
                    .addKeyValue("address", name)
                    .setCause(unresolved)
                    .log("cannot resolve the address");
            return false;
        }
    }

    private Place voterIn(Formation formation) {
        var self = formation.voter(stored.directoryId()).orElseThrow();
        return new Place(self.nodeId(), formation, formation.voters(), self.address());
    }

    private Optional<Place> join(String clusterId, PeerAddress via) throws InterruptedException {
        var own = ownAddress(via);
        var request =
                JoinRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setDirectoryId(Wire.of(stored.directoryId()))
                        .setAddress(Wire.of(own))
                        .setBrokerOnly(asked.rules().brokerOnly())
                        .setFeatureLevel(ClusterImage.FEATURE_LEVEL);
        asked.nodeId().ifPresent(request::setNodeId);
        try {
            var response =
                    MembershipGrpc.newBlockingStub(channels.to(via))
                            .withDeadlineAfter(JOIN_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .joinCluster(request.build());
            return switch (response.getResultCase()) {
                case ADMITTED -> Optional.of(place(response.getAdmitted(), own));
                case REFUSED -> throw new BootstrapException(false, response.getRefused());
                case NOT_NOW, RESULT_NOT_SET -> notNow(response.getNotNow());
            };
        } catch (StatusRuntimeException gone) {
            return notNow("the node at %s no longer responds".formatted(via));
        }
    }

    private static Place place(Admitted admitted, PeerAddress own) {
        return new Place(
                admitted.getNodeId(),
                Wire.from(admitted.getFormation()),
                Wire.from(admitted.getVotersList()),
                own);
    }

    private Optional<Place> notNow(String why) throws InterruptedException {
        report(why);
        TimeUnit.MILLISECONDS.sleep(ASK_INTERVAL_MS);
        return Optional.empty();
    }

    /// If no list names this node and no address is configured, it advertises the local address of
    /// its route to `via`.
    private PeerAddress ownAddress(PeerAddress via) {
        return discovery
                .ownAddress()
                .orElseGet(() -> new PeerAddress(localHostTowards(via), asked.port()));
    }

    private static String localHostTowards(PeerAddress via) {
        try (var socket = new DatagramSocket()) {
            // Connecting a UDP socket sends nothing; it only selects the route.
            socket.connect(new InetSocketAddress(via.host(), via.port()));
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException | UncheckedIOException noWay) {
            LOGGER.atDebug().setCause(noWay).log("no route to the other node");
            return "127.0.0.1";
        }
    }

    private void report(String why) {
        long now = System.nanoTime();
        boolean isNew = !why.equals(reported) && now - reportAtNanos >= 0;
        if (isNew || now - reportAtNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_INTERVAL_MS)) {
            LOGGER.atInfo().addKeyValue("reason", why).log("waiting for the cluster");
            reported = why;
            reportAtNanos = now + TimeUnit.MILLISECONDS.toNanos(REPORT_AFTER_MS);
        }
    }
}
