package io.moldau.chaos.harness;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.timeline.ClusterSample;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Samples the cluster state several times per second. It retains a sample if the state has
/// changed, and otherwise one every five seconds.
final class ClusterSampler implements AutoCloseable {
    private static final long POLL_INTERVAL_MS = 250;
    private static final long RETAIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterMonitor monitor;
    private final Runnable tick;
    private final List<ClusterSample> samples = new ArrayList<>();
    private final Thread thread = Thread.ofVirtual().name("watch").unstarted(this::run);

    /// @param tick called about once per second
    ClusterSampler(ClusterMonitor monitor, Runnable tick) {
        this.monitor = monitor;
        this.tick = tick;
        thread.start();
    }

    private void run() {
        long tickNanos = System.nanoTime();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                monitor.refresh().ifPresent(this::addSample);
                if (System.nanoTime() - tickNanos > TimeUnit.SECONDS.toNanos(1)) {
                    tickNanos = System.nanoTime();
                    tick.run();
                }
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void addSample(ClusterSample sample) {
        if (samples.isEmpty() || shouldRetain(samples.getLast(), sample)) {
            samples.add(sample);
        }
    }

    private static boolean shouldRetain(ClusterSample last, ClusterSample next) {
        return next.nanos() - last.nanos() > RETAIN_INTERVAL_NANOS
                || next.controllerId() != last.controllerId()
                || !next.partitions().equals(last.partitions());
    }

    synchronized List<ClusterSample> samples() {
        return List.copyOf(samples);
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
