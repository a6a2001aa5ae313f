package io.moldau.quorum.replication;

import io.moldau.quorum.replication.QuorumStream.MessageType;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.NullMarked;

/// Sends the leader's heartbeats to a voter on its [QuorumStream], for as long as an append would
/// tell that voter nothing new. Such a heartbeat only restarts the election timer, and wakes no
/// thread but the two event loops.
///
/// It stops at the first change or missing response, and [PipelinedAppender] sends the heartbeat
/// that is then due as an append. Thread-safe.
@NullMarked
final class IdleHeartbeats {
    private static final long INTERVAL_NANOS =
            TimeUnit.MILLISECONDS.toNanos(PipelinedAppender.HEARTBEAT_INTERVAL_MS);

    /// An append follows after this many, because its headers carry the `PeerGuard`'s description.
    private static final int CONSECUTIVE_MAX = 40;

    private final LogAppender appender;
    private final ScheduledExecutorService loop;
    private final QuorumStream stream;
    private final LongSupplier indexSum;
    private final Runnable onStopped;

    private volatile boolean isRunning;

    /// Confined to the event loop.
    private boolean awaitsResponse;

    /// @param indexSum see [RaftLink#indexSum]
    IdleHeartbeats(
            LogAppender appender,
            ScheduledExecutorService loop,
            QuorumStream stream,
            LongSupplier indexSum,
            Runnable onStopped) {
        this.appender = appender;
        this.loop = loop;
        this.stream = stream;
        this.indexSum = indexSum;
        this.onStopped = onStopped;
    }

    boolean isRunning() {
        return isRunning;
    }

    /// Called by the appender's thread.
    ///
    /// @param knownSum the index sum before the heartbeat that the follower has just acknowledged
    void start(long knownSum) {
        if (!isRunning && indexSum.getAsLong() == knownSum) {
            isRunning = true;
            schedule(knownSum, CONSECUTIVE_MAX);
        }
    }

    /// The heartbeats of all voters are due together, so that the event loop wakes once.
    private void schedule(long knownSum, int remaining) {
        long delayNanos = INTERVAL_NANOS - Math.floorMod(System.nanoTime(), INTERVAL_NANOS);
        try {
            var _ =
                    loop.schedule(
                            () -> onDue(knownSum, remaining), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            isRunning = false; // The node is stopping.
        }
    }

    private void onDue(long knownSum, int remaining) {
        if (remaining == 0
                || awaitsResponse
                || indexSum.getAsLong() != knownSum
                || !appender.isRunning()) {
            isRunning = false;
            onStopped.run();
            return;
        }

        awaitsResponse = true;
        appender.getFollower().updateLastRpcSendTime(true);
        stream.send(MessageType.HEARTBEAT, 0);
        schedule(knownSum, remaining - 1);
    }

    /// Handles a [MessageType#HEARTBEAT] of the follower, on the event loop.
    void onResponse() {
        if (awaitsResponse) {
            awaitsResponse = false;
            appender.getFollower().updateLastRpcResponseTime();
        }
    }
}
