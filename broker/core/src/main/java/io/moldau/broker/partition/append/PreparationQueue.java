package io.moldau.broker.partition.append;

import io.moldau.env.MemoryAccount;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The batches of a node that wait for a worker and for memory. Clients take turns, and the
/// workers' own queue gets at most one batch per worker, so a client's backlog delays nobody else
/// by more than a batch.
///
/// A rewritten batch holds memory until it is appended, which may have to wait for an earlier batch
/// that needs memory. If no batch is running, one that a shard waits for therefore starts even
/// above the limit. Thread-safe.
final class PreparationQueue {
    private final MemoryAccount memory;
    private final int runningMax;
    private final SequencedMap<Object, Deque<Task>> waitingByClient = new LinkedHashMap<>();
    private final SequencedSet<Task> awaited = new LinkedHashSet<>();
    private int running;

    /// The preparation of one batch.
    static final class Task {
        private final Object client;
        private final Executor executor;
        private final long memoryBytes;
        private final Runnable work;
        private boolean isStarted;

        /// @param memoryBytes reserved while `work` runs
        Task(Object client, Executor executor, long memoryBytes, Runnable work) {
            this.client = client;
            this.executor = executor;
            this.memoryBytes = memoryBytes;
            this.work = work;
        }
    }

    PreparationQueue(MemoryAccount memory, int runningMax) {
        this.memory = memory;
        this.runningMax = runningMax;
    }

    /// @param isFirst whether the task precedes the other tasks of its client
    void add(Task task, boolean isFirst) {
        synchronized (this) {
            var tasks = waitingByClient.computeIfAbsent(task.client, _ -> new ArrayDeque<>());
            if (isFirst) {
                tasks.addFirst(task);
            } else {
                tasks.addLast(task);
            }
        }
        startTasks();
    }

    /// Notes that a client's appends on a shard cannot continue without this task.
    void onAwaited(Task task) {
        synchronized (this) {
            if (task.isStarted || !awaited.add(task)) {
                return;
            }
        }
        startTasks();
    }

    synchronized boolean hasWaiters() {
        return !waitingByClient.isEmpty();
    }

    /// Releases memory that a task kept for its result.
    void release(long bytes) {
        memory.release(bytes);
        startTasks();
    }

    private void startTasks() {
        for (var next = takeNext(); next != null; next = takeNext()) {
            var task = next;
            try {
                task.executor.execute(() -> {
                    run(task);
                    startTasks();
                });
            } catch (RejectedExecutionException _) {
                run(task);
            }
        }
    }

    private void run(Task task) {
        try {
            task.work.run();
        } finally {
            memory.release(task.memoryBytes);
            synchronized (this) {
                running--;
            }
        }
    }

    /// Returns a task that may start and whose memory is reserved, or null if there is none.
    private synchronized @Nullable Task takeNext() {
        if (running == runningMax || waitingByClient.isEmpty()) {
            return null;
        }
        var task = waitingByClient.firstEntry().getValue().getFirst();
        if (!memory.tryReserve(task.memoryBytes)) {
            if (running > 0 || awaited.isEmpty()) {
                return null;
            }
            task = awaited.getFirst();
            memory.reserve(task.memoryBytes);
        }
        var tasks = waitingByClient.remove(task.client);
        tasks.remove(task);
        if (!tasks.isEmpty()) {
            waitingByClient.putLast(task.client, tasks);
        }
        awaited.remove(task);
        task.isStarted = true;
        running++;
        return task;
    }
}
