package io.moldau.broker.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Tracks how long a connection has been idle. It uses one timer, which is rescheduled only when it
/// fires.
final class Activity {
    private final Channel channel;
    private final long idleMsMax;
    private long lastNanos = System.nanoTime();
    private long pendingBytes;
    private long progressBytes;
    private Future<?> timer;

    /// @param idleMsMax the idle timeout; negative to disable it
    Activity(Channel channel, long idleMsMax) {
        this.channel = channel;
        this.idleMsMax = idleMsMax;
    }

    void touch() {
        lastNanos = System.nanoTime();
    }

    long silentMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastNanos);
    }

    /// Runs `onIdle` once the connection has been idle for the configured time.
    ///
    /// @param mayBeIdle returns false while the client is waiting for the broker
    void watch(BooleanSupplier mayBeIdle, Runnable onIdle) {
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
        if (!mayBeIdle.getAsBoolean() || answersMoved()) {
            touch();
        }
        long leftMs = idleMsMax - silentMs();
        if (leftMs <= 0) {
            onIdle.run();
        } else {
            schedule(leftMs, mayBeIdle, onIdle);
        }
    }

    /// Returns true if pending responses made progress since the last check. A client that reads a
    /// large response slowly is not idle.
    private boolean answersMoved() {
        var waiting = channel.unsafe().outboundBuffer();
        if (waiting == null) {
            return false;
        }
        long pending = waiting.totalPendingWriteBytes();
        long progress = waiting.currentProgress();
        boolean moved = pending != pendingBytes || progress != progressBytes;
        pendingBytes = pending;
        progressBytes = progress;
        return moved;
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
