package io.moldau.broker.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Tracks how long a connection has been idle. It uses one timer, which is rescheduled only when it
/// fires.
final class IdleTracker {
    private final Channel channel;
    private final long idleMsMax;
    private long lastActivityNanos = System.nanoTime();
    private long pendingBytes;
    private long progressBytes;
    private Future<?> timer;

    /// @param idleMsMax the idle timeout; negative to disable it
    IdleTracker(Channel channel, long idleMsMax) {
        this.channel = channel;
        this.idleMsMax = idleMsMax;
    }

    void recordActivity() {
        lastActivityNanos = System.nanoTime();
    }

    long idleMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastActivityNanos);
    }

    /// Runs `onIdle` once the connection has been idle for the configured time.
    ///
    /// @param mayBeIdle returns false while the client is waiting for the broker
    void start(BooleanSupplier mayBeIdle, Runnable onIdle) {
        if (idleMsMax >= 0) {
            schedule(idleMsMax, mayBeIdle, onIdle);
        }
    }

    private void schedule(long delayMs, BooleanSupplier mayBeIdle, Runnable onIdle) {
        timer =
                channel.eventLoop()
                        .schedule(() -> check(mayBeIdle, onIdle), delayMs, TimeUnit.MILLISECONDS);
    }

    private void check(BooleanSupplier mayBeIdle, Runnable onIdle) {
        if (!mayBeIdle.getAsBoolean() || writesProgressed()) {
            recordActivity();
        }
        long remainingMs = idleMsMax - idleMs();
        if (remainingMs <= 0) {
            onIdle.run();
        } else {
            schedule(remainingMs, mayBeIdle, onIdle);
        }
    }

    /// Returns true if pending responses made progress since the last check. A client that reads a
    /// large response slowly is not idle.
    private boolean writesProgressed() {
        var outbound = channel.unsafe().outboundBuffer();
        if (outbound == null) {
            return false;
        }
        long pending = outbound.totalPendingWriteBytes();
        long progress = outbound.currentProgress();
        boolean progressed = pending != pendingBytes || progress != progressBytes;
        pendingBytes = pending;
        progressBytes = progress;
        return progressed;
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
