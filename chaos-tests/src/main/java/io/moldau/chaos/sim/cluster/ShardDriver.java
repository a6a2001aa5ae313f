package io.moldau.chaos.sim.cluster;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.chaos.sim.network.SimProcess;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.env.Clock;
import java.util.concurrent.TimeUnit;

/// Runs the due tasks of shards that have no threads, after each event on the node and whenever a
/// timer expires. An instance serves one incarnation of a node.
public final class ShardDriver {
    private final SimProcess node;
    private final Timeline timeline;
    private final long life;
    private final Shard[] shards;
    private final Runnable afterwards;
    private long wakeAtMs = Long.MAX_VALUE;

    /// @param afterwards called after each pass over the shards
    public ShardDriver(SimProcess node, Timeline timeline, Shards shards, Runnable afterwards) {
        this.node = node;
        this.timeline = timeline;
        this.life = node.life();
        this.shards = shards.all().toArray(Shard[]::new);
        this.afterwards = afterwards;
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

    /// Runs the due tasks, and schedules another run for the next timer.
    public void drive() {
        if (!node.lives(life)) {
            return;
        }
        long nextNanos = Long.MAX_VALUE;
        for (var shard : shards) {
            nextNanos = Math.min(nextNanos, shard.runDue());
        }
        if (shards.length > 1) {
            // One shard may have submitted a task to another.
            for (var shard : shards) {
                nextNanos = Math.min(nextNanos, shard.runDue());
            }
        }
        afterwards.run();
        if (nextNanos != Long.MAX_VALUE) {
            wakeIn(TimeUnit.NANOSECONDS.toMillis(nextNanos) - node.nowMs());
        }
    }

    private void wakeIn(long delayMs) {
        long nowMs = timeline.nowMs();
        long atMs = nowMs + Math.max(1, node.trueMs(delayMs));
        if (atMs < wakeAtMs) {
            wakeAtMs = atMs;
            timeline.in(atMs - nowMs, () -> node.deliver(life, () -> wake(atMs)));
        }
    }

    private void wake(long atMs) {
        if (wakeAtMs == atMs) {
            wakeAtMs = Long.MAX_VALUE;
        }
        drive();
    }
}
