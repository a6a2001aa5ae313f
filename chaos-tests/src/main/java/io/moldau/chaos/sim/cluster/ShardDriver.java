package io.moldau.chaos.sim.cluster;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.chaos.sim.network.SimProcess;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.env.Clock;
import java.util.concurrent.TimeUnit;

/// Runs what is due on shards without threads: after whatever came to the node, and when the next
/// timer says so. For one life of a node.
public final class ShardDriver {
    private final SimProcess node;
    private final Timeline timeline;
    private final long life;
    private final Shard[] shards;
    private final Runnable afterwards;
    private long wakeAtMs = Long.MAX_VALUE;

    /// @param afterwards called each time something may have run
    public ShardDriver(SimProcess node, Timeline timeline, Shards shards, Runnable afterwards) {
        this.node = node;
        this.timeline = timeline;
        this.life = node.life();
        this.shards = shards.all().toArray(Shard[]::new);
        this.afterwards = afterwards;
    }

    /// The node's own clock, for what it runs.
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

    /// Runs what is due, and comes back when the next timer is.
    public void drive() {
        if (!node.lives(life)) {
            return;
        }
        long nextNanos = Long.MAX_VALUE;
        for (var shard : shards) {
            nextNanos = Math.min(nextNanos, shard.runDue());
        }
        if (shards.length > 1) {
            // A shard may have given the other one something to do.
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
