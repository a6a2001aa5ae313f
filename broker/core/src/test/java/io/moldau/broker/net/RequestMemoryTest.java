package io.moldau.broker.net;

import static io.moldau.broker.net.RequestMemory.Priority.PROMPT;
import static io.moldau.broker.net.RequestMemory.Priority.SLOW;
import static io.moldau.broker.net.RequestMemory.Priority.SMALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.net.RequestMemory.Priority;
import io.moldau.broker.net.RequestMemory.Reservation;
import io.moldau.env.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Sizes are in percent of the limit.
final class RequestMemoryTest {
    private static final int UNIT = RequestMemory.LARGE_FRAME_BYTES;

    private final RequestMemory budget = new RequestMemory(new MemoryAccount(100L * UNIT));
    private final List<String> granted = new ArrayList<>();

    /// Returns a reservation that holds or waits for `size`.
    private Reservation frame(String name, int size, Priority priority) {
        var frame = budget.new Reservation(() -> granted.add(name));
        frame.growTo(size * UNIT, priority);
        return frame;
    }

    private Reservation frame(String name, int size) {
        return frame(name, size, PROMPT);
    }

    @Test
    void grantsInQueueOrder() {
        var halves = List.of(frame("a", 50), frame("b", 50));
        frame("large", 60);
        frame("small", 10);

        halves.getFirst().cancel(); // Enough only for the small one, which is second in the queue.
        var early = List.copyOf(granted);
        halves.getLast().cancel();

        assertThat(early).isEmpty();
        assertThat(granted).containsExactly("large", "small");
        assertThat(budget.usedBytes()).isEqualTo(70L * UNIT);
    }

    @Test
    void aNewReservationDoesNotOvertakeWaiters() {
        frame("holder", 60);
        frame("first", 50);

        frame("second", 10);

        assertThat(budget.waiters()).isEqualTo(2);
    }

    @Test
    void grantsToTheNextWaiterWhenTheFirstCancels() {
        frame("holder", 60);
        var first = frame("first", 90);
        frame("second", 30);

        first.cancel();

        assertThat(granted).containsExactly("second");
        assertThat(budget.waiters()).isZero();
    }

    @Test
    void cancellingAfterTheGrantReleasesIt() {
        var holder = frame("holder", 100);
        var late = frame("late", 10);
        holder.cancel();

        late.cancel();

        assertThat(granted).containsExactly("late");
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aSingleReservationMayExceedTheLimit() {
        var huge = frame("huge", 1_000);
        frame("next", 1);
        long usedBytes = budget.usedBytes();

        huge.cancel();

        assertThat(usedBytes).isEqualTo(1_000L * UNIT);
        assertThat(granted).containsExactly("next");
    }

    @Test
    void grantsFirstToAWaiterThatHoldsMemory() {
        var holder = frame("holder", 60);
        var grower = frame("grower", 40);
        frame("newcomer", 30);
        grower.growTo(80 * UNIT, PROMPT);

        holder.cancel();

        assertThat(granted).containsExactly("grower");
    }

    /// Otherwise the waiters would deadlock.
    @Test
    void oneFrameExceedsTheLimitWhenWaitersHoldAllMemory() {
        var one = frame("one", 50);
        var other = frame("other", 50);

        boolean oneGrew = one.growTo(80 * UNIT, PROMPT);
        boolean otherGrew = other.growTo(80 * UNIT, PROMPT);
        var beyond = List.copyOf(granted);
        other.cancel();

        assertThat(oneGrew).isFalse();
        assertThat(otherGrew).isTrue();
        assertThat(beyond).isEmpty();
        assertThat(granted).containsExactly("one");
    }

    @Test
    void smallFramesDoNotWaitForLargeOnes() {
        frame("holder", 100);
        frame("waiter", 10);

        assertThat(budget.new Reservation(() -> {}).growTo(UNIT - 1, SMALL)).isTrue();
    }

    @Test
    void slowFramesLeaveAQuarterToPromptOnes() {
        for (int i = 0; i < 20; i++) {
            frame("slow", 5, SLOW);
        }
        long slowBytes = budget.usedBytes();

        frame("prompt", 25);

        assertThat(slowBytes).isEqualTo(75L * UNIT);
        assertThat(budget.usedBytes()).isEqualTo(100L * UNIT);
    }

    @Test
    void promptFramesDoNotStarveSlowOnes() {
        for (int i = 0; i < 30; i++) {
            frame("prompt", 5);
        }

        assertThat(budget.new Reservation(() -> {}).growTo(5 * UNIT, SLOW)).isTrue();
    }

    @Test
    void moderateFramesDoNotWaitForStalledOnes() {
        for (int i = 0; i < 30; i++) {
            frame("stalled", 5);
        }

        assertThat(budget.new Reservation(() -> {}).growTo(2 * UNIT, Priority.MODERATE)).isTrue();
    }
}
