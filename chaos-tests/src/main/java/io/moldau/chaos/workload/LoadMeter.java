package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.LoadSample;
import io.moldau.chaos.timeline.RunClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Samples the throughput, latency and lag of the clients once per second. Thread-safe.
final class LoadMeter implements AutoCloseable {
    private static final LoadSample EMPTY = new LoadSample(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final RunClock clock;
    private final LongSupplier lag;
    private final LongAdder sent = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder polled = new LongAdder();
    private final LatencyHistogram latencies = new LatencyHistogram();
    private final List<LoadSample> samples = new ArrayList<>();
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("load-meter").factory());

    /// @param lag supplies the number of acknowledged records that have not been consumed
    LoadMeter(RunClock clock, LongSupplier lag) {
        this.clock = clock;
        this.lag = lag;
    }

    void start() {
        var _ = ticker.scheduleAtFixedRate(this::tick, 1, 1, TimeUnit.SECONDS);
    }

    void onSent(int records) {
        sent.add(records);
    }

    void onAcknowledged(long nanos) {
        acknowledged.increment();
        latencies.add(nanos / 1_000);
    }

    void onFailed() {
        failed.increment();
    }

    void onUnknown() {
        unknown.increment();
    }

    void onPolled(int records) {
        polled.add(records);
    }

    private synchronized void tick() {
        int second = (int) TimeUnit.NANOSECONDS.toSeconds(clock.nanos());
        var quantiles = latencies.snapshotAndReset();
        samples.add(
                new LoadSample(
                        second,
                        sent.sumThenReset(),
                        acknowledged.sumThenReset(),
                        failed.sumThenReset(),
                        unknown.sumThenReset(),
                        quantiles[0],
                        quantiles[1],
                        quantiles[2],
                        polled.sumThenReset(),
                        lag.getAsLong()));
    }

    /// Returns the sample of the last full second, or zeros if there is none yet.
    synchronized LoadSample last() {
        return samples.isEmpty() ? EMPTY : samples.getLast();
    }

    synchronized List<LoadSample> samples() {
        return List.copyOf(samples);
    }

    @Override
    public void close() {
        ticker.shutdownNow();
    }
}
