package io.moldau.quorum.progress;

import io.moldau.env.Clock;
import io.moldau.env.DurableFiles;
import io.moldau.env.Tasks;
import io.moldau.quorum.progress.ProgressTracker.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Samples the progress of this node's log and state machine on a thread of its own, so that
/// appends pay nothing for it. No method waits for Ratis or the disk.
public final class ProgressMonitor implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProgressMonitor.class);

    /// A voter that needs longer to respond does not support a replacement of the leader.
    static final long TIMEOUT_MS = 500;

    private static final long NOT_SAMPLING = Long.MIN_VALUE;
    private static final String WRITE_CHECK_FILE = "write-check";

    private final int nodeId;
    private final Path directory;
    private final Supplier<Sample> sampler;

    private volatile long samplingSinceMs = NOT_SAMPLING;
    private volatile long sampledStallMs;
    private volatile boolean closed;

    // Guarded by this object's lock.
    private final ProgressTracker tracker = new ProgressTracker();
    private Sample last = Sample.NOT_RUNNING;
    private @Nullable CompletableFuture<Void> writeCheck;

    /// @param directory a directory on the metadata disk
    /// @param sampler blocks while Ratis writes under its lock, which counts as a stall
    public ProgressMonitor(int nodeId, Path directory, Supplier<Sample> sampler) {
        this.nodeId = nodeId;
        this.directory = directory;
        this.sampler = sampler;
    }

    /// @param listener receives the progress after each sample, on the monitor's thread
    public void start(Consumer<VoterProgress> listener) {
        Thread.ofPlatform().name("quorum-progress").daemon(true).start(() -> run(listener));
    }

    /// Returns the duration of this node's current stall, or 0.
    public long stalledMs() {
        long sinceMs = samplingSinceMs;
        long blockedMs = sinceMs == NOT_SAMPLING ? 0 : Clock.system().monotonicMs() - sinceMs;
        return sampledStallMs + (blockedMs < ProgressTracker.SAMPLE_INTERVAL_MS ? 0 : blockedMs);
    }

    /// Returns this node's progress. A follower first writes and syncs a file, as it would for a
    /// vote: its last append does not show whether its disk is slow now, as it is if all nodes
    /// share one device.
    public CompletableFuture<VoterProgress> report() {
        var current = progress();
        return current.isLeader()
                ? CompletableFuture.completedFuture(current)
                : checkWrite().thenApply(_ -> progress());
    }

    private synchronized VoterProgress progress() {
        long stalledMs = stalledMs();
        return new VoterProgress(
                nodeId,
                last.term(),
                last.leaderId(),
                last.lastIndex(),
                stalledMs,
                Math.max(stalledMs, tracker.longestStallMs()),
                tracker.leaderWaitMs());
    }

    /// Concurrent callers share one check, so that a hung disk blocks one thread.
    private synchronized CompletableFuture<Void> checkWrite() {
        var running = writeCheck;
        if (running != null) {
            return running.copy().orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        var started = new CompletableFuture<Void>();
        writeCheck = started;
        var _ = started.orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        Thread.ofPlatform().name("quorum-write-check").daemon(true).start(() -> write(started));
        return started;
    }

    private void write(CompletableFuture<Void> result) {
        long startMs = Clock.system().monotonicMs();
        try {
            var file = directory.resolve(WRITE_CHECK_FILE);
            DurableFiles.write(file, "This file tests the disk, and may be deleted.\n");
            Files.delete(file);
            onWriteChecked(startMs);
            result.complete(null);
        } catch (IOException failed) {
            onWriteChecked(startMs);
            result.completeExceptionally(failed);
        }
    }

    private synchronized void onWriteChecked(long startMs) {
        long endMs = Clock.system().monotonicMs();
        tracker.onStall(endMs - startMs, endMs);
        writeCheck = null;
    }

    private void run(Consumer<VoterProgress> listener) {
        while (!closed) {
            long startMs = Clock.system().monotonicMs();
            samplingSinceMs = startMs;
            onSample(sampler.get(), startMs);
            Tasks.runSafely(
                    () -> listener.accept(progress()),
                    LOGGER,
                    "failed to check the controller's progress");
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(ProgressTracker.SAMPLE_INTERVAL_MS));
        }
    }

    private synchronized void onSample(Sample sample, long startMs) {
        long endMs = Clock.system().monotonicMs();
        last = sample;
        tracker.onStall(endMs - startMs, endMs);
        tracker.onSample(sample, endMs);
        sampledStallMs = tracker.stalledMs();
        samplingSinceMs = NOT_SAMPLING;
    }

    @Override
    public void close() {
        closed = true;
    }
}
