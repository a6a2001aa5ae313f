package io.moldau.broker.shard;

import io.moldau.env.Clock;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/// The thread of a [Shard]: a Netty event loop that alternates between socket I/O and the shard's
/// tasks and timers. A request for a partition of the same shard is therefore read, processed and
/// responded to without a thread switch.
final class ShardLoop extends SingleThreadIoEventLoop implements Turns {
    /// The rounds of tasks between two polls of the sockets. A request takes a few rounds, because
    /// its steps queue behind those of other requests in order to share writes.
    private static final int ROUNDS_MAX = 4;

    private static final long NETTY_TASKS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    /// The time for turns after a pass. It grows with the pass, so that long work still makes
    /// progress on a thread that small requests saturate.
    private static final long TURNS_NANOS_MIN = TimeUnit.MICROSECONDS.toNanos(250);

    private static final long TURNS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long WAIT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final Shard shard;
    private final Clock clock;
    private final BusyTime busy;
    private final IoContext context = new IoContext();
    private volatile long threadId;
    private volatile SchedulerStatistics scheduler = SchedulerStatistics.UNAVAILABLE;

    ShardLoop(IoEventLoopGroup group, IoHandlerFactory io, Shard shard, String name, Clock clock) {
        super(group, threadNamed(name), io);
        this.shard = shard;
        this.clock = clock;
        this.busy = new BusyTime(clock.monotonicNanos());
    }

    private static ThreadFactory threadNamed(String name) {
        return task -> {
            var thread = new FastThreadLocalThread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /// Ends the wait for I/O, so that a new task of the shard runs. Thread-safe.
    void wake() {
        ioHandler().wakeup();
    }

    @Override
    public void executeInTurn(Runnable task) {
        shard.executeInTurn(task);
    }

    @Override
    public boolean spend(long expectedNanos) {
        return shard.spend(expectedNanos);
    }

    long busyNanos() {
        return busy.nanos(clock.monotonicNanos());
    }

    long cpuNanos() {
        return threadId == 0 ? 0 : Threads.BEAN.getThreadCpuTime(threadId);
    }

    /// A lookup of the bean costs more than a query. It is not loaded during the node's start.
    private static final class Threads {
        static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
    }

    long threadId() {
        return threadId;
    }

    long runnableNanos() {
        return scheduler.runnableNanos();
    }

    boolean isRunnable() {
        return scheduler.isRunnable();
    }

    @Override
    protected void run() {
        threadId = Thread.currentThread().threadId();
        scheduler = SchedulerStatistics.ofCurrentThread();
        ioHandler().initialize();
        busy.onBusy(clock.monotonicNanos());
        do {
            long passStartNanos = awaitIo();
            runRounds();
            if (shard.hasTurns()) {
                runTurns(passStartNanos);
            }
            shard.resetSpent();
        } while (!isShuttingDown());

        shard.runRemainingTasks();
        do {
            ioHandler().prepareToDestroy();
        } while (!confirmShutdown());
        scheduler.close();
    }

    /// Returns the time at which the wait ended and the handlers of the sockets began.
    private long awaitIo() {
        long startNanos = clock.monotonicNanos();
        busy.onIdle(startNanos);
        context.activeNanos = 0;
        int sockets = ioHandler().run(context);
        long nowNanos = clock.monotonicNanos();
        long activeNanos = sockets == 0 ? 0 : Math.min(context.activeNanos, nowNanos - startNanos);
        busy.onBusy(nowNanos - activeNanos);
        return nowNanos - activeNanos;
    }

    /// The ordinary tasks that a turn submits count as part of it.
    private void runTurns(long passStartNanos) {
        long startNanos = clock.monotonicNanos();
        long nanosMax =
                Math.clamp((startNanos - passStartNanos) / 4, TURNS_NANOS_MIN, TURNS_NANOS_MAX);
        shard.resetSpent();
        while (shard.runTurn()) {
            runRounds();
            if (Math.max(clock.monotonicNanos() - startNanos, shard.spentNanos()) >= nanosMax) {
                return;
            }
        }
    }

    private void runRounds() {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            shard.runRound();
            runAllTasks(NETTY_TASKS_NANOS_MAX);
            if (shard.isIdle() && !hasTasks()) {
                return;
            }
        }
    }

    /// Limits the wait for I/O by the tasks and timers of both Netty and the shard.
    private final class IoContext implements IoHandlerContext {
        private static final long NO_DEADLINE = -1;

        private long activeNanos;

        @Override
        public boolean canBlock() {
            return shard.isIdle() && !shard.hasTurns() && !hasTasks() && !hasScheduledTasks();
        }

        @Override
        public long delayNanos(long nowNanos) {
            long deadlineNanos = deadlineNanos();
            return deadlineNanos == NO_DEADLINE
                    ? WAIT_NANOS_MAX
                    : Math.max(0, deadlineNanos - ticker().nanoTime());
        }

        @Override
        public long deadlineNanos() {
            long nettyNanos = nextScheduledTaskDeadlineNanos();
            long dueNanos = shard.nextTimerNanos();
            if (dueNanos == Long.MAX_VALUE) {
                return nettyNanos;
            }
            long delayNanos = Math.clamp(dueNanos - clock.monotonicNanos(), 0, WAIT_NANOS_MAX);
            long shardNanos = ticker().nanoTime() + delayNanos;
            return nettyNanos == NO_DEADLINE ? shardNanos : Math.min(nettyNanos, shardNanos);
        }

        @Override
        public boolean shouldReportActiveIoTime() {
            return true;
        }

        @Override
        public void reportActiveIoTime(long nanos) {
            activeNanos = nanos;
        }
    }
}
