package io.moldau.broker.group.common;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A loaded consumer, share or streams group. It saves the group's changes, one command at a time,
/// and holds responses until the changes that they report are saved.
///
/// A save that is too large is not repeated. Any other failed save fails all held responses with a
/// retriable error. It is retried for as long as this node is the coordinator, because a group
/// whose last member has left takes no further step, and the store would keep that member.
public abstract class HeartbeatGroupEntry extends GroupEntry {
    private static final Logger LOGGER = LoggerFactory.getLogger(HeartbeatGroupEntry.class);

    /// A command of a save that is split ends with the member that reaches this size.
    public static final long COMMAND_BYTES = 1 << 20;

    protected final GroupContext context;
    protected final CoordinatorRuntime<GroupEntry> runtime;
    protected final DeferredResponses deferredResponses = new DeferredResponses();

    private boolean isSaving;
    private boolean isRetryScheduled;

    protected HeartbeatGroupEntry(int coordinatorEpoch, GroupContext context) {
        super(coordinatorEpoch);
        this.context = context;
        this.runtime = context.runtime();
    }

    /// Not called while a save is in flight.
    protected abstract boolean hasChangesToSave();

    /// Returns the changes since the last accepted save.
    protected abstract MetadataCommand beginSave();

    /// @param isAccepted if false, the next save must include the changes of this one
    protected abstract void onSaveCompleted(boolean isAccepted);

    /// Saves the changes and schedules the timer. Must be called after every step.
    protected final void saveAndSchedule() {
        if (isDead() || !runtime.isLoaded(this)) {
            // Saving a deleted or replaced group would overwrite its successor.
            deferredResponses.failWithUnknownOutcome();
        } else if (!isSaving && hasChangesToSave()) {
            isSaving = true;
            var outcome = context.commandWriter().submit(this, beginSave());
            CommandWriter.logFailure(this, outcome.thenAccept(this::onOutcome));
        }
        runtime.unloadOrSchedule(this);
    }

    private void onOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected(var error, var message)
                && error == Errors.MESSAGE_TOO_LARGE) {
            discardChanges(message);
            return;
        }
        isSaving = false;
        onSaveCompleted(outcome instanceof Outcome.Accepted);
        switch (outcome) {
            case Outcome.Accepted _ -> {
                deferredResponses.completeSaved();
                saveAndSchedule();
            }
            case Outcome.Rejected(var error, _) when error == Errors.NOT_COORDINATOR ->
                    deferredResponses.fail(notCoordinator(id()));
            case Outcome.Rejected(var error, var message) -> {
                if (error != Errors.COORDINATOR_NOT_AVAILABLE) {
                    RepetitionLimiter.atError(LOGGER, "group could not be saved", id())
                            .addKeyValue("group", id())
                            .addKeyValue("reason", message)
                            .log();
                }
                deferredResponses.failWithUnknownOutcome();
                scheduleRetry();
            }
        }
    }

    /// The changes can never be saved, so the group continues from the store. An earlier save with
    /// an unknown outcome may still be applied until the barrier.
    private void discardChanges(String reason) {
        RepetitionLimiter.atError(
                        LOGGER, "discarded changes of a group that are too large to be saved", id())
                .addKeyValue("group", id())
                .addKeyValue("reason", reason)
                .log();
        deferredResponses.fail(new InvalidRequestException("The group cannot be saved. " + reason));
        CommandWriter.logFailure(
                this,
                context.commandWriter()
                        .barrier()
                        .thenAccept(isReached -> {
                            if (isReached) {
                                runtime.reload(this);
                            } else {
                                onOutcome(
                                        new Outcome.Rejected(
                                                Errors.COORDINATOR_NOT_AVAILABLE, reason));
                            }
                        }));
    }

    /// Requests also start saves, and their failures must not multiply the retries.
    private void scheduleRetry() {
        if (!isRetryScheduled && runtime.isLoaded(this)) {
            isRetryScheduled = true;
            context.commandWriter()
                    .afterBackoff(() -> {
                        isRetryScheduled = false;
                        saveAndSchedule();
                    });
        }
    }

    @Override
    protected final boolean hasUnsavedChanges() {
        return !isDead() && (isSaving || hasChangesToSave());
    }

    @Override
    public void onResigned() {
        deferredResponses.fail(notCoordinator(id()));
    }

    @Override
    public final void onSettingsChanged() {
        // The current settings are passed with each heartbeat.
    }
}
