package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeadLetterWriteQueueTest {
    @Test
    void eachCompletedOrFailedWriteStartsOneThatWaits() {
        var queue = new DeadLetterWriteQueue(Runnable::run);
        var started = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 2 * DeadLetterWriteQueue.IN_FLIGHT_MAX; i++) {
            queue.submit(() -> {
                started.add(new CompletableFuture<>());
                return started.getLast();
            });
        }
        assertThat(started).hasSize(DeadLetterWriteQueue.IN_FLIGHT_MAX);

        started.get(0).complete(null);
        started.get(1).completeExceptionally(new IllegalStateException());

        assertThat(started).hasSize(DeadLetterWriteQueue.IN_FLIGHT_MAX + 2);
    }
}
