package io.moldau.broker.coordinator;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits one coordinator shard's commands to the metadata quorum. If the outcome of a command is
/// unknown, the caller gets `COORDINATOR_NOT_AVAILABLE`, but the command may still commit later.
///
/// Modified state therefore stays in memory, where it is at least as new as in the store, and is
/// saved again until a save succeeds. It is not reloaded from the store before that.
///
/// Must be called on the coordinator shard's serial executor.
public final class Commands<S extends Slot> {
    private static final Logger LOGGER = LoggerFactory.getLogger(Commands.class);

    /// The delay before a command with an unknown outcome is retried.
    private static final long AGAIN_MS = 500;

    private final Slots<S> slots;
    private final Strand strand;
    private final MetadataStore store;

    public Commands(Slots<S> slots, Strand strand, MetadataStore store) {
        this.slots = slots;
        this.strand = strand;
        this.store = store;
    }

    /// Submits a command. The future completes on the serial executor.
    public CompletableFuture<Outcome> submit(S slot, MetadataCommand command) {
        return submit(slot, command, _ -> {});
    }

    /// Submits a frequent command that changes no in-memory state, such as an offset commit. The
    /// future completes on the store's thread, which avoids waking up another thread.
    public CompletableFuture<Outcome> pass(S slot, MetadataCommand command) {
        slot.inFlight.incrementAndGet();
        return store.submit(command)
                .handle((outcome, failure) -> {
                    slot.inFlight.decrementAndGet();
                    return failure == null ? outcome : notReplicated(slot, failure);
                });
    }

    /// Submits a command that contains the entry's complete state. The future completes on the
    /// serial executor.
    ///
    /// @param again saves the state that is current at that time; called if the outcome of this
    ///     save is unknown and no later save has been submitted
    public CompletableFuture<Outcome> save(S slot, MetadataCommand command, Runnable again) {
        long save = slot.sending();
        return submit(
                slot,
                command,
                isDecided -> {
                    if (isDecided) {
                        slot.decided(save);
                    } else {
                        afterAPause(() -> {
                            if (slots.holds(slot) && slot.isLast(save)) {
                                again.run();
                            }
                        });
                    }
                });
    }

    /// Runs `task` after the retry backoff.
    public void afterAPause(Runnable task) {
        var _ = strand.schedule(AGAIN_MS, task);
    }

    /// @param onEnd receives true if the command was applied, and false if its outcome is unknown
    private CompletableFuture<Outcome> submit(
            S slot, MetadataCommand command, Consumer<Boolean> onEnd) {
        slot.inFlight.incrementAndGet();
        return store.submit(command)
                .handleAsync(
                        (outcome, failure) -> {
                            slot.inFlight.decrementAndGet();
                            onEnd.accept(failure == null);
                            slots.settle(slot);
                            return failure == null ? outcome : notReplicated(slot, failure);
                        },
                        strand::executeLater);
    }

    private static Outcome notReplicated(Slot slot, Throwable failure) {
        LOGGER.atWarn()
                .addKeyValue("id", slot.id())
                .addKeyValue("reason", failure.toString())
                .log("coordinator command failed");
        return new Outcome.Refused(
                Errors.COORDINATOR_NOT_AVAILABLE, "The command could not be replicated.");
    }

    /// Logs the failure of a future that has no other consumer.
    public static void watch(Slot slot, CompletableFuture<?> done) {
        var _ =
                done.exceptionally(failure -> {
                    LOGGER.atError()
                            .addKeyValue("id", slot.id())
                            .setCause(failure)
                            .log("coordinator task failed");
                    return null;
                });
    }
}
