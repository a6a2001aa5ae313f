package io.moldau.broker.shard;

import io.moldau.env.Clock;
import io.moldau.env.Invariant;
import io.moldau.env.Tasks;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A single-threaded executor with timers. Tasks run in submission order, except that read-only
/// queries and the [turns][Turns] of long work have queues of their own.
///
/// State that belongs to a shard, such as a partition's log or a group, is accessed only by its
/// thread and needs no lock. The thread also serves sockets; see [ShardLoop]. Tasks must not block
/// on another shard.
///
/// If a task throws, the exception is logged and the next task runs. Each task is responsible for
/// completing its own response.
public final class Shard implements Executor, Turns, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Shard.class);

    private static final String FAILED = "shard task failed";

    /// The maximum number of tasks between two checks of the timers.
    private static final int TASKS_PER_ROUND = 256;

    /// The expected work that a pass accepts before further work waits for a turn.
    private static final long PASS_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final long CLOSE_TIMEOUT_SECONDS = 30;

    private final int index;
    private final Clock clock;
    private final String name;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> queries = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> turns = new ConcurrentLinkedQueue<>();
    private final Executor workers;
    private final PriorityQueue<ShardTimer> timers = new PriorityQueue<>();
    private final AtomicLong timerSequence = new AtomicLong();
    private final Set<Runnable> queryFallbacks = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;
    private volatile boolean blocked;
    private long spentNanos;
    private @Nullable Executor fileReader;

    /// Null for a shard that its creator drives.
    private @Nullable ShardLoop loop;

    /// @param workers null for a shard that its creator drives, which runs their tasks itself
    Shard(int index, String name, Clock clock, @Nullable Executor workers) {
        this.workers = workers == null ? this::executeInTurn : workers;
        this.index = index;
        this.name = name;
        this.clock = clock;
    }

    /// Creates the shard's thread as a member of `group`. It starts with its first task.
    ShardLoop newLoop(IoEventLoopGroup group, IoHandlerFactory io) {
        loop = new ShardLoop(group, io, this, name, clock);
        return loop;
    }

    /// Returns the shard's thread as an event loop for sockets. Their handlers run between the
    /// shard's tasks.
    public EventLoop eventLoop() {
        return Objects.requireNonNull(loop, "the shard has no thread");
    }

    /// Returns the zero-based index of this shard.
    public int index() {
        return index;
    }

    /// Returns the total busy time, including time that tasks waited for a disk or a CPU.
    /// Thread-safe.
    public long busyNanos() {
        return loop == null ? 0 : loop.busyNanos();
    }

    /// Returns the CPU time of the thread, which does not change while it waits for a disk.
    /// Thread-safe.
    public long cpuNanos() {
        return loop == null ? 0 : loop.cpuNanos();
    }

    /// Returns the id of the thread, or 0 if it has not started. Thread-safe.
    public long threadId() {
        return loop == null ? 0 : loop.threadId();
    }

    /// Returns the time for which the thread has run or waited for a CPU, or -1 if the operating
    /// system does not report it. Thread-safe.
    public long runnableNanos() {
        return loop == null ? -1 : loop.runnableNanos();
    }

    /// Returns true if the operating system reports that the thread is running or waiting for a
    /// CPU. Thread-safe.
    public boolean isRunnable() {
        return loop != null && loop.isRunnable();
    }

    /// Submits a task. Thread-safe.
    ///
    /// @throws RejectedExecutionException if the shard is closed
    @Override
    public void execute(Runnable task) {
        add(task, tasks);
    }

    /// Like [#execute], for read-only tasks. They alternate with ordinary tasks instead of queueing
    /// after them, so that an overloaded node can still report its state.
    public void executeQuery(Runnable task) {
        add(task, queries);
    }

    @Override
    public void executeInTurn(Runnable task) {
        add(task, turns);
    }

    @Override
    public boolean spend(long expectedNanos) {
        checkThread();
        spentNanos += expectedNanos;
        return spentNanos <= PASS_NANOS;
    }

    /// Like [#execute] for the first tasks that a pass of this shard submits, and like
    /// [#executeInTurn] for the rest. For tasks that can come in thousands, in any order.
    public void executeOrYield(long expectedNanos, Runnable task) {
        add(task, (loop == null || inShard()) && !spend(expectedNanos) ? turns : tasks);
    }

    /// Returns the node's threads for computations that are too long for a turn. They can use every
    /// core, and must not wait for a disk or the network.
    public Executor workers() {
        return workers;
    }

    /// Runs a query with [#executeQuery]. The result is `fallback` if the shard is
    /// [blocked][#isBlocked()] before the query completes. Thread-safe.
    public <T> CompletableFuture<T> query(Supplier<T> query, T fallback) {
        if (blocked) {
            return CompletableFuture.completedFuture(fallback);
        }
        var result = CompletableFuture.supplyAsync(query, this::executeQuery);
        Runnable useFallback = () -> result.complete(fallback);
        queryFallbacks.add(useFallback);
        var _ = result.whenComplete((_, _) -> queryFallbacks.remove(useFallback));
        if (blocked) {
            useFallback.run();
        }
        return result;
    }

    /// Returns true if the thread has been waiting for a disk for so long that nothing should wait
    /// for it. Its tasks remain queued, and run when the disk responds. Thread-safe.
    public boolean isBlocked() {
        return blocked;
    }

    /// See [#isBlocked()]. Thread-safe.
    public void setBlocked(boolean isBlocked) {
        blocked = isBlocked;
        if (isBlocked) {
            queryFallbacks.forEach(Runnable::run);
        }
    }

    /// Queues a task that will run, or rejects it. Package-private for tests.
    void add(Runnable task, Queue<Runnable> queue) {
        if (closing) {
            throw rejection();
        }
        queue.add(task);
        // The thread may have exited since the first check. If the task is gone, the thread took
        // it.
        if (closing && queue.remove(task)) {
            throw rejection();
        }
        if (loop != null) {
            loop.wake();
        }
    }

    private RejectedExecutionException rejection() {
        return new RejectedExecutionException("shard " + name + " is closed");
    }

    /// Like [#execute], but returns false if the shard is closed. For callers that may outlive the
    /// shard.
    public boolean offer(Runnable task) {
        try {
            execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /// Returns the executor that must read this shard's files for a response, or null if any event
    /// loop may, because the node has only one directory.
    public @Nullable Executor fileReader() {
        return fileReader;
    }

    /// Marks a shard that belongs to one of several directories, before its thread starts.
    void dedicateToDirectory() {
        fileReader = this::executeInTurn;
    }

    /// Returns true if called on this shard's thread.
    public boolean inShard() {
        return loop != null && loop.inEventLoop();
    }

    /// Checks, in tests, that the caller may access the state of this shard: it runs on the shard's
    /// thread, or there is none.
    public void checkThread() {
        if (Invariant.TEST_CHECKS) {
            Invariant.checkThread(loop == null || loop.inEventLoop() || loop.isTerminated(), name);
        }
    }

    /// Runs `task` on the shard after `delayMs`. Thread-safe.
    public ShardTimer schedule(long delayMs, Runnable task) {
        long dueNanos = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        var timer = new ShardTimer(dueNanos, timerSequence.getAndIncrement(), task);
        if (inShard()) {
            timers.add(timer);
        } else {
            execute(() -> timers.add(timer));
        }
        return timer;
    }

    /// Runs `task` repeatedly with a fixed delay, starting one delay from now, even if it throws.
    ///
    /// @param delaySupplier evaluated before each delay; a negative value stops the repetition
    public void repeat(LongSupplier delaySupplier, Runnable task) {
        long delayMs = delaySupplier.getAsLong();
        if (delayMs >= 0) {
            var _ =
                    schedule(
                            delayMs,
                            () -> {
                                try {
                                    task.run();
                                } finally {
                                    repeat(delaySupplier, task);
                                }
                            });
        }
    }

    /// Runs the queued tasks and due timers on the calling thread, for a shard without a thread;
    /// see [Shards#driven]. Exceptions from tasks propagate to the caller.
    ///
    /// @return the monotonic time in nanoseconds at which the next timer is due, or
    ///   [Long#MAX_VALUE] if there is none
    public long runDue() {

        do {
            resetSpent();
        } while (runRound() || runTurn());
        return nextTimerNanos();
    }

    /// Runs a bounded number of tasks and the due timers. Returns false if there were none.
    boolean runRound() {
        boolean ranTasks = runTasks();
        boolean ranTimers = runTimers();
        return ranTasks || ranTimers;
    }

    /// Runs the next turn. Returns false if there is none.
    boolean runTurn() {
        var task = turns.poll();
        if (task != null) {
            runInline(task);
        }
        return task != null;
    }

    boolean hasTurns() {
        return !turns.isEmpty();
    }

    long spentNanos() {
        return spentNanos;
    }

    void resetSpent() {
        spentNanos = 0;
    }

    /// Returns the time at which the next timer is due, or [Long#MAX_VALUE] if there is none.
    long nextTimerNanos() {
        var next = timers.peek();
        return next == null ? Long.MAX_VALUE : next.dueNanos();
    }

    /// Rejects further tasks and runs those that are queued.
    void runRemainingTasks() {
        closing = true;
        while (runTasks() || runTurn()) {
            // A round is bounded.
        }
    }

    private boolean runTasks() {
        for (int i = 0; i < TASKS_PER_ROUND; i++) {
            // Alternate between the queues, so that neither starves the other.
            var task = i % 2 == 0 ? next(queries, tasks) : next(tasks, queries);
            if (task == null) {
                return i > 0;
            }
            runInline(task);
        }
        return true;
    }

    private static @Nullable Runnable next(Queue<Runnable> first, Queue<Runnable> second) {
        var task = first.poll();
        return task == null ? second.poll() : task;
    }

    /// Counts the tasks that wait for the thread. Thread-safe.
    public int queuedTasks() {
        return tasks.size();
    }

    boolean isIdle() {
        return tasks.isEmpty() && queries.isEmpty();
    }

    /// Runs `task` on the calling thread, with the shard's exception handling: exceptions are
    /// logged, or propagate if the shard is driven by [#runDue()].
    public void runInline(Runnable task) {
        if (loop == null) {
            task.run();
        } else {
            Tasks.runSafely(task, LOGGER, FAILED);
        }
    }

    private boolean runTimers() {
        boolean worked = false;
        for (var timer = timers.peek(); timer != null; timer = timers.peek()) {
            if (!timer.isCancelled() && timer.dueNanos() - clock.monotonicNanos() > 0) {
                break;
            }
            timers.poll();
            var task = timer.take();
            if (task != null) {
                runInline(task);
                worked = true;
            }
        }
        return worked;
    }

    /// Runs the queued tasks, discards the timers and stops the thread. Waits for the thread unless
    /// called from it.
    @Override
    public void close() {
        closing = true;
        if (loop == null) {
            return;
        }
        var terminated = loop.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (!inShard()) {
            terminated.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
