package io.moldau.broker.coordinator;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.shard.ShardTimer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The in-memory state of one id during one coordinator epoch. A subclass adds the
/// coordinator-specific state; this class tracks the pending saves and the timer.
public abstract class CoordinatorEntry {
    private final int coordinatorEpoch;

    /// The number of commands that are submitted and not completed. The store's thread also
    /// decrements it.
    final AtomicInteger inFlight = new AtomicInteger();

    /// Sequence numbers of saves. A save with an unknown outcome is applied before all later saves
    /// or never, so the store is up to date once the latest save is applied.
    private long lastSubmittedSave;

    private long lastAppliedSave;

    private @Nullable ShardTimer timer;
    private long timerAtMs = Long.MAX_VALUE;

    protected CoordinatorEntry(int coordinatorEpoch) {
        this.coordinatorEpoch = coordinatorEpoch;
    }

    public abstract String id();

    /// Returns true if no member exists only in memory and no timeout is pending.
    protected abstract boolean isIdle();

    /// Returns true if the id was deleted. The entry stays in memory until the deletion is applied.
    protected abstract boolean isDead();

    /// Returns the latest time at which the timer must fire, or [Long#MAX_VALUE] if none is needed.
    protected abstract long wakeAtMs();

    /// Returns true if state that is saved incrementally has changes that are not saved yet.
    protected abstract boolean hasUnsavedChanges();

    /// Returns the epoch that the entry's commands carry. The entry becomes invalid when the
    /// coordinator epoch changes.
    public final int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    public final boolean hasCommandsInFlight() {
        return inFlight.get() > 0;
    }

    /// Returns true if reloading the entry from the store would yield the same state.
    public final boolean isInSyncWithStore() {
        return !hasCommandsInFlight() && isSaved();
    }

    /// Returns true if the store has the entry's current state, even if other commands are in
    /// flight.
    public final boolean isSaved() {
        return lastAppliedSave == lastSubmittedSave && !hasUnsavedChanges();
    }

    /// Assigns the sequence number of a save that is about to be submitted.
    final long nextSaveNumber() {
        return ++lastSubmittedSave;
    }

    final void onSaveApplied(long saveNumber) {
        check(
                saveNumber <= lastSubmittedSave,
                "save %s was applied, but only %s saves were submitted",
                saveNumber,
                lastSubmittedSave);
        lastAppliedSave = Math.max(lastAppliedSave, saveNumber);
    }

    final boolean isLatestSave(long saveNumber) {
        return saveNumber == lastSubmittedSave;
    }

    /// Schedules `onTimer` for [#wakeAtMs()], unless a timer is already set for that time or
    /// earlier.
    final void scheduleTimer(SerialExecutor executor, long nowMs, Runnable onTimer) {
        if (wakeAtMs() < timerAtMs) {
            cancelTimer();
            timerAtMs = wakeAtMs();
            timer =
                    executor.schedule(
                            Math.max(0, timerAtMs - nowMs),
                            () -> {
                                cancelTimer();
                                onTimer.run();
                            });
        }
    }

    final void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerAtMs = Long.MAX_VALUE;
    }
}
