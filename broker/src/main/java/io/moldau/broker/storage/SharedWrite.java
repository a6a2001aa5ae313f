package io.moldau.broker.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Coalesces write requests: one write serves all requests made before it started. Thread-safe.
final class SharedWrite {
    private final Executor disk;
    private final Runnable write;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean underWay;

    /// @param disk an executor whose tasks may block
    SharedWrite(Executor disk, Runnable write) {
        this.disk = disk;
        this.write = write;
    }

    /// @param done runs when a write that started after this call has finished, whether or not it
    ///     succeeded
    void ask(Runnable done) {
        synchronized (this) {
            waiting.add(done);
            if (underWay) {
                return;
            }
            underWay = true;
        }
        disk.execute(this::writeForAll);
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
            goOn();
        }
    }

    private void goOn() {
        synchronized (this) {
            underWay = !waiting.isEmpty();
            if (!underWay) {
                return;
            }
        }
        disk.execute(this::writeForAll);
    }
}
