package io.moldau.broker.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Coalesces write requests: one write serves all requests made before it started. Thread-safe.
final class CoalescedWrite {
    private final Executor executor;
    private final Runnable write;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean inProgress;

    /// @param executor an executor whose tasks may block
    CoalescedWrite(Executor executor, Runnable write) {
        this.executor = executor;
        this.write = write;
    }

    /// @param done runs when a write that started after this call has finished, whether or not it
    ///   succeeded
    void request(Runnable done) {
        synchronized (this) {
            waiting.add(done);
            if (inProgress) {
                return;
            }
            inProgress = true;
        }
        executor.execute(this::writeForAll);
    }

    private void writeForAll() {
        List<Runnable> served;
        synchronized (this) {
            served = waiting;
            waiting = new ArrayList<>();
        }
        try {
            write.run();
        } finally {
            served.forEach(Runnable::run);
            scheduleNext();
        }
    }

    private void scheduleNext() {
        synchronized (this) {
            inProgress = !waiting.isEmpty();
            if (!inProgress) {
                return;
            }
        }
        executor.execute(this::writeForAll);
    }
}
