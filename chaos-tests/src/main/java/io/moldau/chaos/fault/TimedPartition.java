package io.moldau.chaos.fault;

import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.run.QuorumViews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// A network partition that is timed to interrupt one member change. It separates the controller,
/// the node that changes, another node, or two of these from the rest.
///
/// Half of the partitions start when the controller's record of the members changes, and the others
/// at a random time around the expected change.
final class TimedPartition {
    private static final int DURATION_MS_MIN = 1_000;
    private static final int DURATION_MS_MAX = 8_000;
    private static final int EARLY_MS_MAX = 1_500;
    private static final int LATE_MS_MAX = 300;
    private static final long POLL_INTERVAL_MS = 20;

    private final FaultContext context;
    private final CountDownLatch changeEnded = new CountDownLatch(1);
    private final FutureTask<String> task;

    /// Schedules the partition and returns immediately.
    ///
    /// @param subjects the nodes whose membership changes
    /// @param expectedAfter when the members are expected to change
    TimedPartition(
            ActiveFault fault, QuorumViews views, List<Integer> subjects, Duration expectedAfter) {
        context = fault.context();
        var random = fault.random();
        var running = context.managedCluster().runningIds();
        int controller = context.monitor().controller().orElse(running.getFirst());
        int subject = subjects.get(random.nextInt(subjects.size()));
        var others = new ArrayList<>(running);
        others.removeIf(id -> id == controller);
        int other = others.isEmpty() ? controller : others.get(random.nextInt(others.size()));
        var groups =
                List.of(
                        List.of(controller),
                        List.of(controller),
                        List.of(subject),
                        List.of(subject),
                        List.of(other),
                        List.of(controller, subject),
                        List.of(controller, other));
        var group = new TreeSet<>(groups.get(random.nextInt(groups.size())));
        long durationMs = random.nextInt(DURATION_MS_MIN, DURATION_MS_MAX);
        long delayMs = expectedAfter.toMillis() + random.nextInt(-EARLY_MS_MAX, LATE_MS_MAX);
        boolean awaitsChange = random.nextBoolean();
        var before = views.of(controller);
        Callable<String> partition =
                () -> {
                    if (awaitsChange) {
                        while (views.of(controller).equals(before)
                                && !changeEnded.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {}
                    } else {
                        var _ = changeEnded.await(delayMs, TimeUnit.MILLISECONDS);
                    }
                    return separate(group, durationMs, controller);
                };
        task = new FutureTask<>(partition);
        Thread.ofVirtual().name("timed-partition").start(task);
    }

    private String separate(Set<Integer> group, long durationMs, int controller)
            throws InterruptedException {
        long startNanos = context.clock().nanos();
        try (var _ = context.managedCluster().network().impairAround(group, Impairment.PARTITION)) {
            context.sleep(durationMs);
        }
        return String.format(
                Locale.ROOT,
                "%s%s isolated from second %.1f to %.1f",
                ActiveFault.describeNodes(group),
                group.contains(controller) ? " (controller %s)".formatted(controller) : "",
                startNanos / 1e9,
                context.clock().nanos() / 1e9);
    }

    boolean hasEnded() {
        return task.isDone();
    }

    /// Starts the partition if that has not happened yet, waits for its end, and describes it.
    String awaitEnd() throws InterruptedException {
        changeEnded.countDown();
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to partition the network", e.getCause());
        }
    }
}
