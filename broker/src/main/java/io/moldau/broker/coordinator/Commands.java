package io.moldau.broker.coordinator;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way of one strand's commands to the store, those included that nobody knows the fate of: to
/// whoever waits, such a one is refused with `COORDINATOR_NOT_AVAILABLE`.
///
/// What was given up may be decided later, or never. So a core that was changed stays in memory,
/// which nothing can be newer than, and is saved again until the store has it; nobody goes back to
/// what the store says before.
///
/// Called by tasks of the strand.
public final class Commands<S extends Slot> {
    private static final Logger LOGGER = LoggerFactory.getLogger(Commands.class);

    /// Before what was given up is sent again.
    private static final long AGAIN_MS = 500;

    private final Slots<S> slots;
    private final Strand strand;
    private final MetadataStore store;

    public Commands(Slots<S> slots, Strand strand, MetadataStore store) {
        this.slots = slots;
        this.strand = strand;
        this.store = store;
    }

    /// @return the outcome, in a task of the strand
    public CompletableFuture<Outcome> submit(S slot, MetadataCommand command) {
        return submit(slot, command, _ -> {});
    }

    /// For what comes often and changes no core: no thread is woken to note that it is through.
    ///
    /// @return the outcome, on the store's thread
    public CompletableFuture<Outcome> pass(S slot, MetadataCommand command) {
        slot.inFlight.incrementAndGet();
        return store.submit(command)
                .handle((outcome, failure) -> {
                    slot.inFlight.decrementAndGet();
                    return failure == null ? outcome : notReplicated(slot, failure);
                });
    }

    /// Submits a command that says all there is to know of the core.
    ///
    /// @param again saves the core as it is by then: called where this was given up, and no other
    ///   save has followed it
    /// @return the outcome, in a task of the strand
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

    /// Runs `task` when it is time to send again what was given up just now.
    public void afterAPause(Runnable task) {
        var _ = strand.schedule(AGAIN_MS, task);
    }

    /// @param onEnd is told whether it was decided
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
                .log("coordinator's command failed");
        return new Outcome.Refused(
                Errors.COORDINATOR_NOT_AVAILABLE, "The command could not be replicated.");
    }

    /// Nobody waits for `done`, so what goes wrong in it is told here.
    public static void watch(Slot slot, CompletableFuture<?> done) {
        var _ =
                done.exceptionally(failure -> {
                    LOGGER.atError()
                            .addKeyValue("id", slot.id())
                            .setCause(failure)
                            .log("coordinator's step failed");
                    return null;
                });
    }
}
