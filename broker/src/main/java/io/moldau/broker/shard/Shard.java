package io.moldau.broker.shard;

import io.moldau.env.Clock;
import io.moldau.env.Tasks;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One thread that owns what is handed to it: tasks run one after the other, in the order in which
/// they came. Only who looks on goes before.
///
/// Whatever belongs to a shard (a partition's log, a group's state) is touched by its thread alone
/// and needs no lock. Tasks must not block on another shard.
///
/// A task that throws is logged and the next one runs: what a task promised to answer is its own
/// business.
public final class Shard implements Executor, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Shard.class);

    private static final String FAILED = "shard task failed";

    /// Tasks taken between two looks at the timers.
    private static final int TASKS_PER_ROUND = 256;

    private final int index;
    private final Clock clock;
    private final Thread thread;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> looks = new ConcurrentLinkedQueue<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final AtomicLong timerSequence = new AtomicLong();
    private final BusyTime busy;
    private volatile boolean parked;
    private volatile boolean closing;
    private boolean driven;

    Shard(int index, String name, Clock clock) {
        this.index = index;
        this.clock = clock;
        this.busy = new BusyTime(clock.monotonicNanos());
        this.thread = Thread.ofPlatform().name(name).daemon(true).unstarted(this::run);
    }

    void start() {
        busy.works(clock.monotonicNanos());
        thread.start();
    }

    /// Position of this shard among its siblings, from 0.
    public int index() {
        return index;
    }

    /// For how long it has had something to do since its start, waiting for a disk or a processor
    /// included. May be called from any thread.
    long busyNanos() {
        return busy.nanos(clock.monotonicNanos());
    }

    /// Hands over `task` from any thread.
    ///
    /// @throws RejectedExecutionException the shard is closed
    @Override
    public void execute(Runnable task) {
        add(task, tasks);
    }

    /// As [#execute], for tasks that only look: they wait for one other task at most, so that a
    /// node can be asked how it is while it has too much to do.
    public void look(Runnable task) {
        add(task, looks);
    }

    private void add(Runnable task, Queue<Runnable> queue) {
        if (closing) {
            throw new RejectedExecutionException("shard " + thread.getName() + " is closed");
        }
        queue.add(task);
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    /// As [#execute], for callers that may outlive the shard; false if it is closed.
    public boolean offer(Runnable task) {
        try {
            execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /// True on this shard's own thread.
    public boolean inShard() {
        return thread.equals(Thread.currentThread());
    }

    /// Runs `task` on the shard once `delayMs` have passed. May be called from any thread.
    public Timer schedule(long delayMs, Runnable task) {
        long dueNanos = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        var timer = new Timer(dueNanos, timerSequence.getAndIncrement(), task);
        if (inShard()) {
            timers.add(timer);
        } else {
            execute(() -> timers.add(timer));
        }
        return timer;
    }

    /// Runs `task` again and again: `pauseMs` after this call, and so long after each end of it,
    /// whether it threw or not.
    ///
    /// @param pauseMs asked anew before each pause; a negative one ends it
    public void repeat(LongSupplier pauseMs, Runnable task) {
        long delayMs = pauseMs.getAsLong();
        if (delayMs >= 0) {
            var _ =
                    schedule(
                            delayMs,
                            () -> {
                                try {
                                    task.run();
                                } finally {
                                    repeat(pauseMs, task);
                                }
                            });
        }
    }

    /// Runs what is queued and due, here and now: for a shard without a thread, see
    /// [Shards#driven]. What a task throws is for whoever drives.
    ///
    /// @return the monotonic nanosecond at which the next timer is due; [Long#MAX_VALUE] if none is
    public long runDue() {
        driven = true;
        boolean worked;
        do {
            worked = runTasks();
            worked |= runTimers();
        } while (worked);
        var next = timers.peek();
        return next == null ? Long.MAX_VALUE : next.dueNanos();
    }

    private void run() {
        while (true) {
            boolean worked = runTasks();
            worked |= runTimers();
            if (worked) {
                continue;
            }
            if (closing && isIdle()) {
                return;
            }
            park();
        }
    }

    private boolean runTasks() {
        for (int i = 0; i < TASKS_PER_ROUND; i++) {
            // In turns, so that neither keeps the other waiting.
            var task = i % 2 == 0 ? next(looks, tasks) : next(tasks, looks);
            if (task == null) {
                return i > 0;
            }
            perform(task);
        }
        return true;
    }

    private static @Nullable Runnable next(Queue<Runnable> first, Queue<Runnable> second) {
        var task = first.poll();
        return task == null ? second.poll() : task;
    }

    private boolean isIdle() {
        return tasks.isEmpty() && looks.isEmpty();
    }

    /// Runs `task` on the calling thread. What it throws goes where it would from the shard's own:
    /// into the log, or to whoever drives.
    public void perform(Runnable task) {
        if (driven) {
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
                perform(task);
                worked = true;
            }
        }
        return worked;
    }

    /// Sleeps until a task arrives or the next timer is due. The flag is raised before the last
    /// look at the queue, so a task that arrives in between is seen by one side or the other.
    private void park() {
        parked = true;
        if (isIdle() && !closing) {
            var next = timers.peek();
            long nowNanos = clock.monotonicNanos();
            busy.waits(nowNanos);
            if (next == null) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, Math.max(1, next.dueNanos() - nowNanos));
            }
            busy.works(clock.monotonicNanos());
        }
        parked = false;
    }

    /// Runs what is queued, drops the timers and ends the thread. Waits for it unless called from
    /// the shard itself.
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(thread);
        if (!inShard()) {
            try {
                thread.join(TimeUnit.SECONDS.toMillis(30));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
