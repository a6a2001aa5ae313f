package io.moldau.quorum;

import static io.moldau.metadata.Images.id;
import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.peer.PeerTls;
import io.moldau.peer.PeerUnavailableException;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/// Several quorum nodes in this process, connected by real sockets.
public final class TestCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final String CLUSTER = "cluster";

    /// Ratis calls this at the start of a vote, in which it writes its term file.
    static final String VOTE_HOOK = "RaftServerImpl.requestVote";

    private final Path temp;
    private final Optional<PeerTls> tls;
    private final int snapshotThreshold;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private boolean hasProxies;
    private QuorumConfig.Timeouts timeouts = QuorumConfig.Timeouts.DEFAULTS;

    /// A node, which may be running or stopped.
    final class Node {
        final int id;
        final Path dir;
        final TestDisk disk;
        private final @Nullable TestProxy proxy;
        private volatile int port;
        private PeerServer server;
        private PeerChannels channels;
        private @Nullable MetadataQuorum quorum;

        private Node(int id) {
            this.id = id;
            this.dir = temp.resolve("node-" + id);
            this.disk = new TestDisk(dir);
            this.proxy = hasProxies ? new TestProxy(() -> port) : null;
            openPort();
        }

        private void openPort() {
            server =
                    PeerServer.open(
                            new InetSocketAddress(
                                    InetAddress.getLoopbackAddress(),
                                    port == 0 ? FreePorts.next() : port),
                            tls);
            channels = PeerChannels.open(tls);
            port = server.address().getPort();
        }

        private HostPort address() {
            return new HostPort("127.0.0.1", proxy == null ? port : proxy.port());
        }

        TestProxy proxy() {
            return Objects.requireNonNull(proxy, "the cluster has no proxies");
        }

        QuorumMember member() {
            try {
                return new QuorumMember(
                        id, QuorumIdentity.readOrCreate(dir).directoryId(), address());
            } catch (IOException failed) {
                throw new UncheckedIOException("no identity", failed);
            }
        }

        MetadataQuorum quorum() {
            return Objects.requireNonNull(quorum, "not running");
        }

        PeerServer server() {
            return server;
        }

        PeerChannels channels() {
            return channels;
        }

        boolean isRunning() {
            return quorum != null;
        }

        void start(Group group) {
            start(group, _ -> {});
        }

        private void start(Group group, Consumer<MetadataQuorum> onOpened) {
            quorum =
                    QuorumStartup.start(
                            QuorumConfigs.withSnapshotsEvery(snapshotThreshold, dir, id)
                                    .withGroup(group)
                                    .withPeers(server, channels)
                                    .withAddress(address())
                                    .withTimeouts(timeouts),
                            disk,
                            onOpened);
        }

        void startStandalone() {
            quorum =
                    MetadataQuorum.start(
                            QuorumConfig.of(dir, id).withGroup(new Group.Standalone(CLUSTER)));
        }

        /// Opens the quorum to other nodes.
        void open() {
            quorum().openTo(server, channels);
        }

        /// Simulates `kill -9`: the sockets close first, so the other nodes get no notification.
        void kill() {
            server.close();
            channels.close();
            disk.release();
            quorum().close();
            quorum = null;
        }

        /// Simulates a power failure: a kill that also discards what was not synced.
        void losePower() {
            server.close();
            channels.close();
            var durable = disk.powerOff();
            quorum().close();
            quorum = null;
            disk.powerOn(durable);
        }

        /// Restarts on a new port that the other nodes do not know.
        void restartElsewhere() {
            port = 0;
            openPort();
            start(new Group.Standalone(CLUSTER));
        }

        void restart() {
            // The kernel may have assigned the port to an outbound connection in the meantime.
            await().atMost(TIMEOUT)
                    .ignoreException(PeerUnavailableException.class)
                    .until(() -> {
                        openPort();
                        return true;
                    });
            start(new Group.Standalone(CLUSTER));
        }
    }

    TestCluster(Path temp) {
        this(temp, Optional.empty(), 20_000);
    }

    TestCluster(Path temp, Optional<PeerTls> tls, int snapshotThreshold) {
        this.temp = temp;
        this.tls = tls;
        this.snapshotThreshold = snapshotThreshold;
    }

    /// Gives each node that is created from now on a [TestProxy].
    TestCluster withProxies() {
        hasProxies = true;
        return this;
    }

    TestCluster withTimeouts(QuorumConfig.Timeouts newTimeouts) {
        timeouts = newTimeouts;
        return this;
    }

    /// Starts a cluster of `count` voters with ids from 1.
    TestCluster bootstrap(int count) {
        for (int id = 1; id <= count; id++) {
            nodes.put(id, new Node(id));
        }
        var voters = nodes.values().stream().map(Node::member).toList();
        var group = new Group.Bootstrapping(CLUSTER, voters);
        if (timeouts.failoverMs() < TIMEOUT.toMillis()) {
            forEachConcurrently(List.copyOf(nodes.values()), node -> node.start(group));
        } else {
            startWithOneCandidate(group);
        }
        return this;
    }

    /// Ratis gives each voter one early election. After a split vote, or if the others were not
    /// running yet, the next one takes an election timeout. So node 1 starts last, and only its
    /// vote requests arrive.
    private void startWithOneCandidate(Group group) {
        var candidate = node(1).member().peerId();
        var unopened = new AtomicInteger(nodes.size() - 1);
        CodeInjectionForTesting.put(
                VOTE_HOOK,
                (_, sender, _) -> {
                    if (!candidate.equals(sender)) {
                        throw new IllegalStateException("only node 1 may be elected");
                    }
                    return true;
                });
        try {
            forEachConcurrently(
                    List.copyOf(nodes.values()),
                    node -> {
                        await().atMost(TIMEOUT).until(() -> node.id != 1 || unopened.get() == 0);
                        node.start(group, _ -> unopened.decrementAndGet());
                    });
        } finally {
            CodeInjectionForTesting.remove(VOTE_HOOK);
        }
    }

    /// Starts a single-node cluster without an inter-node port, see [Node#open()].
    TestCluster standalone() {
        var node = new Node(1);
        nodes.put(1, node);
        node.startStandalone();
        return this;
    }

    static void forEachConcurrently(List<Node> nodes, Consumer<Node> action) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var done = new ArrayList<CompletableFuture<Void>>();
            nodes.forEach(node ->
                    done.add(CompletableFuture.runAsync(() -> action.accept(node), threads)));
            try {
                CompletableFuture.allOf(done.toArray(CompletableFuture[]::new))
                        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join();
            } finally {
                threads.shutdownNow();
            }
        }
    }

    Node node(int id) {
        return nodes.get(id);
    }

    /// Adds a node without starting it.
    Node addNode(int id) {
        var node = new Node(id);
        nodes.put(id, node);
        return node;
    }

    /// Starts a joining node while the leader adds it to the quorum.
    Node join(Node joiner, boolean asVoter) {
        var leader = leader();
        var member = joiner.member();
        var group = new Group.Joining(CLUSTER, List.of(leader.member()));
        var started = CompletableFuture.runAsync(() -> joiner.start(group));
        leader.quorum()
                .membership()
                .add(member, asVoter)
                .thenCompose(_ -> started)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        return joiner;
    }

    List<Node> running() {
        return nodes.values().stream().filter(Node::isRunning).toList();
    }

    Node leader() {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(
                        () ->
                                running().stream()
                                        .filter(node -> node.quorum().isLeader())
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Node follower() {
        var leader = leader();
        return running().stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    /// Makes `purging` delete all entries that they have now. A new term closes their segments.
    ///
    /// @param submitOne appends an entry, so that snapshots are written
    void purgeLogs(List<Node> purging, Runnable submitOne) {
        var first = leader().quorum();
        long end = first.committedIndex();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .pollInSameThread()
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    var leader = leader();
                    if (segmentStarts(leader).noneMatch(start -> start > end)) {
                        leader.quorum().transferLeadership().join();
                    }
                    submitOne.run();
                    return purging.stream()
                            .allMatch(node -> segmentStarts(node).allMatch(start -> start > end));
                });
    }

    private static LongStream segmentStarts(Node node) {
        try {
            return QuorumDirectory.segments(CrashFiles.voteOf(node.dir).getParent()).stream()
                    .mapToLong(QuorumDirectory.Segment::start);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static Outcome submitAndWait(Node node, MetadataCommand command) {
        return node.quorum()
                .submit(command)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    public static MetadataCommand commit(String group, int partition, long offset) {
        var commit = new PartitionCommit(partition, offset, -1, "");
        return new CommitOffsets(
                group, offset, -1, List.of(new TopicCommits(id(1), "t", List.of(commit))), -1);
    }

    @Override
    public void close() {
        nodes.values().forEach(node -> node.disk.release());
        forEachConcurrently(
                running(),
                node -> {
                    node.quorum().close();
                    node.server.close();
                    node.channels.close();
                });
        nodes.values().stream()
                .filter(node -> node.proxy != null)
                .forEach(node -> node.proxy().close());
    }
}
