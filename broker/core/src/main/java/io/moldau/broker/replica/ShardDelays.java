package io.moldau.broker.replica;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import java.util.List;

/// Measures for how long each shard could not serve its followers, from how late its periodic task
/// runs. A leader does not count that time as their lag.
///
/// A stream can pass through any shard that serves sockets. The delay of such a shard counts three
/// quarters for the others, so that they still remove a stopped follower if it never continues.
public final class ShardDelays {
    private final Shards shards;
    private final Clock clock;
    private final long periodMs;
    private final List<Delay> delays;

    private final class Delay {
        // Guarded by this.
        private long dueMs = clock.monotonicMs() + periodMs;
        private long lateMs;

        // Confined to the shard.
        private final long[] seenLateMs = new long[shards.all().size()];
        private long totalMs;

        synchronized long overdueMs(long nowMs) {
            return Math.max(0, nowMs - dueMs);
        }

        synchronized long lateMs(long nowMs) {
            return lateMs + overdueMs(nowMs);
        }

        synchronized long onTick(long nowMs) {
            long overdueMs = overdueMs(nowMs);
            lateMs += overdueMs;
            dueMs = nowMs + periodMs;
            return overdueMs;
        }
    }

    /// @param periodMs the delay between two calls of [#onTick] for a shard that is on time
    public ShardDelays(Shards shards, Clock clock, long periodMs) {
        this.shards = shards;
        this.clock = clock;
        this.periodMs = periodMs;
        this.delays = shards.all().stream().map(_ -> new Delay()).toList();
    }

    /// Must run on the shard, after the tasks that were queued when the period ended.
    public void onTick(Shard shard) {
        long nowMs = clock.monotonicMs();
        var own = delays.get(shard.index());
        long delayMs = own.onTick(nowMs);
        for (var other : shards.ofSockets()) {
            long lateMs = delays.get(other.index()).lateMs(nowMs);
            delayMs = Math.max(delayMs, (lateMs - own.seenLateMs[other.index()]) * 3 / 4);
            own.seenLateMs[other.index()] = lateMs;
        }
        own.totalMs += delayMs;
    }

    /// Returns the total delay, which never decreases. Must run on the shard.
    public long totalMs(Shard shard) {
        var own = delays.get(shard.index());
        return own.totalMs + own.overdueMs(clock.monotonicMs());
    }
}
