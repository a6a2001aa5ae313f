package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(100);
    private final List<String> granted = new ArrayList<>();

    private MemoryBudget.PendingReservation enqueue(String name, long bytes) {
        return budget.enqueue(bytes, 0, Runnable::run, () -> granted.add(name));
    }

    @Test
    void grantsInQueueOrder() {
        // given
        budget.tryReserve(100);
        enqueue("large", 60);
        enqueue("small", 10);

        // when
        budget.release(50); // Enough only for the small one, which is second in the queue.
        var early = List.copyOf(granted);
        budget.release(50);

        // then
        assertThat(early).isEmpty();
        assertThat(granted).containsExactly("large", "small");
        assertThat(budget.usedBytes()).isEqualTo(70);
    }

    @Test
    void aNewReservationDoesNotOvertakeWaiters() {
        // given
        budget.tryReserve(60);
        enqueue("first", 50);

        // when
        boolean reserved = budget.tryReserve(10);

        // then
        assertThat(reserved).isFalse();
    }

    @Test
    void grantsToTheNextWaiterWhenTheFirstCancels() {
        // given
        budget.tryReserve(60);
        var first = enqueue("first", 90);
        enqueue("second", 30);

        // when
        boolean cancelled = first.cancel();

        // then
        assertThat(cancelled).isTrue();
        assertThat(granted).containsExactly("second");
        assertThat(budget.tryReserve(10)).isTrue();
    }

    @Test
    void cancellingFailsAfterTheGrant() {
        // given
        budget.tryReserve(100);
        var reservation = enqueue("late", 10);
        budget.release(100);

        // when
        boolean cancelled = reservation.cancel();

        // then
        assertThat(cancelled).isFalse();
        assertThat(budget.usedBytes()).isEqualTo(10);
    }

    @Test
    void aSingleReservationMayExceedTheLimit() {
        // given
        boolean reserved = budget.tryReserve(1_000);

        // when
        enqueue("next", 1);
        budget.release(1_000);

        // then
        assertThat(reserved).isTrue();
        assertThat(granted).containsExactly("next");
    }

    @Test
    void grantsFirstToAWaiterThatHoldsMemory() {
        // given
        budget.tryReserve(60);
        budget.tryReserve(40);
        enqueue("newcomer", 30);
        budget.enqueue(40, 40, Runnable::run, () -> granted.add("grower"));

        // when
        budget.release(60);

        // then
        assertThat(granted).containsExactly("grower");
    }

    /// Otherwise the waiters would deadlock.
    @Test
    void oneWaiterExceedsTheLimitWhenWaitersHoldAllMemory() {
        // given
        budget.tryReserve(50);
        budget.tryReserve(50);
        budget.enqueue(30, 50, Runnable::run, () -> granted.add("one"));
        var before = List.copyOf(granted);

        // when
        budget.enqueue(30, 50, Runnable::run, () -> granted.add("other"));
        var beyond = List.copyOf(granted);
        budget.release(80);

        // then
        assertThat(before).isEmpty();
        assertThat(beyond).containsExactly("other");
        assertThat(granted).containsExactly("other", "one");
    }
}
