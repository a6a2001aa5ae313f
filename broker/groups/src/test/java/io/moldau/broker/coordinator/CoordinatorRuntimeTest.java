package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.ManualClock;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Test;

/// Tests the runtime with a state machine that is unrelated to groups: leases that expire at a
/// deadline.
final class CoordinatorRuntimeTest {
    private static final long NEVER = Long.MAX_VALUE;

    private final ManualClock clock = new ManualClock();
    private final Shard shard = Shards.driven(1, "test", clock).of(0);
    private final SerialExecutor executor = new SerialExecutor(shard);
    private final InMemoryMetadataStore store =
            new InMemoryMetadataStore().withNode(2).withOffsetsTopic(1, 2);
    private final CoordinatorOwnership ownership = CoordinatorOwnership.ofGroups(1, store);
    private final List<String> events = new ArrayList<>();
    private final CoordinatorRuntime<Lease> runtime =
            new CoordinatorRuntime<>(new LeaseStateMachine(), ownership, executor, clock::wallMs);
    private final CommandWriter<Lease> commandWriter =
            new CommandWriter<>(runtime, executor, store);

    CoordinatorRuntimeTest() {
        ownership.open();
    }

    private static final class Lease extends CoordinatorEntry {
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

    private final class LeaseStateMachine implements CoordinatorStateMachine<Lease> {
        @Override
        public Lease restore(String id, int coordinatorEpoch) {
            return new Lease(id, coordinatorEpoch);
        }

        @Override
        public void onTimer(Lease lease) {
            events.add("timer fired at " + clock.wallMs());
            lease.endsAtMs = NEVER;
            runtime.unloadOrSchedule(lease);
        }

        @Override
        public void onResigned(Lease lease) {
            events.add("resigned " + lease.id());
        }

        @Override
        public RuntimeException notCoordinator(String id) {
            return new NotCoordinatorException(id);
        }
    }

    @Test
    void firesTheTimerOnceAtTheEarliestDeadline() {
        // given
        leaseUntil(300);
        leaseUntil(100);

        // when
        advance(400);

        // then
        assertThat(events).containsExactly("timer fired at 100");
        assertThat(call(runtime::all)).isEmpty();
    }

    @Test
    void unloadsAnEntryAndCancelsItsTimerWhenOwnershipMoves() {
        // given
        leaseUntil(100);
        store.fence(1);

        // when
        executor.execute(() -> runtime.onOwnershipChanged(List.of("a")));
        advance(400);

        // then
        assertThat(events).containsExactly("resigned a");
        assertThatThrownBy(() -> call(() -> runtime.get("a")))
                .hasCauseInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void schedulesNoTimerWhenASaveCompletesAfterOwnershipHasMoved() {
        // given
        leaseUntil(100);
        store.hold();
        save(call(() -> runtime.get("a")));
        store.fence(1);
        executor.execute(() -> runtime.onOwnershipChanged(List.of()));

        // when
        store.release();
        advance(400);

        // then
        assertThat(events).containsExactly("resigned a");
    }

    @Test
    void failsAResponseAfterOwnershipHasMoved() {
        // given
        var lease = call(() -> runtime.get("a"));
        var whileOwned = runtime.ifStillCoordinator(lease, "fenced");

        // when
        store.fence(1);

        // then
        assertThat(whileOwned).isCompletedWithValue("fenced");
        assertThatThrownBy(runtime.ifStillCoordinator(lease, "fenced")::join)
                .hasCauseInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void keepsAnIdleEntryAndRetriesASaveWithUnknownOutcome() {
        // given
        var lease = call(() -> runtime.get("a"));
        store.hold();
        save(lease);

        // when
        store.dropInFlight();
        advance(1_000);

        // then
        assertThat(events).containsExactly("retry");
        assertThat(runtime.isLoaded(lease)).isTrue();
    }

    @Test
    void unloadsAnIdleEntryOnceALaterSaveIsApplied() {
        // given
        var lease = call(() -> runtime.get("a"));
        store.hold();
        save(lease);
        store.dropInFlight();
        store.release();

        // when
        save(lease);
        advance(1_000);

        // then
        assertThat(events).isEmpty();
        assertThat(call(runtime::all)).isEmpty();
    }

    private void leaseUntil(long endsAtMs) {
        executor.execute(() -> {
            var lease = runtime.get("a");
            lease.endsAtMs = endsAtMs;
            runtime.unloadOrSchedule(lease);
        });
    }

    /// The runtime does not inspect the command, so any command serves as a save.
    private void save(Lease lease) {
        var command = new DeleteGroup(lease.id(), lease.coordinatorEpoch());
        var _ = call(() -> commandWriter.save(lease, command, () -> events.add("retry")));
    }

    private void advance(long ms) {
        for (long elapsedMs = 0; elapsedMs < ms; elapsedMs += 50) {
            shard.runDue();
            clock.advance(50);
        }
        shard.runDue();
    }

    /// The executor runs the task on this thread.
    private <T> T call(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, executor).join();
    }
}
