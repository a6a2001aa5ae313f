package io.moldau.chaos.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lets a fault choose the moment at which clients send their requests to a coordinator.
///
/// A client waits before it calls its library, so no request is ever delayed on the network.
/// Thread-safe.
@NullMarked
public final class RequestGate {
    private final Supplier<List<Integer>> coordinators;
    private volatile @Nullable Hold hold;

    /// @param coordinators supplies the result of [#coordinators()]
    public RequestGate(Supplier<List<Integer>> coordinators) {
        this.coordinators = coordinators;
    }

    /// Returns the coordinator of each group and transactional id of the workload.
    public List<Integer> coordinators() {
        return coordinators.get();
    }

    /// Makes a call whose request goes to `node`, once no fault holds it.
    public <T> T pass(int node, String description, Supplier<T> call) {
        var current = hold;
        if (current == null || !current.awaitRelease(node, description)) {
            return call.get();
        }
        try {
            return call.get();
        } finally {
            current.onReturned();
        }
    }

    /// Starts to hold calls to a node, and stops any earlier hold from selecting more.
    ///
    /// @param selector decides for each call whether it is held
    public Hold hold(int node, BooleanSupplier selector) {
        var next = new Hold(node, selector);
        hold = next;
        return next;
    }

    /// The calls that one fault holds.
    public static final class Hold implements AutoCloseable {
        private final int node;
        private final BooleanSupplier selector;
        private final List<String> requests = new ArrayList<>();
        private int returned;
        private boolean isReleased;

        private Hold(int node, BooleanSupplier selector) {
            this.node = node;
            this.selector = selector;
        }

        /// Returns false at once if the call is not held.
        private synchronized boolean awaitRelease(int target, String description) {
            if (isReleased || target != node || !selector.getAsBoolean()) {
                return false;
            }
            requests.add(description);
            notifyAll();
            try {
                while (!isReleased) {
                    wait();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return true;
        }

        private synchronized void onReturned() {
            returned++;
            notifyAll();
        }

        /// Returns false if no call is held within the timeout.
        public boolean awaitFirst(Duration timeout) throws InterruptedException {
            return await(() -> !requests.isEmpty(), timeout);
        }

        /// Returns false if a released call has not returned within the timeout.
        public boolean awaitReturned(Duration timeout) throws InterruptedException {
            return await(() -> returned == requests.size(), timeout);
        }

        private synchronized boolean await(BooleanSupplier condition, Duration timeout)
                throws InterruptedException {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (!condition.getAsBoolean()) {
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (remainingNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
            return true;
        }

        /// Describes the calls that are or were held.
        public synchronized List<String> requests() {
            return List.copyOf(requests);
        }

        /// Lets the held calls proceed, and holds no more.
        public synchronized void release() {
            isReleased = true;
            notifyAll();
        }

        @Override
        public void close() {
            release();
        }
    }
}
