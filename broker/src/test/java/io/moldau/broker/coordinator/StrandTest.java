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

class StrandTest {
    private final Shard shard = Shards.driven(1, "test", Clock.system()).of(0);

    @Test
    void runsATaskOnTheThreadThatBringsIt() {
        // given
        var strand = new Strand(shard);
        var ran = new ArrayList<Thread>();

        // when
        strand.execute(() -> ran.add(Thread.currentThread()));

        // then
        assertThat(ran).containsExactly(Thread.currentThread());
    }

    @Test
    void runsWhatATaskBringsAfterTheTask() {
        // given
        var strand = new Strand(shard);
        var order = new ArrayList<String>();

        // when
        strand.execute(() -> {
            strand.execute(() -> order.add("inner"));
            order.add("outer");
        });

        // then
        assertThat(order).containsExactly("outer", "inner");
    }

    @Test
    void handsTheRestToItsShardWhenThereIsMuch() {
        // given
        var strand = new Strand(shard);
        var done = new ArrayList<Integer>();

        // when
        strand.execute(
                () -> IntStream.range(0, 100).forEach(i -> strand.execute(() -> done.add(i))));
        int before = done.size();
        shard.runDue();

        // then
        assertThat(before).isLessThan(100);
        assertThat(done).containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void goesOnAfterATaskThatThrows() {
        // given
        var strand = new Strand(shard);
        var done = new ArrayList<String>();
        strand.execute(() -> {
            throw new UnsatisfiedLinkError("injected");
        });

        // when
        strand.execute(() -> done.add("next"));

        // then
        assertThat(done).containsExactly("next");
    }

    /// Otherwise the simulation would not detect an exception in a coordinator's timer.
    @Test
    void letsWhoDrivesItsShardHaveWhatATaskThrows() {
        // given
        var planted = new IllegalStateException("injected");
        new Strand(shard)
                .executeLater(() -> {
                    throw planted;
                });

        // when
        var thrown = catchThrowable(shard::runDue);

        // then
        assertThat(thrown).isSameAs(planted);
    }

    /// The sum has no lock, so concurrent tasks would lose increments.
    @Test
    void neverRunsTwoTasksAtOnce() {
        try (var shards = Shards.start(1, "test", Clock.system());
                var callers = Executors.newFixedThreadPool(4)) {
            // given
            var strand = new Strand(shards.of(0));
            long[] sum = new long[1];
            List<CompletableFuture<Void>> done = new ArrayList<>();

            // when
            for (int caller = 0; caller < 4; caller++) {
                done.add(
                        CompletableFuture.runAsync(
                                () ->
                                        IntStream.range(0, 5_000)
                                                .forEach(_ -> strand.execute(() -> sum[0]++)),
                                callers));
            }
            CompletableFuture.allOf(done.toArray(CompletableFuture[]::new))
                    .orTimeout(20, TimeUnit.SECONDS)
                    .join();
            var total = CompletableFuture.supplyAsync(() -> sum[0], strand);

            // then
            assertThat(total.orTimeout(20, TimeUnit.SECONDS).join()).isEqualTo(20_000);
        }
    }
}
