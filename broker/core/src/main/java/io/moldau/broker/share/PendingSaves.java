package io.moldau.broker.share;

import io.moldau.broker.share.core.ShareError;
import io.moldau.env.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks whether a share partition's state is durable, and the callbacks that wait for that. One
/// save is in flight at a time. Confined to the partition's shard thread.
final class PendingSaves {
    private List<Consumer<@Nullable ShareError>> awaitingCurrent = new ArrayList<>();
    private List<Consumer<@Nullable ShareError>> awaitingNext = new ArrayList<>();

    // When the first callback of each list was added.
    private long currentSinceMs;
    private long nextSinceMs;

    private boolean isSaving;
    private boolean hasUnsavedChanges;

    boolean isSaved() {
        return !isSaving && !hasUnsavedChanges;
    }

    void onChanged() {
        hasUnsavedChanges = true;
    }

    void whenSaved(Consumer<@Nullable ShareError> callback, long nowMs) {
        if (hasUnsavedChanges) {
            nextSinceMs = awaitingNext.isEmpty() ? nowMs : nextSinceMs;
            awaitingNext.add(callback);
        } else if (isSaving) {
            currentSinceMs = awaitingCurrent.isEmpty() ? nowMs : currentSinceMs;
            awaitingCurrent.add(callback);
        } else {
            callback.accept(null);
        }
    }

    void onSaveStarted() {
        Invariant.check(!isSaving, "a share partition has two saves in flight");
        isSaving = true;
        hasUnsavedChanges = false;
        var empty = awaitingCurrent;
        awaitingCurrent = awaitingNext;
        awaitingNext = empty;
        currentSinceMs = nextSinceMs;
    }

    void onSaveCompleted(@Nullable ShareError error) {
        isSaving = false;
        var completed = awaitingCurrent;
        awaitingCurrent = new ArrayList<>();
        completed.forEach(callback -> callback.accept(error));
    }

    /// Makes the callbacks of the save in flight wait for the next one.
    void onSaveDeferred() {
        isSaving = false;
        nextSinceMs = awaitingCurrent.isEmpty() ? nextSinceMs : currentSinceMs;
        awaitingNext.addAll(0, awaitingCurrent);
        awaitingCurrent.clear();
    }

    /// Returns when the oldest callback has waited for too long, or `Long.MAX_VALUE` if none waits.
    ///
    /// @param waitMs without this limit and without a quorum, a request would wait until both the
    ///   save in flight and its own have timed out
    long deadlineMs(long waitMs) {
        if (!awaitingCurrent.isEmpty()) {
            return currentSinceMs + waitMs;
        }
        return awaitingNext.isEmpty() ? Long.MAX_VALUE : nextSinceMs + waitMs;
    }

    /// Fails all callbacks. The saves continue.
    void failAll(ShareError error) {
        var failed = awaitingCurrent;
        failed.addAll(awaitingNext);
        awaitingCurrent = new ArrayList<>();
        awaitingNext.clear();
        failed.forEach(callback -> callback.accept(error));
    }
}
