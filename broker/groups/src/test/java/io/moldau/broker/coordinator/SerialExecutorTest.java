package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
    private final Shard shard = Shards.driven(1, "test", Clock.system()).of(0);

    @Test
    void runsATaskOnTheCallingThread() {
        // given
        var executor = new SerialExecutor(shard);
        var threads = new ArrayList<Thread>();

        // when
        executor.execute(() -> threads.add(Thread.currentThread()));

        // then
        assertThat(threads).containsExactly(Thread.currentThread());
    }

    @Test
    void runsANestedTaskAfterTheCurrentTask() {
        // given
        var executor = new SerialExecutor(shard);
        var order = new ArrayList<String>();

        // when
        executor.execute(() -> {
            executor.execute(() -> order.add("inner"));
            order.add("outer");
        });

        // then
        assertThat(order).containsExactly("outer", "inner");
    }

    @Test
    void handsRemainingTasksToTheShardWhenManyAreQueued() {
        // given
        var executor = new SerialExecutor(shard);
        var done = new ArrayList<Integer>();

        // when
        executor.execute(
                () -> IntStream.range(0, 100).forEach(i -> executor.execute(() -> done.add(i))));
        int before = done.size();
        shard.runDue();

        // then
        assertThat(before).isLessThan(100);
        assertThat(done).containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void leavesAShardTaskAndTheTasksAfterItToTheShard() {
        // given
        var executor = new SerialExecutor(shard);
        var done = new ArrayList<String>();

        // when
        executor.execute(() -> {
            executor.execute(() -> done.add("before"));
            executor.executeOnShard(() -> done.add("long"));
            executor.execute(() -> done.add("after"));
        });
        var onCaller = List.copyOf(done);
        shard.runDue();

        // then
        assertThat(onCaller).containsExactly("before");
        assertThat(done).containsExactly("before", "long", "after");
    }

    @Test
    void runsAShardTaskOnTheCallingThreadIfTheShardIsClosed() {
        // given
        var done = new ArrayList<String>();
        shard.close();

        // when
        new SerialExecutor(shard).executeOnShard(() -> done.add("task"));

        // then
        assertThat(done).containsExactly("task");
    }

    @Test
    void continuesAfterATaskThrows() {
        try (var shards = Shards.start(1, "test", Clock.system())) {
            // given
            var executor = new SerialExecutor(shards.of(0));
            var done = new ArrayList<String>();
            executor.execute(() -> {
                throw new UnsatisfiedLinkError("injected");
            });

            // when
            executor.execute(() -> done.add("next"));

            // then
            assertThat(done).containsExactly("next");
        }
    }

    /// Otherwise the simulation would not detect an exception in a coordinator's timer.
    @Test
    void propagatesAnExceptionToTheCallerOfADrivenShard() {
        // given
        var injected = new IllegalStateException("injected");
        new SerialExecutor(shard)
                .executeLater(() -> {
                    throw injected;
                });

        // when
        var thrown = catchThrowable(shard::runDue);

        // then
        assertThat(thrown).isSameAs(injected);
    }

    /// The sum has no lock, so concurrent tasks would lose increments.
    @Test
    void neverRunsTwoTasksAtOnce() {
        try (var shards = Shards.start(1, "test", Clock.system());
                var callers = Executors.newFixedThreadPool(4)) {
            // given
            var executor = new SerialExecutor(shards.of(0));
            long[] sum = new long[1];
            List<CompletableFuture<Void>> done = new ArrayList<>();

            // when
            for (int caller = 0; caller < 4; caller++) {
                done.add(
                        CompletableFuture.runAsync(
                                () ->
                                        IntStream.range(0, 5_000)
                                                .forEach(_ -> executor.execute(() -> sum[0]++)),
                                callers));
            }
            CompletableFuture.allOf(done.toArray(CompletableFuture[]::new))
                    .orTimeout(20, TimeUnit.SECONDS)
                    .join();
            var total = CompletableFuture.supplyAsync(() -> sum[0], executor);

            // then
            assertThat(total.orTimeout(20, TimeUnit.SECONDS).join()).isEqualTo(20_000);
        }
    }
}
