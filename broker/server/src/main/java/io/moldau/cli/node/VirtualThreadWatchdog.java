package io.moldau.cli.node;

import io.moldau.env.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.NullMarked;

/// Adds a carrier thread while virtual threads wait and all carriers stay occupied.
///
/// A virtual thread keeps its carrier while it loads a class. If all carriers then wait for a
/// monitor that an unmounted virtual thread holds or is next to get, that thread never runs, and
/// nothing in the process can load a class any more.
@NullMarked
final class VirtualThreadWatchdog implements Runnable {
    private static final long INTERVAL_MS = 500;

    /// The default of `jdk.virtualThreadScheduler.maxPoolSize`.
    private static final int CARRIERS_MAX = 256;

    /// The empty threads that one stall may queue, which take about 25 MB. More would not help: the
    /// scheduler cannot add a carrier if it has [#CARRIERS_MAX] or the system has no thread left.
    private static final int EMPTY_THREADS_MAX = 1 << 16;

    /// A thread is a task that does nothing. A lambda would have to be linked first.
    private final Runnable emptyTask = new Thread();

    private VirtualThreadWatchdog() {}

    /// Returns the watchdog's thread, which ends when it is interrupted.
    static Thread start() {
        return DaemonThreads.named("carrier-watchdog").start(new VirtualThreadWatchdog());
    }

    /// Uses only classes of the JDK, because the class loader of the others may be blocked.
    @Override
    public void run() {
        try {
            Thread.sleep(INTERVAL_MS); // The management beans would compete with the start.
            var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            int configured = scheduler.getParallelism();
            while (true) {
                if (scheduler.getQueuedVirtualThreadCount() > 0) {
                    addCarriersUntilProbeRuns(scheduler);
                } else if (scheduler.getParallelism() > configured) {
                    scheduler.setParallelism(configured);
                }
                Thread.sleep(INTERVAL_MS);
            }
        } catch (InterruptedException _) {
            // Stopped.
        }
    }

    private void addCarriersUntilProbeRuns(VirtualThreadSchedulerMXBean scheduler)
            throws InterruptedException {
        var probe = Thread.startVirtualThread(emptyTask);
        int started = 0;
        while (!probe.join(Duration.ofMillis(INTERVAL_MS))) {
            // The pool exceeds the parallelism while carriers wait for DNS. The scheduler starts
            // another one only if the parallelism exceeds the pool.
            int parallelism = scheduler.getParallelism();
            int carriers = Math.max(parallelism, scheduler.getPoolSize());
            scheduler.setParallelism(Math.max(parallelism, Math.min(2 * carriers, CARRIERS_MAX)));
            started += activateCarrier(scheduler, probe, EMPTY_THREADS_MAX - started);
        }
    }

    /// A higher parallelism starts no carrier. The scheduler does so only when a submitted thread
    /// finds its queue nearly empty or full, so this fills the queue.
    ///
    /// @return the number of threads that it has started
    private int activateCarrier(
            VirtualThreadSchedulerMXBean scheduler, Thread probe, int threadsMax) {
        int mounted = scheduler.getMountedVirtualThreadCount();
        int started = 0;
        while (started < threadsMax
                && mounted < scheduler.getParallelism()
                && scheduler.getMountedVirtualThreadCount() == mounted
                && probe.isAlive()) {
            Thread.startVirtualThread(emptyTask);
            started++;
        }
        return started;
    }
}
