package io.moldau.quorum.session;

import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.ProbeResult;
import io.moldau.proto.replication.Hello;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.controller.ControllerCore;
import io.moldau.quorum.controller.ControllerEffect;
import io.moldau.quorum.controller.ControllerEffect.CloseSession;
import io.moldau.quorum.controller.ControllerEffect.Promote;
import io.moldau.quorum.controller.ControllerEffect.Remove;
import io.moldau.quorum.controller.ControllerEffect.ShutdownProgress;
import io.moldau.quorum.controller.ControllerEffect.Submit;
import io.moldau.quorum.controller.ControllerEvent;
import io.moldau.quorum.controller.ControllerEvent.FormerControllerSilent;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.controller.NodeLeaderships;
import io.moldau.quorum.session.SessionHost.Handle;
import io.moldau.quorum.session.SessionHost.HeartbeatResponse;
import io.moldau.quorum.session.SessionHost.SessionClient;
import io.moldau.quorum.session.SessionHost.SessionEnd;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the cluster's controller while this node is the quorum leader: passes events to
/// [ControllerCore] and performs its effects. It is inactive on other nodes.
///
/// All state is confined to one thread, which is started on first use.
public final class QuorumController implements SessionHost, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumController.class);
    private static final long PROBE_TIMEOUT_MS = 500;
    private static final int TICKS_PER_SESSION_TIMEOUT = 10;
    private static final long TICK_MS_MAX = 200;
    private static final int SHUTDOWN_NOT_STARTED = -1;

    /// Ratis dates the last response of a follower that has sent none back by the longest election
    /// timeout, which is at least this.
    private static final long QUORUM_RESPONSE_AGE_MS_MAX = 2 * QuorumConfig.Timeouts.MIN_MS;

    private final MetadataQuorum quorum;
    private final int nodeId;
    private final Supplier<PeerChannels> channels;
    private final Supplier<ControllerSettings> settings;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("controller").daemon(true).factory());
    private final AtomicLong lastSession = new AtomicLong();
    private final AtomicBoolean imageUpdateQueued = new AtomicBoolean();

    private volatile boolean isLeader;
    private @Nullable ControllerCore core;

    /// The role in which `core` was activated.
    private Role role = Role.NONE;

    private @Nullable ScheduledFuture<?> tickTask;
    private @Nullable FormerController formerController;
    private final Map<Long, HostedSession> sessions = new HashMap<>();
    private final MemoryReports memory = new MemoryReports();
    private final Queue<Waiter> waiters =
            new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private Membership membership = Membership.NONE;
    private ControllerSettings appliedSettings = ControllerSettings.DEFAULTS;
    private ClusterImage lastImage = ClusterImage.empty();

    /// The controller's side of one session.
    private final class HostedSession implements Handle {
        private final long sessionId;
        private final int sessionNodeId;
        private final SessionClient client;
        private int waiting = SHUTDOWN_NOT_STARTED;
        private final MemoryReports.Reader memoryReader = memory.newReader();
        private long appliedIndex = -1;

        /// Null unless the node's metadata is stale.
        private @Nullable NodeLeaderships leaderships;

        private HostedSession(long sessionId, int sessionNodeId, SessionClient client) {
            this.sessionId = sessionId;
            this.sessionNodeId = sessionNodeId;
            this.client = client;
        }

        @Override
        public void heartbeat(Heartbeat heartbeat) {
            run(() -> {
                if (sessions.containsKey(sessionId)) {
                    appliedIndex = heartbeat.appliedIndex();
                    memory.put(
                            Objects.requireNonNullElse(
                                    heartbeat.memory(), NodeMemory.unknown(sessionNodeId)),
                            appliedIndex);
                    step(
                            new ControllerEvent.Heartbeat(
                                    sessionId,
                                    heartbeat.appliedIndex(),
                                    heartbeat.visibleIndex(),
                                    heartbeat.wantsShutdown(),
                                    heartbeat.progress()));
                    respond();
                }
            });
        }

        private void respond() {
            client.onResponse(
                    new HeartbeatResponse(
                            quorum.committedIndex(),
                            waiting,
                            remainingLeaderships(),
                            memoryReader.poll(appliedIndex, nowMs())));
        }

        private @Nullable Set<PartitionId> remainingLeaderships() {
            if (core == null || !core.hasStaleMetadata(sessionNodeId)) {
                leaderships = null;
                return null;
            }
            if (leaderships == null) {
                leaderships = new NodeLeaderships(sessionNodeId, image());
            }
            return leaderships.partitions(image());
        }

        @Override
        public void disconnect() {
            run(() -> {
                if (sessions.remove(sessionId) != null) {
                    step(new ControllerEvent.SessionBroken(sessionId));
                    LOGGER.atInfo().addKeyValue("nodeId", sessionNodeId).log("node session ended");
                }
            });
        }
    }

    private record FormerController(int nodeId, long silentSinceMs) {}

    private record Waiter(long index, CompletableFuture<Boolean> visible) {}

    private QuorumController(
            MetadataQuorum quorum,
            int nodeId,
            Supplier<PeerChannels> channels,
            Supplier<ControllerSettings> settings) {
        this.quorum = quorum;
        this.nodeId = nodeId;
        this.channels = channels;
        this.settings = settings;
    }

    /// Creates a controller that becomes active whenever this node is the quorum leader.
    ///
    /// @param channels called only when another node must be probed
    /// @param settings read repeatedly while this node is the controller
    public static QuorumController open(
            MetadataQuorum quorum,
            int nodeId,
            Supplier<PeerChannels> channels,
            Supplier<ControllerSettings> settings) {
        var controller = new QuorumController(quorum, nodeId, channels, settings);
        quorum.onPublished((_, _) -> controller.onPublished());
        quorum.onLeaderChanged(
                (term, _, isLocalLeader) -> controller.onLeadership(term, isLocalLeader));
        return controller;
    }

    private void onLeadership(long term, boolean isLocalLeader) {
        if (isLocalLeader == isLeader) {
            return;
        }
        isLeader = isLocalLeader;
        run(isLocalLeader ? () -> activate(term) : this::deactivate);
    }

    /// Called when this node has won an election, before or after the controller is activated.
    ///
    /// @param silentMs for how long node `formerId` had not responded to this node's heartbeats
    void onSucceeded(int formerId, long silentMs) {
        var former = new FormerController(formerId, nowMs() - silentMs);
        run(() -> formerController = former);
    }

    private void onPublished() {
        if (isLeader && imageUpdateQueued.compareAndSet(false, true)) {
            run(() -> {
                imageUpdateQueued.set(false);
                var next = image();
                if (!next.hasSameNodesAs(lastImage)) {
                    NodeEventLogger.log(lastImage, next);
                    memory.retainNodes(next.nodes().keySet());
                }
                lastImage = next;
                step(new ControllerEvent.ImageChanged(next));
            });
        }
    }

    @Override
    public Handle open(Hello hello, SessionClient client) {
        var hosted = new HostedSession(lastSession.incrementAndGet(), hello.nodeId(), client);
        run(() -> {
            if (core == null) {
                client.onSessionEnd(SessionEnd.NOT_CONTROLLER);
                return;
            }
            sessions.put(hosted.sessionId, hosted);
            memory.remove(hello.nodeId());
            step(
                    new ControllerEvent.SessionOpened(
                            hosted.sessionId,
                            hello.nodeId(),
                            hello.incarnation(),
                            hello.nodeEpoch()));
        });
        return hosted;
    }

    @Override
    public CompletableFuture<Boolean> awaitVisible(long index, long timeoutMs) {
        var waiter = new Waiter(index, new CompletableFuture<>());
        run(() -> {
            if (core == null) {
                waiter.visible.complete(false);
                return;
            }
            waiters.add(waiter);
            completeWaiters();
        });
        return waiter.visible.completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
    }

    // ---- Controller thread ----

    private void run(Runnable task) {
        schedule(task, 0);
    }

    private void schedule(Runnable task, long delayMs) {
        try {
            var _ = thread.schedule(() -> runSafely(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOGGER.atDebug().setCause(closed).log("controller is closed");
        }
    }

    private static void runSafely(Runnable task) {
        Tasks.runSafely(task, LOGGER, "controller step failed");
    }

    private void activate(long term) {
        LOGGER.atInfo().addKeyValue("term", term).log("this node is the controller");
        var currentSettings = settings.get();
        appliedSettings = currentSettings;
        core = new ControllerCore(nodeId, currentSettings);
        role = new Role.Controller(term);
        membership = members();
        lastImage = image();
        long tickMs =
                Math.clamp(
                        currentSettings.sessionTimeoutMs() / TICKS_PER_SESSION_TIMEOUT,
                        1,
                        TICK_MS_MAX);
        tickTask =
                thread.scheduleWithFixedDelay(
                        () -> runSafely(this::tick), tickMs, tickMs, TimeUnit.MILLISECONDS);
        // Last, because a controller that has no ticks after a failed step would fence no node.
        step(new ControllerEvent.Elected(lastImage, membership));
    }

    private void deactivate() {
        LOGGER.atInfo().log("this node is no longer the controller");
        core = null;
        lastImage = ClusterImage.empty();
        formerController = null;
        if (tickTask != null) {
            tickTask.cancel(false);
        }
        sessions.values().forEach(hosted -> hosted.client.onSessionEnd(SessionEnd.NOT_CONTROLLER));
        sessions.clear();
        memory.retainNodes(Set.of());
        waiters.forEach(waiter -> waiter.visible.complete(false));
        waiters.clear();
    }

    private void tick() {
        var current = members();
        if (!current.equals(membership)) {
            membership = current;
            step(new ControllerEvent.MembershipChanged(current));
        }
        var currentSettings = settings.get();
        if (!currentSettings.equals(appliedSettings)) {
            appliedSettings = currentSettings;
            step(new ControllerEvent.SettingsChanged(currentSettings));
        }
        reportFormerController();
        step(new ControllerEvent.Tick());
    }

    private void reportFormerController() {
        var former = formerController;
        if (former == null) {
            return;
        }
        var node = image().node(former.nodeId());
        if (node == null || node.fenced() || respondsInQuorum(node.id())) {
            formerController = null;
        } else {
            step(new FormerControllerSilent(node.id(), nowMs() - former.silentSinceMs()));
        }
    }

    /// A node that follows this one is alive: it may have been this node that was unreachable.
    private boolean respondsInQuorum(int id) {
        var status = quorum.status();
        long sinceMs = System.currentTimeMillis() - QUORUM_RESPONSE_AGE_MS_MAX;
        return Stream.concat(status.voters().stream(), status.observers().stream())
                .anyMatch(member -> member.id() == id && member.lastFetchTimestampMs() > sinceMs);
    }

    private void step(ControllerEvent event) {
        var activeCore = core;
        if (activeCore == null) {
            return; // A late event from a leadership that has ended.
        }
        activeCore.step(event, nowMs()).forEach(effect -> perform(effect, activeCore));
        completeWaiters();
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /// Delivers a completion event unless its controller has been replaced, because request ids are
    /// valid only within one controller.
    private void deliver(ControllerCore requester, ControllerEvent event) {
        run(() -> {
            if (isCurrent(requester)) {
                step(event);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(ControllerCore requester) {
        return core == requester;
    }

    private void perform(ControllerEffect effect, ControllerCore requester) {
        switch (effect) {
            case Submit submit -> submit(submit, requester);
            case ControllerEffect.Probe probe -> probe(probe, requester);
            case CloseSession(long session, var reason) -> {
                var hosted = sessions.remove(session);
                if (hosted != null) {
                    hosted.client.onSessionEnd(toSessionEnd(reason));
                }
            }
            case ShutdownProgress(long session, int waiting) -> {
                var hosted = sessions.get(session);
                if (hosted != null) {
                    hosted.waiting = waiting;
                    hosted.respond();
                }
            }
            case ControllerEffect.TransferLeadership() -> {
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "this node is too slow to be the controller; transferring the quorum's leadership",
                                "slow controller")
                        .log();
                var _ = quorum.transferLeadership();
            }
            case Promote(var member) ->
                    awaitMembershipChange(
                            quorum.membership().promote(toQuorumMember(member)),
                            "promoted",
                            member);
            case ControllerEffect.Demote(var member) ->
                    awaitMembershipChange(
                            quorum.membership().demote(toQuorumMember(member)), "demoted", member);
            case Remove(var member) ->
                    awaitMembershipChange(
                            quorum.membership().remove(toQuorumMember(member)), "removed", member);
        }
    }

    private void submit(Submit submit, ControllerCore requester) {
        var command = submit.command();
        LOGGER.atDebug().addKeyValue("command", command).log("submitting a controller command");
        var _ =
                quorum.submit(role, command)
                        .whenComplete((outcome, _) ->
                                deliver(
                                        requester,
                                        new ControllerEvent.CommandCompleted(
                                                submit.id(), outcome)));
    }

    private void probe(ControllerEffect.Probe probe, ControllerCore requester) {
        if (probe.delayMs() > 0) {
            var immediate =
                    new ControllerEffect.Probe(probe.id(), probe.nodeId(), probe.address(), 0);
            schedule(() -> probe(immediate, requester), probe.delayMs());
            return;
        }
        LOGGER.atDebug()
                .addKeyValue("nodeId", probe.nodeId())
                .log("probing a node that has no session");
        var address = probe.address();
        var _ =
                channels.get()
                        .probe(address, PROBE_TIMEOUT_MS)
                        .thenAccept(result ->
                                deliver(
                                        requester,
                                        new ControllerEvent.ProbeCompleted(
                                                probe.id(), toReachability(result))));
    }

    private static ControllerEvent.Reachability toReachability(ProbeResult probe) {
        return switch (probe) {
            case CONNECTED -> ControllerEvent.Reachability.CONNECTED;
            case REFUSED -> ControllerEvent.Reachability.REFUSED;
            case TIMED_OUT -> ControllerEvent.Reachability.TIMED_OUT;
        };
    }

    private static SessionEnd toSessionEnd(ControllerEffect.Reason reason) {
        return switch (reason) {
            case UNKNOWN_NODE -> SessionEnd.UNKNOWN_NODE;
            case REPLACED -> SessionEnd.REPLACED;
            case SILENT -> SessionEnd.BROKEN;
        };
    }

    private void awaitMembershipChange(
            CompletableFuture<Void> change, String action, Member member) {
        var _ =
                change.whenComplete((_, failure) ->
                        run(() -> {
                            var event = LOGGER.atInfo().addKeyValue("nodeId", member.nodeId());
                            if (failure == null) {
                                event.log("quorum member " + action);
                            } else {
                                event.addKeyValue("reason", FailureCauses.describe(failure))
                                        .log("quorum member not " + action);
                            }
                            membership = members();
                            step(new ControllerEvent.MembershipChanged(membership));
                        }));
    }

    /// Returns the quorum's record of the member, which includes its address.
    private io.moldau.quorum.common.QuorumMember toQuorumMember(Member member) {
        var all = new ArrayList<>(quorum.membership().voters());
        all.addAll(quorum.membership().observers());
        return all.stream()
                .filter(known -> toControllerMember(known).equals(member))
                .findFirst()
                .orElseGet(() ->
                        new io.moldau.quorum.common.QuorumMember(
                                member.nodeId(), member.directoryId(), null));
    }

    private Membership members() {
        var all = quorum.membership();
        return new Membership(
                all.voters().stream().map(QuorumController::toControllerMember).toList(),
                all.observers().stream().map(QuorumController::toControllerMember).toList());
    }

    private static Member toControllerMember(io.moldau.quorum.common.QuorumMember member) {
        return new Member(member.nodeId(), member.directoryId());
    }

    private ClusterImage image() {
        return quorum.image();
    }

    private void completeWaiters() {
        while (core != null && !waiters.isEmpty()) {
            var first = waiters.element();
            if (!first.visible.isDone() && !core.isVisible(first.index)) {
                return;
            }
            waiters.remove().visible.complete(true); // No effect if it has timed out.
        }
    }

    /// Closes all sessions.
    @Override
    public void close() {
        isLeader = false;
        run(this::deactivate);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
