package io.moldau.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.env.InvariantError;
import io.moldau.env.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShardTest {
    private final Shards shards = Shards.start(1, "test", Clock.system());
    private final Shard shard = shards.of(0);

    @AfterEach
    void close() {
        shards.close();
    }

    @Test
    void runsTasksInSubmissionOrder() {
        // given
        List<Integer> seen = new ArrayList<>();
        var done = new CompletableFuture<List<Integer>>();

        // when
        IntStream.range(0, 1_000).forEach(i -> shard.execute(() -> seen.add(i)));
        shard.execute(() -> done.complete(seen));

        // then
        assertThat(done.orTimeout(5, TimeUnit.SECONDS).join())
                .containsExactlyElementsOf(IntStream.range(0, 1_000).boxed().toList());
    }

    /// A missing native library causes an Error, not an exception.
    @Test
    void continuesAfterATaskThrows() {
        // given
        shard.execute(() -> {
            throw new UnsatisfiedLinkError("planted");
        });

        // when
        var next = CompletableFuture.supplyAsync(() -> "ran", shard);

        // then
        assertThat(next.orTimeout(5, TimeUnit.SECONDS).join()).isEqualTo("ran");
    }

    @Test
    void repeatsAFailingTaskUntilTheDelayIsNegative() {
        // given
        var runs = new AtomicInteger();
        var stopped = new CompletableFuture<Integer>();

        // when
        shard.repeat(
                () -> {
                    if (runs.get() == 3) {
                        stopped.complete(runs.get());
                        return -1;
                    }
                    return 0;
                },
                () -> {
                    runs.incrementAndGet();
                    throw new IllegalStateException("planted");
                });

        // then
        assertThat(stopped.orTimeout(5, TimeUnit.SECONDS).join()).isEqualTo(3);
    }

    @Test
    void firesTimersInDeadlineOrder() {
        // given
        var clock = new ManualClock();
        var driven = Shards.driven(1, "driven", clock).of(0);
        List<String> fired = new ArrayList<>();
        driven.execute(() -> {
            driven.schedule(30, () -> fired.add("third"));
            driven.schedule(20, () -> fired.add("second"));
            driven.schedule(10, () -> fired.add("first"));
            driven.schedule(15, () -> fired.add("cancelled")).cancel();
        });
        driven.runDue();

        // when
        clock.advance(30);
        driven.runDue();

        // then
        assertThat(fired).containsExactly("first", "second", "third");
    }

    @Test
    void queriesAlternateWithTasks() {
        // given
        var seen = new ConcurrentLinkedQueue<String>();
        var all = new CountDownLatch(1);

        // when
        shard.execute(() -> {
            for (int i = 0; i < 3; i++) {
                shard.execute(() -> seen.add("task"));
            }
            shard.executeQuery(() -> seen.add("query"));
            shard.executeQuery(() -> seen.add("query"));
            shard.execute(all::countDown);
        });

        // then
        assertThat(await(all)).isTrue();
        assertThat(seen).containsExactly("task", "query", "task", "query", "task");
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void runsQueuedTasksBeforeClosing() {
        // given
        List<Integer> seen = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> shard.execute(() -> seen.add(i)));

        // when
        shard.close();

        // then
        assertThat(seen).hasSize(100);
        assertThatThrownBy(() -> shard.execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void rejectsATaskThatIsQueuedAfterTheThreadHasExited() {
        // given: the shard closes between the check for closing and the enqueue
        var queue =
                new ConcurrentLinkedQueue<Runnable>() {
                    @Override
                    public boolean add(Runnable task) {
                        shard.close();
                        return super.add(task);
                    }
                };

        // when, then
        assertThatThrownBy(() -> shard.add(() -> {}, queue))
                .isInstanceOf(RejectedExecutionException.class);
        assertThat(queue).isEmpty();
    }

    @Test
    void ordinaryTaskOvertakesQueuedTurns() {
        var driven = Shards.driven(1, "driven", Clock.system()).of(0);
        List<String> seen = new ArrayList<>();
        driven.executeInTurn(() -> driven.execute(() -> seen.add("small")));
        driven.executeInTurn(() -> seen.add("second turn"));

        driven.runDue();

        assertThat(seen).containsExactly("small", "second turn");
    }

    @Test
    void socketsAreServedWhileTurnsNeverEnd() {
        var served = new CompletableFuture<Void>();
        shard.executeInTurn(
                new Runnable() {
                    @Override
                    public void run() {
                        if (!served.isDone()) {
                            shard.executeInTurn(this);
                        }
                    }
                });

        shard.eventLoop().execute(() -> served.complete(null));

        assertThat(served).succeedsWithin(30, TimeUnit.SECONDS);
    }

    @Test
    void onlyTheFirstOfManyYieldingTasksPrecedeALaterOne() {
        List<Integer> seen = new ArrayList<>();
        var position = new CompletableFuture<Integer>();

        shard.execute(() -> {
            IntStream.range(0, 1_000).forEach(i -> shard.executeOrYield(20_000, () -> seen.add(i)));
            shard.execute(() -> position.complete(seen.size()));
        });

        assertThat(position.join()).isBetween(1, 50);
    }

    @Test
    void accessFromAnotherThreadViolatesAnInvariant() {
        CompletableFuture.runAsync(shard::checkThread, shard).join();

        assertThatThrownBy(shard::checkThread)
                .isInstanceOf(InvariantError.class)
                .hasMessageContaining("confined to");
    }
}
