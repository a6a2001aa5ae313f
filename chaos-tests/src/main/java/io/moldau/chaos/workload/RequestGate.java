package io.moldau.chaos.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lets a fault choose the moment at which clients send their requests to a coordinator, or
/// continue their open transactions.
///
/// A client waits before it calls its library. Only the [RequestRelay] delays requests on the
/// network. Thread-safe.
@NullMarked
public final class RequestGate {
    /// Takes the place of a node for the clients that are in the middle of a transaction.
    private static final int OPEN_TRANSACTION = Integer.MIN_VALUE;

    private final Supplier<List<Integer>> coordinators;
    private final RequestRelay relay = new RequestRelay();
    private volatile @Nullable Hold hold;

    /// @param coordinators supplies the result of [#coordinators()]
    public RequestGate(Supplier<List<Integer>> coordinators) {
        this.coordinators = coordinators;
    }

    /// Returns the relay through which the producers that keep their epoch connect.
    public RequestRelay relay() {
        return relay;
    }

    /// Returns the coordinator of each group and transactional id of the workload.
    public List<Integer> coordinators() {
        return coordinators.get();
    }

    /// Makes a call whose request goes to `node`, once no fault holds it.
    ///
    /// @param probability the probability that a fault of that node holds the call
    public <T> T pass(int node, String description, double probability, Supplier<T> call) {
        var current = hold;
        if (current == null || !current.awaitRelease(node, description, probability)) {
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
    /// @param seed decides which calls are held
    public Hold hold(int node, long seed) {
        var next = new Hold(node, seed);
        hold = next;
        return next;
    }

    /// Returns once no fault holds the open transactions.
    void passInTransaction(String transactionalId) {
        var _ = pass(OPEN_TRANSACTION, transactionalId, 1, () -> true);
    }

    /// Like [#hold], for each client that has sent a part of the records of its transaction.
    public Hold holdTransactions() {
        return hold(OPEN_TRANSACTION, 0);
    }

    /// The calls that one fault holds.
    public static final class Hold implements AutoCloseable {
        private final int node;
        private final Random random;
        private final List<String> requests = new ArrayList<>();
        private int returned;
        private boolean isReleased;

        private Hold(int node, long seed) {
            this.node = node;
            this.random = new Random(seed);
        }

        /// Returns false at once if the call is not held.
        private synchronized boolean awaitRelease(
                int target, String description, double probability) {
            if (isReleased || target != node || random.nextDouble() >= probability) {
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
