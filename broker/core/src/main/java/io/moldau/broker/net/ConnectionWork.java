package io.moldau.broker.net;

import io.moldau.broker.shard.Turns;
import io.moldau.broker.shard.WorkTime;
import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the work of one connection on its event loop, in [Turns] or on other threads, and measures
/// the time of all of it.
final class ConnectionWork {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionWork.class);

    private final EventLoop loop;
    private final WorkTime time = new WorkTime();
    private final Executor workers;
    private int depth;
    private long startNanos;
    private volatile boolean isOffloaded;

    ConnectionWork(EventLoop loop, Executor workers) {
        this.loop = loop;
        this.workers = measured(workers);
    }

    WorkTime time() {
        return time;
    }

    Executor workers() {
        return workers;
    }

    /// Records whether the request that starts now is handled on the workers.
    void setOffloaded(boolean offloaded) {
        if (isOffloaded != offloaded) {
            isOffloaded = offloaded;
        }
    }

    /// Returns the threads of the current request.
    Executor requestExecutor() {
        return isOffloaded ? workers : loop;
    }

    /// Returns an executor whose tasks count as work of this connection.
    Executor measured(Executor executor) {
        return task ->
                executor.execute(() -> {
                    long taskStartNanos = WorkTime.begin(time);
                    task.run();
                    WorkTime.end(time, taskStartNanos);
                });
    }

    /// Starts measuring the event loop's time. Calls may be nested.
    void begin() {
        if (depth++ == 0) {
            startNanos = System.nanoTime();
        }
    }

    void end() {
        if (--depth == 0) {
            time.add(System.nanoTime() - startNanos);
        }
    }

    /// Adds the time of the current measurement so far, so that a quota can see it.
    void addElapsed(long nowNanos) {
        if (depth > 0) {
            time.add(nowNanos - startNanos);
            startNanos = nowNanos;
        }
    }

    /// Runs `task` at once. Must be called on the event loop.
    void run(Runnable task) {
        begin();
        try {
            task.run();
        } finally {
            end();
        }
    }

    /// Runs `task` on the event loop. Thread-safe.
    ///
    /// @return false if the event loop has terminated, which has closed the connection
    boolean offer(Runnable task) {
        return offer(loop, task);
    }

    /// Like [#offer(Runnable)], after the turns of the other connections.
    boolean offerTurn(Runnable task) {
        return offer(loop instanceof Turns turns ? turns::executeInTurn : loop, task);
    }

    private boolean offer(Executor executor, Runnable task) {
        try {
            executor.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOGGER.atDebug().setCause(e).log("discarding a task: the socket server is closed");
            return false;
        }
    }

    /// See [Turns#spend]. Must be called on the event loop.
    boolean spend(long expectedNanos) {
        return !(loop instanceof Turns turns) || turns.spend(expectedNanos);
    }

    /// Runs `task` at once if the pass has time for it, and otherwise in a turn.
    void runOrYield(long expectedNanos, Runnable task) {
        if (spend(expectedNanos)) {
            run(task);
        } else {
            var _ = offerTurn(task);
        }
    }
}
