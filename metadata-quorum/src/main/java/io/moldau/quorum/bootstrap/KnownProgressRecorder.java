package io.moldau.quorum.bootstrap;

import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.MetadataQuorum;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps [KnownProgress] current and stores it in the background: a registration at once, and the
/// commit indexes every five seconds and when the node stops. A single node runs no thread.
public final class KnownProgressRecorder implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(KnownProgressRecorder.class);
    private static final long INTERVAL_MS = 5_000;

    private final KnownProgress known;
    private final MetadataQuorum quorum;
    private final Semaphore registrations = new Semaphore(0);
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile boolean caughtUp;

    // Guarded by this object's lock.
    private boolean isClosed;

    public KnownProgressRecorder(KnownProgress known, MetadataQuorum quorum) {
        this.known = known;
        this.quorum = quorum;
    }

    @SuppressWarnings("ReferenceEquality") // An image shares the parts that have not changed.
    public void start() {
        quorum.follow(
                this::onNodesChanged,
                (before, after) -> {
                    if (before.nodes() != after.nodes()) {
                        onNodesChanged(after);
                    }
                });
    }

    /// Called when this node has applied the metadata log.
    public void onCaughtUp() {
        caughtUp = true;
    }

    private void onNodesChanged(ClusterImage image) {
        if (known.update(image, Map.of())) {
            registrations.release();
        }
        if (!known.all().isEmpty() && isStarted.compareAndSet(false, true)) {
            DaemonThreads.named("quorum-members").start(this::run);
        }
    }

    private void run() {
        try {
            while (recordUnlessClosed()) {
                var _ = registrations.tryAcquire(INTERVAL_MS, TimeUnit.MILLISECONDS);
                registrations.drainPermits();
            }
        } catch (InterruptedException e) {
            LOGGER.atDebug().setCause(e).log("progress recorder interrupted");
        }
    }

    private synchronized boolean recordUnlessClosed() {
        if (!isClosed) {
            Tasks.runSafely(this::record, LOGGER, "failed to record the other nodes' progress");
        }
        return !isClosed;
    }

    private void record() {
        if (caughtUp) {
            known.retainRegistered(quorum.image());
        }
        known.update(quorum.image(), quorum.commitIndexes());
        known.store();
    }

    @Override
    public synchronized void close() {
        if (isStarted.get()) {
            var _ = recordUnlessClosed();
        }
        isClosed = true;
        registrations.release();
    }
}
