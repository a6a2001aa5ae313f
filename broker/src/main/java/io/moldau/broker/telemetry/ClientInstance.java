package io.moldau.broker.telemetry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/// The telemetry state of one client instance: its subscription, the times of its last requests,
/// and its latest metric values. Not thread-safe.
final class ClientInstance {
    /// A client that sends nothing for this many push intervals has stopped or now uses another
    /// node.
    private static final int INTERVALS_KEPT = 3;

    private static final long KEPT_MS_MIN = 60_000;
    private static final long NEVER = Long.MIN_VALUE;

    private final Map<Series, Double> figures = new HashMap<>();
    private Sender sender;
    private Wish wish;
    private Subscriptions wishedBy;
    private long askedMs = NEVER;
    private long pushedMs = NEVER;
    private long seenMs;
    private Errors lastError = Errors.NONE;
    private boolean hasEnded;
    private int leftOut;

    ClientInstance(Sender sender, Subscriptions subscriptions, long nowMs) {
        this.sender = sender;
        wishedBy = subscriptions;
        wish = subscriptions.of(sender);
        seenMs = nowMs;
    }

    /// Records a request from the client, and resolves its subscription again if its connection or
    /// the subscriptions have changed.
    @SuppressWarnings("ReferenceEquality") // Each change creates a new instance.
    void meet(Sender now, Subscriptions subscriptions, long nowMs) {
        seenMs = nowMs;
        if (wishedBy != subscriptions || !sender.equals(now)) {
            sender = now;
            wishedBy = subscriptions;
            wish = subscriptions.of(now);
        }
    }

    /// Returns true if a GetTelemetrySubscriptions request is accepted: once per push interval, and
    /// after an error that requires the client to fetch its subscription again.
    boolean mayAsk(long nowMs) {
        boolean isDue = hasPassed(Math.max(askedMs, pushedMs), nowMs);
        if (isDue) {
            askedMs = nowMs;
        } else if (lastError != Errors.UNKNOWN_SUBSCRIPTION_ID
                && lastError != Errors.UNSUPPORTED_COMPRESSION_TYPE) {
            lastError = Errors.THROTTLING_QUOTA_EXCEEDED;
            return false;
        }
        lastError = Errors.NONE;
        return true;
    }

    /// Validates a push, without parsing its metrics, and returns the error or NONE.
    Errors onPush(Push push, int bytesMax, long nowMs) {
        lastError = judge(push, bytesMax, nowMs);
        hasEnded |= push.isLast();
        return lastError;
    }

    private Errors judge(Push push, int bytesMax, long nowMs) {
        if (hasEnded) {
            return Errors.INVALID_REQUEST;
        }
        boolean isDue = askedMs > pushedMs || hasPassed(pushedMs, nowMs);
        if (isDue) {
            pushedMs = nowMs;
        } else if (!push.isLast()) {
            return Errors.THROTTLING_QUOTA_EXCEEDED;
        }
        if (push.wishId() != wish.id()) {
            return Errors.UNKNOWN_SUBSCRIPTION_ID;
        }
        if (push.compression() < 0 || push.compression() >= CompressionType.values().length) {
            return Errors.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return push.metrics().remaining() > bytesMax ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
    }

    private boolean hasPassed(long sinceMs, long nowMs) {
        return sinceMs == NEVER || nowMs - sinceMs >= wish.intervalMs();
    }

    /// Stores the samples of a push. They replace all gauges, and a delta is added to the previous
    /// value of its series.
    ///
    /// @param seriesMax the maximum number of series for this client; further series are dropped
    void take(List<Figure> told, int seriesMax) {
        figures.keySet().removeIf(series -> !series.grows());
        leftOut = 0;
        for (var figure : told) {
            var before = figures.get(figure.series());
            if (before == null && figures.size() >= seriesMax) {
                leftOut++;
            } else {
                double base = before != null && figure.isGrowth() ? before : 0;
                figures.put(figure.series(), base + figure.value());
            }
        }
    }

    boolean isGone(long nowMs) {
        return nowMs - seenMs > Math.max(KEPT_MS_MIN, (long) INTERVALS_KEPT * wish.intervalMs());
    }

    Sender sender() {
        return sender;
    }

    Wish wish() {
        return wish;
    }

    /// Returns the number of series in the last push that were dropped because of the limit.
    int leftOut() {
        return leftOut;
    }

    /// Returns the latest value of each series.
    Map<Series, Double> figures() {
        return figures;
    }
}
