package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.CLUSTER;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The nodes of one seed, with the clients and the checks that run in the background. Only one
/// thread creates and starts nodes.
final class FaultyCluster implements AutoCloseable {
    private static final long SAMPLE_INTERVAL_MS = 30;
    private static final long CLIENT_INTERVAL_MS = 30;

    final RunReport report;
    final FaultyNetwork network;
    final RaftInvariants invariants;
    final ListWorkload workload;
    final OffsetWorkload offsets;

    private final Path dir;
    private final int snapshotThreshold;
    private final Map<Integer, CrashableNode> nodes = new ConcurrentSkipListMap<>();
    private final Set<Integer> stoppedAsRemoved = ConcurrentHashMap.newKeySet();
    private final Set<Integer> discarded = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService background =
            Executors.newScheduledThreadPool(2, Thread.ofPlatform().daemon().factory());
    private volatile boolean hasClients;
    private int lastId;

    FaultyCluster(Path dir, int voters, int snapshotThreshold, RunReport report) {
        this.dir = dir;
        this.snapshotThreshold = snapshotThreshold;
        this.report = report;
        network = new FaultyNetwork(report);
        invariants = new RaftInvariants(report, IntStream.rangeClosed(1, voters).boxed().toList());
        workload = new ListWorkload(report);
        offsets = new OffsetWorkload(report);
        IntStream.range(0, voters).forEach(_ -> create());
    }

    /// Starts the first voters.
    void bootstrap() {
        var group = new Group.Bootstrapping(CLUSTER, voters());
        nodes.values().forEach(node -> start(node, group));
        repeat(SAMPLE_INTERVAL_MS, this::checkInvariants);
    }

    void startClients() {
        hasClients = true;
        repeat(
                CLIENT_INTERVAL_MS,
                () -> {
                    var random = ThreadLocalRandom.current();
                    var candidates = running();
                    if (hasClients && !candidates.isEmpty()) {
                        var node = candidates.get(random.nextInt(candidates.size()));
                        var _ = request(node, random.nextInt(8));
                    }
                });
    }

    void stopClients() {
        hasClients = false;
    }

    /// Most requests are paced, because an append brings all observers up to date.
    private CompletableFuture<?> request(Incarnation node, int kind) {
        return switch (kind) {
            case 0, 1 -> workload.append(node);
            case 2, 3 -> CompletableFuture.allOf(workload.read(node), offsets.read(node));
            default -> offsets.commit(node);
        };
    }

    private void repeat(long intervalMs, Runnable task) {
        Runnable reporting =
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | Error failed) {
                        report.fail("a background task has failed", failed);
                    }
                };
        var _ = background.scheduleWithFixedDelay(reporting, 0, intervalMs, TimeUnit.MILLISECONDS);
    }

    void checkInvariants() {
        running().forEach(node -> node.sample().ifPresent(invariants::check));
    }

    private List<QuorumMember> voters() {
        return invariants.membership().voters().stream().map(id -> node(id).member).toList();
    }

    private CrashableNode create() {
        int id = ++lastId;
        var node =
                new CrashableNode(
                        id, dir.resolve("node-" + id), snapshotThreshold, network, report);
        nodes.put(id, node);
        running().forEach(other -> introduce(node, other));
        return node;
    }

    private void introduce(CrashableNode node, Incarnation to) {
        var address = network.address(to.id(), node.id);
        to.quorum()
                .membership()
                .restartedAt(new QuorumMember(node.id, node.member.directoryId(), address));
    }

    /// Starts a new node that waits to be added.
    int join() {
        var node = create();
        start(node, new Group.Joining(CLUSTER, voters()));
        return node.id;
    }

    /// Starts the node unless it runs.
    void restart(int id) {
        var node = node(id);
        if (node.running().isEmpty()) {
            boolean wasRemoved = invariants.wasRemoved(id);
            report.step("start %snode %s".formatted(wasRemoved ? "the removed " : "", id));
            var started = start(node, new Group.Standalone(CLUSTER));
            started.sample().filter(_ -> wasRemoved).ifPresent(invariants::onReturned);
        }
    }

    private Incarnation start(CrashableNode node, Group group) {
        var read = workload.beginRead();
        var committed = offsets.acknowledged();
        var started = node.start(group);
        offsets.watch(started, committed);
        nodes.values().forEach(other -> introduce(other, started));
        workload.watch(started, read);
        started.quorum()
                .onLeaderChanged((term, leader, isReady) -> {
                    // The notification of a ready leader may carry a later term.
                    if (leader >= 0 && !isReady && started.isRunning()) {
                        invariants.onLeader(term, leader);
                    }
                });
        started.quorum().onFailure(reason -> onFailure(started, reason));
        return started;
    }

    private void onFailure(Incarnation node, String reason) {
        if (!node.isRunning()) {
            return;
        }
        report.step("  node %s stops: %s".formatted(node.id(), reason));
        if (reason.contains("was removed")) {
            stoppedAsRemoved.add(node.id());
        } else {
            report.fail("node %s has stopped: %s".formatted(node.id(), reason));
        }
        node.crash(false);
    }

    /// Returns the nodes that have stopped because they considered themselves removed.
    Set<Integer> stoppedAsRemoved() {
        return stoppedAsRemoved;
    }

    /// Stops a removed node for good.
    void discard(int id) {
        report.step("discard node " + id);
        node(id).running().ifPresent(node -> node.crash(false));
        discarded.add(id);
    }

    CrashableNode node(int id) {
        return nodes.get(id);
    }

    /// Returns the ids of all nodes that were not discarded.
    List<Integer> ids() {
        return nodes.keySet().stream().filter(id -> !discarded.contains(id)).toList();
    }

    List<Incarnation> running() {
        return nodes.values().stream().flatMap(node -> node.running().stream()).toList();
    }

    /// Returns the ready leader with the highest term. It may be cut off.
    Optional<Incarnation> leader() {
        return running().stream()
                .filter(node -> node.quorum().isLeader())
                .max(Comparator.comparingLong(node -> node.quorum().term()));
    }

    /// Returns false if `condition` is still false after `timeout`.
    ///
    /// @throws AssertionError as soon as a check has failed
    boolean waitFor(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return await().forever()
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> {
                            report.throwIfFailed();
                            return condition.getAsBoolean();
                        },
                        isMet -> isMet || System.nanoTime() - deadline >= 0);
    }

    /// Returns a line for each running node.
    String describe() {
        return running().stream()
                .map(node ->
                        node.sample()
                                .map(Object::toString)
                                .orElse("node %s: closed".formatted(node.id())))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        background.shutdown();
        running().forEach(node -> node.crash(false));
        network.close();
        nodes.values().forEach(CrashableNode::awaitStop);
        background.close();
    }
}
