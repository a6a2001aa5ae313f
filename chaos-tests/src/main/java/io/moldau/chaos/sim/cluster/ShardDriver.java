package io.moldau.chaos.sim.cluster;

import io.moldau.broker.shard.Shards;
import io.moldau.chaos.sim.network.SimProcess;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.env.Clock;
import java.util.concurrent.TimeUnit;

/// Runs the due tasks of shards that have no threads, after each event on the node and whenever a
/// timer expires. An instance serves one incarnation of a node.
public final class ShardDriver {
    private final SimProcess node;
    private final EventScheduler scheduler;
    private final long incarnation;
    private final Shards shards;
    private final Runnable afterRun;
    private long wakeAtMs = Long.MAX_VALUE;

    /// @param afterRun called after each pass over the shards
    public ShardDriver(
            SimProcess node, EventScheduler scheduler, Shards shards, Runnable afterRun) {
        this.node = node;
        this.scheduler = scheduler;
        this.incarnation = node.incarnation();
        this.shards = shards;
        this.afterRun = afterRun;
    }

    /// Returns a clock that reads the node's local time.
    public static Clock clockOf(SimProcess node) {
        return new Clock() {
            @Override
            public long wallMs() {
                return node.nowMs();
            }

            @Override
            public long monotonicNanos() {
                return TimeUnit.MILLISECONDS.toNanos(node.nowMs());
            }
        };
    }

    /// Runs the due tasks, and schedules another run for the next timer. Shards that wait for the
    /// disk run their tasks when it responds.
    public void drive() {
        if (!node.isRunning(incarnation)) {
            return;
        }
        if (node.shardsBlockedForMs() > node.pausedForMs()) {
            wakeIn(0);
            return;
        }
        long nextNanos = shards.runDue(TimeUnit.MILLISECONDS.toNanos(node.nowMs()));
        afterRun.run();
        if (nextNanos != Long.MAX_VALUE) {
            wakeIn(TimeUnit.NANOSECONDS.toMillis(nextNanos) - node.nowMs());
        }
    }

    private void wakeIn(long delayMs) {
        long nowMs = scheduler.nowMs();
        long atMs = nowMs + Math.max(1, node.toSimulationMs(delayMs));
        if (atMs < wakeAtMs) {
            wakeAtMs = atMs;
            scheduler.schedule(atMs - nowMs, () -> node.deliver(incarnation, () -> wake(atMs)));
        }
    }

    private void wake(long atMs) {
        if (wakeAtMs == atMs) {
            wakeAtMs = Long.MAX_VALUE;
        }
        drive();
    }
}
