package io.moldau.broker.registry.subject;

import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Waits until this node has every acknowledged change, unless it cannot reach a majority.
/// Thread-safe.
///
/// A read waits as long as a failover may take. Once that has been in vain, further reads do not
/// wait while the node knows no leader, and otherwise only briefly.
@NullMarked
final class ReadBarrier {
    private static final long BRIEF_WAIT_MS = 500;

    /// The majority may have returned since an older failure.
    private static final Duration FAILURE_LIFETIME = Duration.ofMinutes(1);

    private final MetadataStore store;
    private final Clock clock;

    /// The time of the last read, if that failed.
    private volatile @Nullable Long failureNanos;

    ReadBarrier(MetadataStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /// Returns false if the node's image may lack changes.
    boolean await() {
        var failure = failureNanos;
        boolean isCutOff =
                failure != null && clock.monotonicNanos() - failure < FAILURE_LIFETIME.toNanos();
        boolean isPassed =
                (!isCutOff || store.hasLeader())
                        && passes(isCutOff ? BRIEF_WAIT_MS : store.failoverMs());
        failureNanos = isPassed ? null : clock.monotonicNanos();
        return isPassed;
    }

    private boolean passes(long timeoutMs) {
        try {
            var _ = store.barrier().get(timeoutMs, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
