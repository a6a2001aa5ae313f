package io.moldau.benchmarks.quorum;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.DirectoryHistory;
import io.moldau.quorum.session.LocalNode;
import io.moldau.quorum.session.NodeRegistration;
import io.moldau.quorum.session.NodeSession;
import io.moldau.quorum.session.QuorumController;
import io.moldau.quorum.session.SessionService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.NullMarked;

/// A node without a broker: a member of the metadata quorum with its own port, connections and
/// directory, its session and its controller, with the default settings but for their
/// [NodeTimeouts]. It runs until its process is killed.
@NullMarked
final class QuorumNode implements LocalNode {
    private static final long MEMORY_BYTES = 1L << 30;

    private final int id;
    private final Uuid incarnation;
    private final MetadataQuorum quorum;
    private final NodeSession session;
    private final AtomicInteger fencings = new AtomicInteger();
    private final AtomicInteger impairments = new AtomicInteger();

    /// Returns when the node is registered.
    ///
    /// @param generation how often the node has been started, including this time
    /// @param onFailure receives the reason why the node must stop
    QuorumNode(
            int id,
            HostPort address,
            long generation,
            List<HostPort> voters,
            Path directory,
            NodeTimeouts timeouts,
            Consumer<String> onFailure)
            throws IOException {
        this.id = id;
        this.incarnation = DirectoryHistory.unlistedIncarnation(generation);
        var server =
                PeerServer.open(
                        new InetSocketAddress(address.host(), address.port()), Optional.empty());
        var channels = PeerChannels.open(Optional.empty());
        var member = new MemberStartup(id, address, voters, directory, server, channels, onFailure);
        this.quorum = member.start(new DirectoryHistory(generation, List.of()), timeouts.quorum());
        var settings = timeouts.controller();
        var controller = QuorumController.open(quorum, id, () -> channels, () -> settings);
        server.serveOnEventLoop(
                new SessionService(controller, () -> quorum.image().clusterId()).bindService());
        var registration =
                new NodeRegistration(
                        id,
                        incarnation,
                        member.directoryId(),
                        List.of(
                                new NodeEndpoint(
                                        "PLAINTEXT",
                                        address.host(),
                                        address.port(),
                                        SecurityProtocol.PLAINTEXT)),
                        address,
                        null,
                        true,
                        Set.of(),
                        SyncedTopics.NONE,
                        (_, _) -> false,
                        List.of());
        this.session =
                NodeSession.open(
                        quorum,
                        () -> channels,
                        controller,
                        registration,
                        this,
                        settings.sessionTimeoutMs(),
                        onFailure);
        quorum.onPublished(this::onPublished);
        session.registered().join();
    }

    private void onPublished(ClusterImage before, ClusterImage after) {
        if (!after.topicChangesSince(before).isEmpty()) {
            session.reportVisible();
        }
        var was = before.node(id);
        var is = after.node(id);
        if (was != null && is != null && was.incarnation().equals(incarnation)) {
            fencings.addAndGet(!was.fenced() && is.fenced() ? 1 : 0);
            impairments.addAndGet(!was.isImpaired() && is.isImpaired() ? 1 : 0);
        }
    }

    @Override
    public long visibleIndex() {
        return quorum.appliedIndex();
    }

    @Override
    public NodeMemory memory() {
        return new NodeMemory(id, MEMORY_BYTES, MEMORY_BYTES, 0);
    }

    int id() {
        return id;
    }

    MetadataQuorum quorum() {
        return quorum;
    }

    NodeSession session() {
        return session;
    }

    /// Returns true if this node's metadata shows `count` unfenced nodes, all of `generation` or a
    /// later one, and this node among them.
    boolean seesLiveNodes(int count, long generation) {
        var live = quorum.image().nodes().values().stream().filter(node -> !node.fenced()).toList();
        return live.size() == count
                && live.stream().anyMatch(node -> node.incarnation().equals(incarnation))
                && live.stream()
                        .allMatch(node ->
                                DirectoryHistory.generationOf(node.incarnation()) >= generation);
    }

    /// Returns how often the controller has fenced this incarnation since the last call.
    int takeFencings() {
        return fencings.getAndSet(0);
    }

    /// Returns how often the controller has found it stalled or slow since the last call.
    int takeImpairments() {
        return impairments.getAndSet(0);
    }
}
