package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// A share is 100 bytes.
class FairMemoryTest {
    private final MemoryAccount account = new MemoryAccount(300);
    private final FairMemory memory = new FairMemory(account, 300, 10);
    private final List<String> served = new CopyOnWriteArrayList<>();

    private FairMemory.Reservation hold(String client, long bytes) {
        var reservation = memory.reservationOf(client);
        assertThat(reservation.tryResize(bytes)).isTrue();
        return reservation;
    }

    /// Returns once the request waits. It ends as soon as it has its memory.
    private Thread enqueue(String client, long bytes) {
        int before = memory.waiters();
        var thread =
                Thread.startVirtualThread(() -> {
                    try (var reservation = memory.reservationOf(client)) {
                        if (reservation.await(bytes, Duration.ofMinutes(1))) {
                            served.add(client + bytes);
                        }
                    }
                });
        while (memory.waiters() == before && thread.isAlive()) {
            Thread.onSpinWait();
        }
        return thread;
    }

    @Test
    void aClientThatHasUsedItsShareDelaysOnlyItself() throws InterruptedException {
        var first = hold("a", 100);
        var second = enqueue("a", 1);

        hold("b", 100).close();
        assertThat(served).isEmpty();
        assertThat(first.delaysOthers()).isFalse();

        first.close();
        second.join();
        assertThat(served).containsExactly("a1");
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void theRequestsOfAClientAreLimitedInNumber() {
        for (int i = 0; i < 10; i++) {
            var _ = hold("a", 1);
        }

        assertThat(memory.reservationOf("a").tryResize(1)).isFalse();
        assertThat(account.usedBytes()).isEqualTo(10);
    }

    @Test
    void oversizedRequestsRunOneAtATimeAndClientsTakeTurns() throws InterruptedException {
        var first = hold("c", 1_000);
        var waiting = List.of(enqueue("a", 501), enqueue("a", 502), enqueue("b", 503));

        hold("d", 100).close();
        assertThat(first.delaysOthers()).isTrue();
        first.close();

        for (var thread : waiting) {
            thread.join();
        }
        assertThat(served).containsExactly("a501", "b503", "a502");
    }

    @Test
    void smallRequestsDoNotOvertakeOneThatWaitsForTheMemoryOfOthers() throws InterruptedException {
        var held = List.of(hold("a", 100), hold("b", 100), hold("c", 50));
        var large = enqueue("d", 100);

        assertThat(memory.reservationOf("e").tryResize(10)).isFalse();

        held.getLast().close();
        large.join();
        assertThat(served).containsExactly("d100");
    }

    @Test
    void aRequestThatTimesOutLeavesNothingBehind() {
        var first = hold("a", 100);

        assertThat(memory.reservationOf("a").await(50, Duration.ZERO)).isFalse();

        first.close();
        assertThat(memory.waiters()).isZero();
        assertThat(hold("a", 100)).isNotNull();
    }
}
