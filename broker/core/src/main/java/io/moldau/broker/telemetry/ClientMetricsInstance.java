package io.moldau.broker.telemetry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/// The telemetry state of one client instance: its subscription, the times of its last requests,
/// and its latest metric values. Not thread-safe.
final class ClientMetricsInstance {
    /// A client that sends nothing for this many push intervals has stopped or now uses another
    /// node.
    private static final int EXPIRY_INTERVALS = 3;

    private static final long EXPIRY_MS_MIN = 60_000;
    private static final long NEVER = Long.MIN_VALUE;

    /// The heap of an instance and of a series, without their text.
    private static final int INSTANCE_BYTES = 512;

    private static final int SERIES_BYTES = 320;

    private final Map<MetricSeries, Double> metrics = new HashMap<>();
    private TelemetrySender sender;
    private ResolvedSubscription subscription;
    private ClientMetricsSubscriptions resolvedFrom;
    private long lastGetMs = NEVER;
    private long lastPushMs = NEVER;
    private long lastRequestMs;
    private Errors lastError = Errors.NONE;
    private boolean isTerminated;
    private int droppedSeries;
    private long seriesBytes;

    ClientMetricsInstance(
            TelemetrySender sender, ClientMetricsSubscriptions subscriptions, long nowMs) {
        this.sender = sender;
        resolvedFrom = subscriptions;
        subscription = subscriptions.of(sender);
        lastRequestMs = nowMs;
    }

    /// Records a request from the client, and resolves its subscription again if its connection or
    /// the subscriptions have changed.
    @SuppressWarnings("ReferenceEquality") // Each change creates a new instance.
    void onRequest(
            TelemetrySender currentSender, ClientMetricsSubscriptions subscriptions, long nowMs) {
        lastRequestMs = nowMs;
        if (resolvedFrom != subscriptions || !sender.equals(currentSender)) {
            sender = currentSender;
            resolvedFrom = subscriptions;
            subscription = subscriptions.of(currentSender);
        }
    }

    /// Returns true if a GetTelemetrySubscriptions request is accepted: once per push interval, and
    /// after an error that requires the client to fetch its subscription again.
    boolean tryAcceptGet(long nowMs) {
        boolean isDue = hasIntervalElapsed(Math.max(lastGetMs, lastPushMs), nowMs);
        if (isDue) {
            lastGetMs = nowMs;
        } else if (lastError != Errors.UNKNOWN_SUBSCRIPTION_ID
                && lastError != Errors.UNSUPPORTED_COMPRESSION_TYPE) {
            lastError = Errors.THROTTLING_QUOTA_EXCEEDED;
            return false;
        }
        lastError = Errors.NONE;
        return true;
    }

    /// Validates a push, without parsing its metrics, and returns the error or NONE.
    Errors onPush(TelemetryPush push, int bytesMax, long nowMs) {
        lastError = validatePush(push, bytesMax, nowMs);
        isTerminated |= push.isTerminating();
        return lastError;
    }

    private Errors validatePush(TelemetryPush push, int bytesMax, long nowMs) {
        if (isTerminated) {
            return Errors.INVALID_REQUEST;
        }
        boolean isDue = lastGetMs > lastPushMs || hasIntervalElapsed(lastPushMs, nowMs);
        if (isDue) {
            lastPushMs = nowMs;
        } else if (!push.isTerminating()) {
            return Errors.THROTTLING_QUOTA_EXCEEDED;
        }
        if (push.subscriptionId() != subscription.id()) {
            return Errors.UNKNOWN_SUBSCRIPTION_ID;
        }
        if (push.compression() < 0 || push.compression() >= CompressionType.values().length) {
            return Errors.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return push.metrics().remaining() > bytesMax ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
    }

    private boolean hasIntervalElapsed(long sinceMs, long nowMs) {
        return sinceMs == NEVER || nowMs - sinceMs >= subscription.intervalMs();
    }

    /// Stores the samples of a push. They replace all gauges, and a delta is added to the previous
    /// value of its series.
    ///
    /// @param seriesMax the maximum number of series for this client; further series are dropped
    /// @param bytesMax likewise for [#heapBytes]
    void update(List<MetricSample> samples, int seriesMax, long bytesMax) {
        metrics.keySet().removeIf(series -> !series.isCounter());
        seriesBytes = metrics.keySet().stream().mapToLong(ClientMetricsInstance::bytesOf).sum();
        droppedSeries = 0;
        for (var sample : samples) {
            var previous = metrics.get(sample.series());
            long added = previous == null ? bytesOf(sample.series()) : 0;
            if (previous == null
                    && (metrics.size() >= seriesMax || heapBytes() + added > bytesMax)) {
                droppedSeries++;
            } else {
                seriesBytes += added;
                double base = previous != null && sample.isDelta() ? previous : 0;
                metrics.put(sample.series(), base + sample.value());
            }
        }
    }

    private static long bytesOf(MetricSeries series) {
        return SERIES_BYTES
                + series.name().length()
                + series.labels().stream().mapToLong(label -> 8 + label.length()).sum();
    }

    long heapBytes() {
        return INSTANCE_BYTES
                + sender.clientId().length()
                + sender.softwareName().length()
                + sender.softwareVersion().length()
                + seriesBytes;
    }

    boolean isExpired(long nowMs) {
        return nowMs - lastRequestMs
                > Math.max(EXPIRY_MS_MIN, (long) EXPIRY_INTERVALS * subscription.intervalMs());
    }

    TelemetrySender sender() {
        return sender;
    }

    ResolvedSubscription subscription() {
        return subscription;
    }

    /// Returns the number of series in the last push that were dropped because of the limit.
    int droppedSeries() {
        return droppedSeries;
    }

    /// Returns the latest value of each series.
    Map<MetricSeries, Double> metrics() {
        return metrics;
    }
}
