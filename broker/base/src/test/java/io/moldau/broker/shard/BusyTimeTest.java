package io.moldau.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.env.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BusyTimeTest {
    private static final long START = -500;

    private final BusyTime busy = new BusyTime(START);

    @Test
    void theWorkersTimeCountsAsFarAsTheShardsWereIdle() {
        var nowNanos = new AtomicLong();
        var workers =
                new Workers(
                        new Clock() {
                            @Override
                            public long wallMs() {
                                return 0;
                            }

                            @Override
                            public long monotonicNanos() {
                                return nowNanos.get();
                            }
                        });

        workers.execute(() -> nowNanos.addAndGet(100));

        await().until(() -> nowNanos.get() == 100);
        await().until(() -> {
            nowNanos.addAndGet(100);
            return workers.addBusyTime(0, 1) > 0;
        });
        assertThat(workers.addBusyTime(0, 1)).isBetween(100.0, (double) nowNanos.get());
    }

    @Test
    void countsBusyTimeButNotIdleTime() {
        busy.onBusy(START + 10);
        busy.onIdle(START + 13);
        busy.onBusy(START + 40);
        busy.onIdle(START + 44);

        assertThat(busy.nanos(START + 1_000)).isEqualTo(3 + 4);
    }

    @Test
    void countsWorkInProgress() {
        busy.onBusy(START + 10);
        busy.onIdle(START + 13);
        busy.onBusy(START + 40);

        assertThat(busy.nanos(START + 50)).isEqualTo(3 + 10);
    }

    /// Time that a task spends blocked on a disk counts as busy.
    @Test
    void shardIsBusyForTheWholeDurationOfATask() {
        var now = new AtomicLong();
        try (var shards = Shards.start(1, "test", clock(now))) {
            // Wait until the shard is idle: the clock advances, but the busy time does not.
            await().until(() -> {
                double before = shards.busyNanos();
                now.addAndGet(1_000);
                return shards.busyNanos() == before;
            });
            double before = shards.busyNanos();

            CompletableFuture.runAsync(() -> now.addAndGet(70), shards.of(0)).join();

            assertThat(shards.busyNanos()).isEqualTo(before + 70);
        }
    }

    private static Clock clock(AtomicLong now) {
        return new Clock() {
            @Override
            public long wallMs() {
                return 0;
            }

            @Override
            public long monotonicNanos() {
                return now.get();
            }
        };
    }
}
