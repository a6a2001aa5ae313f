package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.broker.quota.HandClock;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Test;

/// Tests the runtime with a state machine that is unrelated to groups: leases that expire at a
/// deadline.
final class SlotsTest {
    private static final long NEVER = Long.MAX_VALUE;

    private final HandClock clock = new HandClock();
    private final Shard shard = Shards.driven(1, "test", clock).of(0);
    private final Strand strand = new Strand(shard);
    private final MemoryGroupStore store =
            new MemoryGroupStore().withNode(2).withOffsetsTopic(1, 2);
    private final Seats seats = Seats.ofGroups(1, store);
    private final List<String> events = new ArrayList<>();
    private final Slots<Lease> slots = new Slots<>(new Leases(), seats, strand, clock::wallMs);
    private final Commands<Lease> commands = new Commands<>(slots, strand, store);

    SlotsTest() {
        seats.open();
    }

    private static final class Lease extends Slot {
        private final String id;
        private long endsAtMs = NEVER;

        Lease(String id, int coordinatorEpoch) {
            super(coordinatorEpoch);
            this.id = id;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        protected boolean isIdle() {
            return endsAtMs == NEVER;
        }

        @Override
        protected boolean isDead() {
            return false;
        }

        @Override
        protected long wakeAtMs() {
            return endsAtMs;
        }

        @Override
        protected boolean hasUnsavedChanges() {
            return false;
        }
    }

    private final class Leases implements Protocol<Lease> {
        @Override
        public Lease restore(String id, int coordinatorEpoch) {
            return new Lease(id, coordinatorEpoch);
        }

        @Override
        public void onTime(Lease lease) {
            events.add("timer fired at " + clock.wallMs());
            lease.endsAtMs = NEVER;
            slots.settle(lease);
        }

        @Override
        public void onResigned(Lease lease) {
            events.add("resigned " + lease.id());
        }

        @Override
        public RuntimeException elsewhere(String id) {
            return new NotCoordinatorException(id);
        }
    }

    @Test
    void wakesACoreOnceAtTheEarliestTimeThatItAskedFor() {
        // given
        leaseUntil(300);
        leaseUntil(100);

        // when
        pass(400);

        // then
        assertThat(events).containsExactly("timer fired at 100");
        assertThat(slots.all()).isEmpty();
    }

    @Test
    void letsGoOfACoreAndItsTimerWhenItsSeatMoves() {
        // given
        leaseUntil(100);
        store.fence(1);

        // when
        slots.follow(List.of("a"));
        pass(400);

        // then
        assertThat(events).containsExactly("resigned a");
        assertThatThrownBy(() -> slots.get("a")).isInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void withholdsAnAnswerWhoseSeatHasMoved() {
        // given
        var lease = slots.get("a");
        var whileHere = slots.whenHeld(lease, "fenced");

        // when
        store.fence(1);

        // then
        assertThat(whileHere).isCompletedWithValue("fenced");
        assertThatThrownBy(slots.whenHeld(lease, "fenced")::join)
                .hasCauseInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void keepsAnIdleCoreWhoseSaveWasGivenUpAndAsksForItAgain() {
        // given
        var lease = slots.get("a");
        store.hold();
        save(lease);

        // when
        store.lose();
        pass(1_000);

        // then
        assertThat(events).containsExactly("retry");
        assertThat(slots.holds(lease)).isTrue();
    }

    @Test
    void letsGoOfAnIdleCoreOnceALaterSaveIsDecided() {
        // given
        var lease = slots.get("a");
        store.hold();
        save(lease);
        store.lose();
        store.release();

        // when
        save(lease);
        pass(1_000);

        // then
        assertThat(events).isEmpty();
        assertThat(slots.all()).isEmpty();
    }

    private void leaseUntil(long endsAtMs) {
        var lease = slots.get("a");
        lease.endsAtMs = endsAtMs;
        slots.settle(lease);
    }

    /// The runtime does not inspect the command, so any command serves as a save.
    private void save(Lease lease) {
        var command = new DeleteGroup(lease.id(), lease.coordinatorEpoch());
        var _ = commands.save(lease, command, () -> events.add("retry"));
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 50) {
            shard.runDue();
            clock.pass(50);
        }
        shard.runDue();
    }
}
