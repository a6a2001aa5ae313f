package io.moldau.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedBarrierTest {
    private final List<CompletableFuture<Object>> barriers = new ArrayList<>();
    private final Deque<Runnable> paused = new ArrayDeque<>();
    private final SharedBarrier shared =
            new SharedBarrier(
                    () -> {
                        barriers.add(new CompletableFuture<>());
                        return barriers.getLast();
                    },
                    paused::add);

    @Test
    void allWhoArriveDuringABarrierShareTheNextOneWhichStartsAfterAPause() {
        var first = shared.await(shared.nextNumber());
        long number = shared.nextNumber();
        var later = Stream.generate(() -> shared.await(number)).limit(100).toList();

        barriers.getFirst().complete(true);

        assertThat(first).isDone();
        assertThat(shared.hasPassed(number)).isFalse();
        assertThat(later).noneMatch(CompletableFuture::isDone);
        assertThat(barriers).hasSize(1);

        paused.removeFirst().run();
        barriers.getLast().complete(true);
        paused.removeFirst().run();

        assertThat(shared.hasPassed(number)).isTrue();
        assertThat(later).allMatch(CompletableFuture::isDone);
        assertThat(barriers).hasSize(2);
    }

    @Test
    void aFailedBarrierEndsTheWaitAndALaterOneCanSucceed() {
        long number = shared.nextNumber();
        var failed = shared.await(number);

        barriers.getFirst().completeExceptionally(new IOException("no leader"));

        assertThat(failed).isCompleted();
        assertThat(shared.hasPassed(number)).isFalse();

        paused.removeFirst().run();
        var next = shared.await(shared.nextNumber());
        barriers.getLast().complete(true);

        assertThat(next).isCompleted();
        assertThat(shared.hasPassed(number)).isTrue();
    }
}
