package io.moldau.broker.coordinator;

import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Submits one coordinator shard's commands to the metadata quorum. If the outcome of a command is
/// unknown, the caller gets `COORDINATOR_NOT_AVAILABLE`, but the command may still commit later.
///
/// Modified state therefore stays in memory, where it is at least as new as in the store, and is
/// saved again until a save succeeds. It is not reloaded from the store before that.
///
/// Must be called on the coordinator shard's serial executor.
public final class CommandWriter<S extends CoordinatorEntry> {
    private static final Logger LOGGER = LoggerFactory.getLogger(CommandWriter.class);

    /// The delay before a command with an unknown outcome is retried.
    private static final long RETRY_BACKOFF_MS = 500;

    private final CoordinatorRuntime<S> runtime;
    private final SerialExecutor executor;
    private final MetadataStore store;

    public CommandWriter(
            CoordinatorRuntime<S> runtime, SerialExecutor executor, MetadataStore store) {
        this.runtime = runtime;
        this.executor = executor;
        this.store = store;
    }

    /// Submits a command. The future completes on the serial executor.
    public CompletableFuture<Outcome> submit(S entry, MetadataCommand command) {
        return submit(entry, command, _ -> {});
    }

    /// Submits a frequent command that changes no in-memory state, such as an offset commit. The
    /// future completes on the store's thread, which avoids waking up another thread.
    public CompletableFuture<Outcome> submitWithoutHandoff(S entry, MetadataCommand command) {
        entry.inFlight.incrementAndGet();
        return store.submit(command)
                .handle((outcome, failure) -> {
                    entry.inFlight.decrementAndGet();
                    return failure == null ? outcome : unknownOutcome(entry, failure);
                });
    }

    /// Submits a command that contains the entry's complete state. The future completes on the
    /// serial executor.
    ///
    /// @param retry saves the state that is current at that time; called if the outcome of this
    ///   save is unknown and no later save has been submitted
    public CompletableFuture<Outcome> save(S entry, MetadataCommand command, Runnable retry) {
        long saveNumber = entry.nextSaveNumber();
        return submit(
                entry,
                command,
                isApplied -> {
                    if (isApplied) {
                        entry.onSaveApplied(saveNumber);
                    } else {
                        afterBackoff(() -> {
                            if (runtime.isLoaded(entry) && entry.isLatestSave(saveNumber)) {
                                retry.run();
                            }
                        });
                    }
                });
    }

    /// Completes on the serial executor, with true if all earlier commands are applied or never
    /// will be.
    public CompletableFuture<Boolean> barrier() {
        return store.barrier().handleAsync((_, failure) -> failure == null, executor::executeLater);
    }

    /// Runs `task` after the retry backoff.
    public void afterBackoff(Runnable task) {
        var _ = executor.schedule(RETRY_BACKOFF_MS, task);
    }

    /// @param onCompletion receives true if the command was applied, and false if its outcome is
    ///   unknown
    private CompletableFuture<Outcome> submit(
            S entry, MetadataCommand command, Consumer<Boolean> onCompletion) {
        entry.inFlight.incrementAndGet();
        return store.submit(command)
                .handleAsync(
                        (outcome, failure) -> {
                            entry.inFlight.decrementAndGet();
                            onCompletion.accept(failure == null);
                            runtime.unloadOrSchedule(entry);
                            return failure == null ? outcome : unknownOutcome(entry, failure);
                        },
                        executor::executeLater);
    }

    private static Outcome unknownOutcome(CoordinatorEntry entry, Throwable failure) {
        RepetitionLimiter.atWarn(LOGGER, "coordinator command failed", failure.toString())
                .addKeyValue("id", entry.id())
                .addKeyValue("reason", failure.toString())
                .log();
        return new Outcome.Rejected(
                Errors.COORDINATOR_NOT_AVAILABLE, "The command could not be replicated.");
    }

    /// Logs the failure of a future that has no other consumer.
    public static void logFailure(CoordinatorEntry entry, CompletableFuture<?> future) {
        var _ =
                future.exceptionally(failure -> {
                    boolean isStopping =
                            FailureCauses.unwrap(failure) instanceof RejectedExecutionException;
                    LOGGER.atLevel(isStopping ? Level.DEBUG : Level.ERROR)
                            .addKeyValue("id", entry.id())
                            .setCause(failure)
                            .log("coordinator task failed");
                    return null;
                });
    }
}
