package io.moldau.quorum.session;

import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.session.SessionHost.Answer;
import io.moldau.quorum.session.SessionHost.Beat;
import io.moldau.quorum.session.SessionHost.Handle;
import io.moldau.quorum.session.SessionHost.Hello;
import io.moldau.quorum.session.SessionHost.SessionClient;
import io.moldau.quorum.session.SessionHost.SessionEnd;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this node and keeps a session with the current quorum leader for as long as the node
/// runs, like Kafka's `BrokerLifecycleManager`.
///
/// A failed session indicates to each side that the other may have crashed. This side then probes
/// the controller's port, and starts an election if the connection is refused ([Suspicion]).
///
/// All state is confined to one thread; the public methods may be called from any thread.
public final class NodeSession implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeSession.class);
    private static final long BEAT_MS = 250;
    private static final long RETRY_MS = 50;
    private static final long RETRY_MS_LATER = 400;
    private static final int QUICK_RETRIES = 10;

    private final MetadataQuorum quorum;
    private final Supplier<PeerChannels> channels;
    private final SessionHost self;
    private final Registration registration;
    private final LongSupplier visibleIndex;
    private final long timeoutNanos;
    private final Consumer<String> expelled;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("node-session").daemon(true).factory());
    private final CompletableFuture<Long> registered = new CompletableFuture<>();
    private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
    private final AtomicBoolean beatWanted = new AtomicBoolean();
    private final Suspicion suspicion;

    private volatile long nodeEpoch = -1;
    private volatile int controllerId = -1;
    private @Nullable Link link;
    private boolean connectWaits;
    private int retries;
    private boolean wantsShutdown;

    /// One session attempt. Events that arrive after it has ended are ignored.
    private final class Link implements SessionClient {
        private final int host;
        private @Nullable Handle handle;
        private long heardNanos = System.nanoTime();
        private boolean answered;

        private Link(int host) {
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
            beat();
        }

        private void beat() {
            if (handle != null) {
                handle.beat(
                        new Beat(quorum.appliedIndex(), visibleIndex.getAsLong(), wantsShutdown));
            }
        }

        @Override
        public void answer(Answer answer) {
            run(() -> {
                heardNanos = System.nanoTime();
                if (!answered && link == this) {
                    onFirstAnswer();
                }
                answered = true;
                if (link == this && wantsShutdown && answer.shutdownWaiting() == 0) {
                    handedOver.complete(null);
                }
            });
        }

        @Override
        public void ended(SessionEnd why) {
            run(() -> onEnded(this, why));
        }

        private void hangUp() {
            if (handle != null) {
                handle.broken();
            }
        }
    }

    private NodeSession(
            MetadataQuorum quorum,
            Supplier<PeerChannels> channels,
            SessionHost self,
            Registration registration,
            LongSupplier visibleIndex,
            long timeoutMs,
            Consumer<String> expelled) {
        this.quorum = quorum;
        this.channels = channels;
        this.self = self;
        this.registration = registration;
        this.visibleIndex = visibleIndex;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.expelled = expelled;
        this.suspicion = new Suspicion(quorum, channels, this::later, this::isMissed);
    }

    /// Starts registering the node.
    ///
    /// @param channels called only when another node is the leader
    /// @param self hosts the session while this node is the leader
    /// @param visibleIndex returns the index up to which this node's clients see the metadata
    /// @param timeoutMs how long to wait for a heartbeat response before opening a new session
    /// @param expelled receives a one-sentence message if the cluster rejects or supersedes this
    ///     process
    public static NodeSession open(
            MetadataQuorum quorum,
            Supplier<PeerChannels> channels,
            SessionHost self,
            Registration registration,
            LongSupplier visibleIndex,
            long timeoutMs,
            Consumer<String> expelled) {
        var session =
                new NodeSession(
                        quorum, channels, self, registration, visibleIndex, timeoutMs, expelled);
        session.run(session::register);
        quorum.onLeaderChanged((_, leader, _) -> session.run(() -> session.onLeader(leader)));
        var _ =
                session.thread.scheduleWithFixedDelay(
                        () -> session.run(session::tick), BEAT_MS, BEAT_MS, TimeUnit.MILLISECONDS);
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
        if (beatWanted.compareAndSet(false, true)) {
            run(() -> {
                beatWanted.set(false);
                if (link != null) {
                    link.beat();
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
            if (link != null) {
                link.beat();
            }
        });
        return handedOver.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS);
    }

    private SessionHost hostOf(int nodeId) {
        return nodeId == registration.nodeId()
                ? self
                : new RemoteHost(
                        channels.get().to(quorum.addressOf(nodeId)), quorum.image().clusterId());
    }

    // ---- Session thread ----

    private void run(Runnable task) {
        later(task, 0);
    }

    private void later(Runnable task, long delayMs) {
        try {
            var _ =
                    thread.schedule(
                            () -> Tasks.runSafely(task, LOGGER, "session step failed"),
                            delayMs,
                            TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOGGER.atDebug().setCause(closed).log("session is closed");
        }
    }

    private void register() {
        var known = known();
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
        return CompletableFuture.allOf(
                        registration.beforeSession().stream()
                                .map(quorum::submit)
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> outcome);
    }

    private @Nullable NodeImage known() {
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
            case Outcome.Refused(var error, _)
                    when error == Errors.STALE_BROKER_EPOCH && !isSuperseded() ->
                    later(this::register, RETRY_MS);
            case Outcome.Refused(_, var message) -> expelled.accept(message);
            case null, default -> {
                LOGGER.atInfo().setCause(failure).log("node registration failed; retrying");
                later(this::register, RETRY_MS);
            }
        }
    }

    private void onLeader(int leader) {
        if (leader == controllerId) {
            return;
        }
        controllerId = leader;
        retries = 0;
        suspicion.dispel();
        dropLink();
        connect();
    }

    private void onFirstAnswer() {
        retries = 0;
        suspicion.dispel();
    }

    private void dropLink() {
        var last = link;
        link = null;
        if (last != null) {
            last.hangUp();
        }
    }

    private void connect() {
        if (link != null || controllerId < 0 || nodeEpoch < 0) {
            return;
        }
        link = new Link(controllerId);
        try {
            link.open();
        } catch (RuntimeException e) {
            LOGGER.atDebug().setCause(e).log("failed to open a session; retrying");
            link = null;
            connectLater();
        }
    }

    private void connectLater() {
        if (!connectWaits) {
            connectWaits = true;
            later(
                    () -> {
                        connectWaits = false;
                        connect();
                    },
                    retries++ < QUICK_RETRIES ? RETRY_MS : RETRY_MS_LATER);
        }
    }

    private void onEnded(Link ended, SessionEnd why) {
        if (link != ended) {
            return;
        }
        link = null;
        (ended.answered ? LOGGER.atInfo() : LOGGER.atDebug())
                .addKeyValue("controller", ended.host)
                .addKeyValue("why", why)
                .log("session with the controller ended");
        switch (why) {
            case UNKNOWN_NODE -> onUnknown();
            case BROKEN -> {
                suspect(ended.host);
                connectLater();
            }
            case NOT_CONTROLLER, REPLACED -> connectLater();
        }
    }

    /// Registers again after a delay. The controller's image may be ahead of the local one, which
    /// will then show whether another process has taken this node id.
    private void onUnknown() {
        later(this::register, RETRY_MS);
    }

    private void suspect(int host) {
        if (host != registration.nodeId()) {
            suspicion.suspect(host);
        }
    }

    private boolean isMissed(int host) {
        boolean answers = link != null && link.answered;
        return !answers && (controllerId == host || controllerId < 0);
    }

    private void tick() {
        if (isSuperseded()) {
            expelled.accept(
                    "Node %s was started a second time or removed from the cluster; this process is stopping."
                            .formatted(registration.nodeId()));
            return;
        }
        if (link == null) {
            connect();
        } else if (System.nanoTime() - link.heardNanos > timeoutNanos) {
            int host = link.host;
            LOGGER.atInfo().addKeyValue("controller", host).log("no heartbeat response from the controller");
            dropLink();
            suspect(host);
        } else {
            link.beat();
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
        run(this::dropLink);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        registered.cancel(false);
    }
}
