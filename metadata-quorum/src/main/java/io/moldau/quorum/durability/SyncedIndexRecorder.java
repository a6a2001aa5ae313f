package io.moldau.quorum.durability;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the applied index outside Ratis's directory, in the background and at most once in five
/// seconds. An applied entry is committed and synced on this node, so no truncation removes it: a
/// node whose log and snapshots end before the stored index has lost data. Thread-safe.
public final class SyncedIndexRecorder implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(SyncedIndexRecorder.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Stores an index durably, unless a higher one is stored.
    public interface Store {
        void store(long index) throws IOException;
    }

    private final Store store;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile long applied = -1;
    private volatile long nextWriteNanos = System.nanoTime();

    // Guarded by this object's lock.
    private boolean isFailing;
    private boolean isClosed;

    public SyncedIndexRecorder(Store store) {
        this.store = store;
    }

    /// Does not block.
    public void onApplied(long index) {
        applied = index;
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            schedule();
        }
    }

    private void schedule() {
        CompletableFuture.delayedExecutor(
                        nextWriteNanos - System.nanoTime(),
                        TimeUnit.NANOSECONDS,
                        task -> Thread.ofPlatform().name("quorum-index").daemon().start(task))
                .execute(this::writeScheduled);
    }

    private void writeScheduled() {
        long index = applied;
        write(index);
        nextWriteNanos = System.nanoTime() + INTERVAL_NANOS;
        // Only now, so that a disk that hangs blocks one thread.
        isScheduled.set(false);
        if (applied != index && isScheduled.compareAndSet(false, true)) {
            schedule();
        }
    }

    private synchronized void write(long index) {
        if (isClosed || index < 0) {
            return;
        }
        try {
            store.store(index);
            isFailing = false;
        } catch (IOException failed) {
            if (!isFailing) {
                LOGGER.atWarn()
                        .setCause(failed)
                        .log("failed to store the index of the metadata log; check the disk");
            }
            isFailing = true;
        }
    }

    /// Stores the last applied index.
    @Override
    public synchronized void close() {
        write(applied);
        isClosed = true;
    }
}
