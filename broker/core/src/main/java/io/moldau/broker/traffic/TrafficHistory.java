package io.moldau.broker.traffic;

import io.moldau.env.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// This node's rates in the last hour, in at most 20 KB. Thread-safe.
///
/// Samples are taken at multiples of [#INTERVAL_MS] on the wall clock, so that those of different
/// nodes can be added.
public final class TrafficHistory {
    public static final long INTERVAL_MS = 10_000;
    public static final int SAMPLES_MAX = 360;

    private final NodeTraffic traffic;
    private final RequestTimes times;
    private final Clock clock;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private TrafficStats previous;
    private @Nullable DurationStats previousProduce;
    private long previousNanos;

    /// The rates are per second. The latencies are NaN without produce requests.
    ///
    /// @param atMs the end of the interval
    public record Sample(
            long atMs,
            float recordsIn,
            float bytesIn,
            float bytesOut,
            float produceP50Ms,
            float produceP99Ms) {}

    public TrafficHistory(NodeTraffic traffic, RequestTimes times, Clock clock) {
        this.traffic = traffic;
        this.times = times;
        this.clock = clock;
        this.previous = traffic.totals();
        this.previousProduce = times.total(ApiKeys.PRODUCE);
        this.previousNanos = clock.monotonicNanos();
    }

    /// Returns the time until [#sample()] is due, which is at least half an interval.
    public long delayMs() {
        long nowMs = clock.wallMs();
        return nearestSampleMs(nowMs) + INTERVAL_MS - nowMs;
    }

    public static long nearestSampleMs(long nowMs) {
        return Math.floorDiv(nowMs + INTERVAL_MS / 2, INTERVAL_MS) * INTERVAL_MS;
    }

    /// Adds the averages since the previous call.
    public synchronized void sample() {
        long atMs = nearestSampleMs(clock.wallMs());
        long nowNanos = clock.monotonicNanos();
        float seconds = Math.max(1, nowNanos - previousNanos) / 1e9f;
        var current = traffic.totals();
        var produce = times.total(ApiKeys.PRODUCE);
        var latencies =
                produce == null || previousProduce == null
                        ? produce
                        : produce.since(previousProduce);
        // A later sample exists if the wall clock was set back.
        samples.removeIf(
                old -> old.atMs() >= atMs || old.atMs() <= atMs - SAMPLES_MAX * INTERVAL_MS);
        samples.add(
                new Sample(
                        atMs,
                        (float) (current.recordsIn() - previous.recordsIn()) / seconds,
                        (float) (current.bytesIn() - previous.bytesIn()) / seconds,
                        (float) (current.bytesOut() - previous.bytesOut()) / seconds,
                        quantileMs(latencies, 0.5),
                        quantileMs(latencies, 0.99)));
        previous = current;
        previousProduce = produce;
        previousNanos = nowNanos;
    }

    private static float quantileMs(@Nullable DurationStats latencies, double quantile) {
        return latencies == null ? Float.NaN : (float) (latencies.quantileSeconds(quantile) * 1000);
    }

    /// Returns the samples, oldest first.
    public synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }
}
