package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShardDelaysTest {
    private long nowMs;
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return nowMs;
                }

                @Override
                public long monotonicNanos() {
                    return TimeUnit.MILLISECONDS.toNanos(nowMs);
                }
            };
    private final Shards shards = Shards.driven(2, "shard", clock);
    private final Shard own = shards.all().getFirst();
    private final Shard other = shards.all().getLast();
    private final ShardDelays delays = new ShardDelays(shards, clock, 1_000);

    private void tick(int count, Shard... ticking) {
        for (int i = 0; i < count; i++) {
            nowMs += 1_000;
            List.of(ticking).forEach(delays::onTick);
        }
    }

    @Test
    void shardsThatAreOnTimeHaveNoDelay() {
        tick(40, own, other);

        assertThat(delays.totalMs(own)).isZero();
    }

    @Test
    void aLateShardHasItsDelayBeforeItsNextTick() {
        tick(41);

        assertThat(delays.totalMs(own)).isEqualTo(40_000);
        delays.onTick(own);
        assertThat(delays.totalMs(own)).isEqualTo(40_000);
    }

    @Test
    void anotherLateSocketShardCountsThreeQuarters() {
        tick(41, own);

        assertThat(delays.totalMs(own)).isEqualTo(30_000);
    }
}
