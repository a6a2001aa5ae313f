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
    private boolean isSaving;
    private boolean hasUnsavedChanges;

    boolean isSaved() {
        return !isSaving && !hasUnsavedChanges;
    }

    void onChanged() {
        hasUnsavedChanges = true;
    }

    void whenSaved(Consumer<@Nullable ShareError> callback) {
        if (hasUnsavedChanges) {
            awaitingNext.add(callback);
        } else if (isSaving) {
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
        awaitingNext.addAll(0, awaitingCurrent);
        awaitingCurrent.clear();
    }

    void failAll(ShareError error) {
        awaitingCurrent.addAll(awaitingNext);
        awaitingNext.clear();
        onSaveCompleted(error);
    }
}
