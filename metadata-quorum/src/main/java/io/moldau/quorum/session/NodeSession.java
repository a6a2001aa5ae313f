package io.moldau.quorum.session;

import io.moldau.env.Clock;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.peer.Backoff;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.controller.ProgressReport;
import io.moldau.quorum.session.SessionHost.Handle;
import io.moldau.quorum.session.SessionHost.Heartbeat;
import io.moldau.quorum.session.SessionHost.HeartbeatResponse;
import io.moldau.quorum.session.SessionHost.Hello;
import io.moldau.quorum.session.SessionHost.SessionClient;
import io.moldau.quorum.session.SessionHost.SessionEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this node and keeps a session with the current quorum leader for as long as the node
/// runs, like Kafka's `BrokerLifecycleManager`.
///
/// A broken session indicates to each side that the other may have crashed. A voter then probes the
/// controller's port, and starts an election if the connection is refused
/// ([LeaderFailureDetector]). A session that is only silent is replaced without a probe: if the
/// process exits later, the new session breaks.
///
/// All state is confined to one thread; the public methods may be called from any thread.
public final class NodeSession implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeSession.class);
    private static final long HEARTBEAT_INTERVAL_MS = 250;
    private static final long RETRY_MS_MIN = 50;

    /// Well below the session timeout, within which a new controller expects a session.
    private static final long RETRY_MS_MAX = 400;

    private static final long NOT_STALE = -1;

    /// A voter tests a controller that has been silent for this fraction of the session timeout, so
    /// that the election ends at about the time at which the controller is to be fenced.
    private static final int TIMEOUT_TO_SILENCE_RATIO = 3;

    private final MetadataQuorum quorum;
    private final Supplier<PeerChannels> channels;
    private final QuorumController localHost;
    private final NodeRegistration registration;
    private final LocalNode node;
    private final long timeoutNanos;
    private final Consumer<String> onRejected;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("node-session").daemon(true).factory());
    private final CompletableFuture<Long> registered = new CompletableFuture<>();
    private final CompletableFuture<Void> shutdownCompleted = new CompletableFuture<>();
    private final AtomicBoolean heartbeatQueued = new AtomicBoolean();
    private final LeaderFailureDetector failureDetector;
    private final Backoff connectBackoff = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX);
    private final Backoff registerBackoff = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX);

    private volatile long nodeEpoch = -1;
    private volatile int controllerId = -1;
    private @Nullable SessionAttempt attempt;
    private boolean wantsShutdown;

    /// The time since the controller's last response. It counts heartbeat intervals, and therefore
    /// not a pause of this node.
    private long silentMs;

    private boolean hasTestedController;

    /// Identifies the retry that may connect. A retry for an earlier controller does nothing.
    private long lastRetry;

    /// Read once per interval, because heartbeats are more frequent while topics are created.
    private List<ProgressReport.Directory> directories = List.of();

    private List<ProgressReport.SyncTime> syncTimes = List.of();

    /// The index that this node must apply before its metadata is current again, or [#NOT_STALE].
    private volatile long staleUntilIndex = NOT_STALE;

    /// One session attempt. Events that arrive after it has ended are ignored.
    private final class SessionAttempt implements SessionClient {
        private final int host;
        private @Nullable Handle handle;
        private long lastResponseNanos = System.nanoTime();
        private boolean responded;
        private volatile @Nullable HeartbeatResponse lastReceived;

        /// The handling of a response that says nothing new. It precedes the session's next step
        /// instead of waking the thread.
        private final AtomicReference<@Nullable Runnable> deferred = new AtomicReference<>();

        private SessionAttempt(int host) {
            this.host = host;
        }

        private void open() {
            handle =
                    hostOf(host)
                            .open(
                                    new Hello(
                                            registration.nodeId(),
                                            registration.incarnation(),
                                            nodeEpoch),
                                    this);
            sendHeartbeat();
        }

        private void sendHeartbeat() {
            if (handle != null) {
                handle.heartbeat(
                        new Heartbeat(
                                quorum.appliedIndex(),
                                node.visibleIndex(),
                                wantsShutdown,
                                new ProgressReport(
                                        Clock.system().monotonicMs(),
                                        quorum.stalledMs(),
                                        directories,
                                        syncTimes),
                                node.memory()));
            }
        }

        @Override
        public void onResponse(HeartbeatResponse response) {
            long nanos = System.nanoTime();
            boolean isRepeated = response.equals(lastReceived);
            lastReceived = response;

            if (isRepeated && response.isRoutine() && staleUntilIndex == NOT_STALE) {
                deferred.set(() -> handleResponse(response, nanos));
            } else {
                run(() -> handleResponse(response, nanos));
            }
        }

        private void handleResponse(HeartbeatResponse response, long receivedNanos) {
            if (receivedNanos - lastResponseNanos > 0) {
                lastResponseNanos = receivedNanos;
            }
            if (!responded && attempt == this) {
                onFirstResponse();
            }
            responded = true;
            if (attempt == this) {
                endSilence();
                updateStaleness(response);
                node.onMemoryReports(response.memory());
            }
            if (attempt == this && wantsShutdown && response.shutdownWaiting() == 0) {
                shutdownCompleted.complete(null);
            }
        }

        @Override
        public void onSessionEnd(SessionEnd reason) {
            run(() -> onEnded(this, reason));
        }

        private void disconnect() {
            if (handle != null) {
                handle.disconnect();
            }
        }
    }

    private NodeSession(
            MetadataQuorum quorum,
            Supplier<PeerChannels> channels,
            QuorumController localHost,
            NodeRegistration registration,
            LocalNode node,
            long timeoutMs,
            Consumer<String> onRejected) {
        this.quorum = quorum;
        this.channels = channels;
        this.localHost = localHost;
        this.registration = registration;
        this.node = node;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.onRejected = onRejected;
        this.failureDetector =
                new LeaderFailureDetector(
                        quorum,
                        registration.nodeId(),
                        channels,
                        this::schedule,
                        this::isUnresponsive);
    }

    /// Starts registering the node.
    ///
    /// @param channels called only when another node is the leader
    /// @param localHost hosts the session while this node is the leader
    /// @param timeoutMs how long to wait for a heartbeat response before opening a new session
    /// @param onRejected receives a one-sentence message if the cluster rejects or supersedes this
    ///   process
    public static NodeSession open(
            MetadataQuorum quorum,
            Supplier<PeerChannels> channels,
            QuorumController localHost,
            NodeRegistration registration,
            LocalNode node,
            long timeoutMs,
            Consumer<String> onRejected) {
        var session =
                new NodeSession(
                        quorum, channels, localHost, registration, node, timeoutMs, onRejected);
        session.run(session::register);
        quorum.onLeaderChanged((_, leader, _) -> session.run(() -> session.onLeader(leader)));
        var _ =
                session.thread.scheduleWithFixedDelay(
                        () -> session.step(session::tick),
                        HEARTBEAT_INTERVAL_MS,
                        HEARTBEAT_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
        return session;
    }

    /// Completes with the node epoch when the node is registered.
    public CompletableFuture<Long> registered() {
        return registered;
    }

    /// Returns -1 until the node is registered.
    public long nodeEpoch() {
        return nodeEpoch;
    }

    /// Sends a heartbeat immediately, because the partitions have applied a newer image and other
    /// nodes may be waiting for that.
    public void reportVisible() {
        if (heartbeatQueued.compareAndSet(false, true)) {
            run(() -> {
                heartbeatQueued.set(false);
                if (attempt != null) {
                    attempt.sendHeartbeat();
                }
            });
        }
    }

    /// Completes with true when the metadata at `index` is visible to the clients of every live
    /// node, or with false on timeout.
    public CompletableFuture<Boolean> awaitVisible(long index, long timeoutMs) {
        int host = controllerId;
        return host < 0
                ? CompletableFuture.completedFuture(false)
                : hostOf(host).awaitVisible(index, timeoutMs);
    }

    /// Requests a controlled shutdown. Completes when the controller has moved all leaderships away
    /// from this node, or after `timeoutMs`.
    public CompletableFuture<Void> shutDown(long timeoutMs) {
        run(() -> {
            wantsShutdown = true;
            if (attempt != null) {
                attempt.sendHeartbeat();
            }
        });
        return shutdownCompleted.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS);
    }

    private SessionHost hostOf(int nodeId) {
        return nodeId == registration.nodeId()
                ? localHost
                : new RemoteSessionHost(
                        channels.get().to(quorum.addressOf(nodeId)), quorum.image().clusterId());
    }

    // ---- Session thread ----

    private void run(Runnable task) {
        schedule(task, 0);
    }

    private void schedule(Runnable task, long delayMs) {
        try {
            var _ = thread.schedule(() -> step(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOGGER.atDebug().setCause(closed).log("session is closed");
        }
    }

    private void step(Runnable task) {
        var deferred = attempt == null ? null : attempt.deferred.getAndSet(null);
        if (deferred != null) {
            Tasks.runSafely(deferred, LOGGER, "session step failed");
        }
        Tasks.runSafely(task, LOGGER, "session step failed");
    }

    private void register() {
        var known = registeredNode();
        long seen = known == null ? -1 : known.nodeEpoch();
        // A process that was superseded by a later incarnation must not take the node id back, so
        // it registers with its own epoch.
        var command = registration.command(nodeEpoch >= 0 ? nodeEpoch : seen);
        var _ =
                quorum.submit(command)
                        .thenCompose(this::completeRegistration)
                        .whenComplete(
                                (outcome, failure) -> run(() -> onRegistered(outcome, failure)));
    }

    private CompletableFuture<Outcome> completeRegistration(Outcome outcome) {
        if (!(outcome instanceof Outcome.NodeRegistered)) {
            return CompletableFuture.completedFuture(outcome);
        }
        var commands = new ArrayList<>(registration.beforeSession());
        if (nodeEpoch < 0) { // After its first session, the node has created its missing logs.
            commands.addAll(LostLogElections.of(registration, quorum.image()));
        }
        return CompletableFuture.allOf(
                        commands.stream().map(quorum::submit).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> outcome);
    }

    private @Nullable NodeImage registeredNode() {
        return quorum.image().node(registration.nodeId());
    }

    private void onRegistered(@Nullable Outcome outcome, @Nullable Throwable failure) {
        switch (outcome) {
            case Outcome.NodeRegistered(var epoch) -> {
                nodeEpoch = epoch;
                registered.complete(epoch);
                connect();
            }
            // The local image was stale. It now has the current epoch.
            case Outcome.Rejected(var error, _)
                    when error == Errors.STALE_BROKER_EPOCH && !isSuperseded() ->
                    scheduleRegister();
            case Outcome.Rejected(_, var message) -> onRejected.accept(message);
            case null, default -> {
                RepetitionLimiter.atInfo(
                                LOGGER,
                                "node registration failed; retrying",
                                String.valueOf(failure))
                        .addKeyValue(
                                "reason",
                                failure == null ? outcome : FailureCauses.describe(failure))
                        .log();
                scheduleRegister();
            }
        }
    }

    private void scheduleRegister() {
        schedule(this::register, registerBackoff.nextDelayMs());
    }

    private void onLeader(int leader) {
        if (leader == controllerId) {
            return;
        }
        if (leader == registration.nodeId()) {
            localHost.onSucceeded(controllerId, silentMs);
        }
        controllerId = leader;
        endSilence();
        connectBackoff.reset();
        failureDetector.reset();
        closeAttempt();
        connect();
    }

    private void endSilence() {
        silentMs = 0;
        hasTestedController = false;
    }

    /// Ratis notices a silent leader after up to twice its longest election timeout. The voters
    /// replace it sooner if they wait for a commit, so this submits an empty command.
    private void countSilence() {
        if (controllerId < 0 || controllerId == registration.nodeId() || nodeEpoch < 0) {
            return;
        }
        silentMs += HEARTBEAT_INTERVAL_MS;
        if (!hasTestedController
                && silentMs > HEARTBEAT_INTERVAL_MS
                && TimeUnit.MILLISECONDS.toNanos(silentMs) * TIMEOUT_TO_SILENCE_RATIO
                        >= timeoutNanos) {
            hasTestedController = true;
            if (failureDetector.isVoter()) {
                var _ = quorum.urgentBarrier();
            }
        }
    }

    private void onFirstResponse() {
        connectBackoff.reset();
        registerBackoff.reset();
        failureDetector.reset();
    }

    private void updateStaleness(HeartbeatResponse response) {
        if (response.remainingLeaderships() == null) {
            endStalenessIfCaughtUp();
        } else {
            staleUntilIndex = response.committedIndex();
            node.onMetadataStale(response.remainingLeaderships());
        }
    }

    /// A new controller needs time to see that the node is behind, so its response alone is not
    /// enough.
    private void endStalenessIfCaughtUp() {
        if (staleUntilIndex != NOT_STALE && quorum.appliedIndex() >= staleUntilIndex) {
            staleUntilIndex = NOT_STALE;
            node.onMetadataCurrent();
        }
    }

    private void closeAttempt() {
        var last = attempt;
        attempt = null;
        if (last != null) {
            last.disconnect();
        }
    }

    private void connect() {
        if (attempt != null || controllerId < 0 || nodeEpoch < 0) {
            return;
        }
        if (mustStayFenced()) {
            scheduleConnect();
            return;
        }
        attempt = new SessionAttempt(controllerId);
        try {
            attempt.open();
        } catch (RuntimeException e) {
            LOGGER.atDebug().setCause(e).log("failed to open a session; retrying");
            attempt = null;
            scheduleConnect();
        }
    }

    /// Among nodes of an earlier version that serve clients, this node must not become the leader
    /// of a partition, which it would not serve.
    private boolean mustStayFenced() {
        var self = registeredNode();
        return !wantsShutdown
                && self != null
                && self.fenced()
                && MinimumLevel.isServedBelowMinimum(quorum.image());
    }

    private void scheduleConnect() {
        long retry = ++lastRetry;
        schedule(
                () -> {
                    if (retry == lastRetry) {
                        connect();
                    }
                },
                connectBackoff.nextDelayMs());
    }

    private void onEnded(SessionAttempt ended, SessionEnd reason) {
        if (attempt != ended) {
            return;
        }
        attempt = null;
        (ended.responded ? LOGGER.atInfo() : LOGGER.atDebug())
                .addKeyValue("controller", ended.host)
                .addKeyValue("reason", reason)
                .log("session with the controller ended");
        if (reason != SessionEnd.BROKEN) {
            endSilence();
        }
        switch (reason) {
            case UNKNOWN_NODE -> onUnknownNode();
            case BROKEN -> {
                scheduleConnect();
                failureDetector.suspect(ended.host);
            }
            case NOT_CONTROLLER, REPLACED -> scheduleConnect();
        }
    }

    /// Registers again after a delay. The controller's image may be ahead of the local one, which
    /// will then show whether another process has taken this node id. A node that was removed from
    /// the quorum must not register again, and never passes the barrier.
    private void onUnknownNode() {
        var _ =
                quorum.urgentBarrier()
                        .whenComplete((_, failure) ->
                                schedule(
                                        failure == null
                                                ? this::scheduleRegister
                                                : this::onUnknownNode,
                                        failure == null ? 0 : RETRY_MS_MAX));
    }

    private boolean isUnresponsive(int host) {
        boolean responding = attempt != null && attempt.responded;
        return !responding && (controllerId == host || controllerId < 0);
    }

    private void tick() {
        if (isSuperseded()) {
            onRejected.accept(
                    "Node %s was started a second time or removed from the cluster; this process is stopping."
                            .formatted(registration.nodeId()));
            return;
        }
        directories = node.directories();
        syncTimes = node.syncTimes();
        countSilence();
        if (attempt == null) {
            endStalenessIfCaughtUp();
        } else if (System.nanoTime() - attempt.lastResponseNanos > timeoutNanos) {
            LOGGER.atInfo()
                    .addKeyValue("controller", attempt.host)
                    .log("no heartbeat response from the controller");
            closeAttempt();
            scheduleConnect();
        } else {
            attempt.sendHeartbeat();
        }
    }

    private boolean isSuperseded() {
        if (nodeEpoch < 0) {
            return false;
        }
        ClusterImage image = quorum.image();
        var known = image.node(registration.nodeId());
        return known == null
                || (!known.incarnation().equals(registration.incarnation())
                        && known.nodeEpoch() > nodeEpoch);
    }

    /// Closes the session, which the controller treats as the shutdown of this node.
    @Override
    public void close() {
        run(this::closeAttempt);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        registered.cancel(false);
    }
}
