package io.moldau.quorum;

import io.moldau.quorum.progress.ProgressTracker;
import io.moldau.quorum.progress.ProgressTracker.Sample;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Samples the progress of this node's log and state machine on a thread of its own, so that
/// appends pay nothing for it. The other methods never wait for Ratis.
final class ProgressMonitor implements AutoCloseable {
    private static final long NOT_SAMPLING = Long.MIN_VALUE;

    private final Supplier<@Nullable RaftNode> node;
    private final AppliedIndex applied;
    private final BooleanSupplier hasCommands;

    /// Guarded by its own lock.
    private final ProgressTracker tracker = new ProgressTracker();

    private volatile long samplingSinceMs = NOT_SAMPLING;
    private volatile long sampledStallMs;
    private volatile boolean closed;

    /// @param node returns `null` while Ratis is not running
    /// @param hasCommands tests whether commands of this node wait to be committed
    ProgressMonitor(
            Supplier<@Nullable RaftNode> node, AppliedIndex applied, BooleanSupplier hasCommands) {
        this.node = node;
        this.applied = applied;
        this.hasCommands = hasCommands;
    }

    void start() {
        Thread.ofPlatform().name("quorum-progress").daemon(true).start(this::run);
    }

    /// See [MetadataQuorum#stalledMs()].
    long stalledMs() {
        return sampledStallMs + blockedMs();
    }

    /// Returns for how long a thread has held Ratis's lock, or 0 if that is no longer than usual.
    /// Ratis holds it while it writes the term, a vote or a received snapshot.
    long blockedMs() {
        long sinceMs = samplingSinceMs;
        long blockedMs = sinceMs == NOT_SAMPLING ? 0 : nowMs() - sinceMs;
        return blockedMs < ProgressTracker.SAMPLE_INTERVAL_MS ? 0 : blockedMs;
    }

    private void run() {
        while (!closed) {
            long startMs = nowMs();
            samplingSinceMs = startMs;
            var sample = sample();
            long endMs = nowMs();
            synchronized (tracker) {
                tracker.onStall(endMs - startMs, endMs);
                tracker.onSample(sample, endMs);
                sampledStallMs = tracker.stalledMs();
            }
            samplingSinceMs = NOT_SAMPLING;
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(ProgressTracker.SAMPLE_INTERVAL_MS));
        }
    }

    private Sample sample() {
        var running = node.get();
        if (running != null) {
            try {
                return sample(running);
            } catch (IllegalStateException _) {
                // The log is closed, because Ratis is stopping or restarting.
            }
        }
        return new Sample(0, false, -1, -1, -1, -1, false);
    }

    private Sample sample(RaftNode running) {
        var division = running.division();
        long term;
        boolean isFollowing;
        synchronized (division) { // Ratis's lock.
            term = division.getInfo().getCurrentTerm();
            var leader = running.leader();
            isFollowing = leader != null && !leader.equals(running.id());
        }
        var log = division.getRaftLog();
        return new Sample(
                term,
                isFollowing,
                log.getNextIndex() - 1,
                log.getFlushIndex(),
                log.getLastCommittedIndex(),
                applied.finished(),
                hasCommands.getAsBoolean());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        closed = true;
    }
}
