package io.moldau.quorum.session;

import io.moldau.peer.Backoff;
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

/// Detects a crashed controller after its session has broken. It probes the controller's port and,
/// if the connection is refused, starts an election after this node's delay in the election order.
///
/// Each probe remains in the accept queue of a controller that is paused or overloaded. Only voters
/// probe, since no other node can start an election, with one probe in flight and a backoff that
/// lasts until a controller responds.
///
/// Confined to the session thread.
final class LeaderFailureDetector {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeSession.class);
    private static final long PROBE_TIMEOUT_MS = 500;
    private static final long PROBE_BACKOFF_MS_MIN = 25;
    private static final long PROBE_BACKOFF_MS_MAX = 5_000;
    private static final int NO_NODE = -1;

    /// The minimum time before reacting to the same controller again. By then this node's election
    /// delay has passed and Ratis's own timeouts apply, so a repetition matters only if no voter
    /// has started an election.
    private static final long REPEAT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final MetadataQuorum quorum;
    private final int nodeId;
    private final Supplier<PeerChannels> channels;
    private final Scheduler scheduler;
    private final IntPredicate isUnresponsive;
    private final Backoff backoff = new Backoff(PROBE_BACKOFF_MS_MIN, PROBE_BACKOFF_MS_MAX);
    private int failedNodeId = NO_NODE;
    private long detectedNanos;
    private boolean isProbing;

    /// Identifies the probes since the last [#reset()]. The results of earlier ones are ignored.
    private long round;

    /// Runs a task on the session's thread.
    @FunctionalInterface
    interface Scheduler {
        void run(Runnable task, long delayMs);
    }

    /// @param isUnresponsive tests whether a node is still considered the controller and has not
    ///   responded since
    LeaderFailureDetector(
            MetadataQuorum quorum,
            int nodeId,
            Supplier<PeerChannels> channels,
            Scheduler scheduler,
            IntPredicate isUnresponsive) {
        this.quorum = quorum;
        this.nodeId = nodeId;
        this.channels = channels;
        this.scheduler = scheduler;
        this.isUnresponsive = isUnresponsive;
    }

    /// Starts probing a controller that may have crashed. A refused connection confirms the crash.
    void suspect(int host) {
        if (host != nodeId && !isProbing && !isRecentlyDetected(host) && isVoter()) {
            probe(host);
        }
    }

    boolean isVoter() {
        return quorum.membership().voters().stream().anyMatch(voter -> voter.nodeId() == nodeId);
    }

    private void probe(int host) {
        // Run both concurrently to shorten the failover.
        var probe = channels.get().probe(quorum.addressOf(host), PROBE_TIMEOUT_MS);
        var electionDelay = quorum.electionDelayMs(host);
        isProbing = true;
        long probeRound = round;
        var _ =
                probe.thenAccept(result ->
                        scheduler.run(() -> onResult(probeRound, host, result, electionDelay), 0));
    }

    private void onResult(
            long probeRound,
            int host,
            ProbeResult result,
            CompletableFuture<OptionalLong> electionDelay) {
        if (probeRound != round) {
            return;
        }
        if (result == ProbeResult.REFUSED) {
            isProbing = false;
            var _ =
                    electionDelay.thenAccept(
                            delayMs -> scheduler.run(() -> onFailureDetected(host, delayMs), 0));
        } else {
            scheduler.run(() -> probeAgain(probeRound, host), backoff.nextDelayMs());
        }
    }

    /// The port of a killed process keeps accepting connections until the operating system has
    /// cleaned the process up.
    private void probeAgain(long probeRound, int host) {
        if (probeRound == round) {
            isProbing = false;
            if (isUnresponsive.test(host)) {
                suspect(host);
            }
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
        isProbing = false;
        round++;
        backoff.reset();
    }

    private boolean isRecentlyDetected(int host) {
        return host == failedNodeId && System.nanoTime() - detectedNanos < REPEAT_AFTER_NANOS;
    }
}
