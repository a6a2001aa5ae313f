package io.moldau.quorum.session;

import io.moldau.peer.PeerChannels;
import io.moldau.peer.ProbeResult;
import io.moldau.quorum.MetadataQuorum;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a crashed controller after its session fails. It probes the controller's port and, if
/// the connection is refused, starts an election after this node's delay in the election order.
///
/// Confined to the session thread.
final class LeaderFailureDetector {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeSession.class);
    private static final long PROBE_TIMEOUT_MS = 500;
    private static final long PROBE_RETRY_MS = 25;
    private static final int NO_NODE = -1;

    /// The minimum time before reacting to the same controller again. By then this node's election
    /// delay has passed and Ratis's own timeouts apply, so a repetition matters only if no voter
    /// has started an election.
    private static final long REPEAT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final MetadataQuorum quorum;
    private final Supplier<PeerChannels> channels;
    private final Scheduler scheduler;
    private final IntPredicate isUnresponsive;
    private int failedNodeId = NO_NODE;
    private int probedNodeId = NO_NODE;
    private long detectedNanos;

    /// Runs a task on the session's thread.
    @FunctionalInterface
    interface Scheduler {
        void run(Runnable task, long delayMs);
    }

    /// @param isUnresponsive tests whether a node is still considered the controller and has not
    ///   responded since
    LeaderFailureDetector(
            MetadataQuorum quorum,
            Supplier<PeerChannels> channels,
            Scheduler scheduler,
            IntPredicate isUnresponsive) {
        this.quorum = quorum;
        this.channels = channels;
        this.scheduler = scheduler;
        this.isUnresponsive = isUnresponsive;
    }

    /// Starts probing a controller that may have crashed. A refused connection confirms the crash.
    void suspect(int host) {
        if (!isRecentlyDetected(host) && probedNodeId != host) {
            probedNodeId = host;
            probe(host, System.nanoTime() + REPEAT_AFTER_NANOS);
        }
    }

    private void probe(int host, long untilNanos) {
        // Run both concurrently to shorten the failover.
        var probe = channels.get().probe(quorum.addressOf(host), PROBE_TIMEOUT_MS);
        var electionDelay = quorum.electionDelayMs(host);
        var _ =
                probe.thenAccept(result -> {
                    if (result == ProbeResult.REFUSED) {
                        scheduler.run(() -> onRefused(host, electionDelay), 0);
                    } else {
                        scheduler.run(() -> probeAgain(host, untilNanos), PROBE_RETRY_MS);
                    }
                });
    }

    private void onRefused(int host, CompletableFuture<OptionalLong> electionDelay) {
        probedNodeId = NO_NODE;
        var _ =
                electionDelay.thenAccept(
                        delayMs -> scheduler.run(() -> onFailureDetected(host, delayMs), 0));
    }

    /// The port of a killed process keeps accepting connections until the operating system has
    /// cleaned the process up.
    private void probeAgain(int host, long untilNanos) {
        if (probedNodeId == host && isUnresponsive.test(host) && System.nanoTime() < untilNanos) {
            probe(host, untilNanos);
        } else if (probedNodeId == host) {
            probedNodeId = NO_NODE;
        }
    }

    private void onFailureDetected(int host, OptionalLong delayMs) {
        if (!isUnresponsive.test(host) || isRecentlyDetected(host)) {
            return;
        }
        if (failedNodeId != host) {
            LOGGER.atInfo()
                    .addKeyValue("controller", host)
                    .log("the controller has terminated: connection refused");
        }
        failedNodeId = host;
        detectedNanos = System.nanoTime();
        delayMs.ifPresent(delay -> scheduler.run(() -> startElection(host), delay));
    }

    private void startElection(int host) {
        if (isUnresponsive.test(host)) {
            var _ = quorum.forceElection(host);
        }
    }

    /// Resets the detector, because there is a new controller or the same one has responded.
    void reset() {
        failedNodeId = NO_NODE;
        probedNodeId = NO_NODE;
    }

    private boolean isRecentlyDetected(int host) {
        return host == failedNodeId && System.nanoTime() - detectedNanos < REPEAT_AFTER_NANOS;
    }
}
