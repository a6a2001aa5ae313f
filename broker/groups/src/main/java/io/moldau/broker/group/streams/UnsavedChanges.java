package io.moldau.broker.group.streams;

import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks the parts of a streams group that differ from the store, with one save in flight at a
/// time.
final class UnsavedChanges {
    /// Stands for the group's own fields wherever a member id is expected. No member has this id.
    static final String GROUP = "";

    /// The content of one save.
    static final class Parts {
        final SortedSet<String> ids = new TreeSet<>();
        boolean hasTopology;
        boolean hasDescription;
        boolean hasAllMembers;
    }

    private Parts pending = new Parts();
    private @Nullable Parts inFlight;

    /// Marks a member that was added, changed or removed, or [#GROUP].
    void mark(String id) {
        pending.ids.add(id);
    }

    void markTopology() {
        pending.hasTopology = true;
        markDescription();
    }

    void markDescription() {
        pending.hasDescription = true;
        mark(GROUP);
    }

    /// Marks a group that the store does not have.
    void markNew() {
        pending.hasAllMembers = true;
        markTopology();
    }

    boolean isSaved(String id) {
        return !pending.ids.contains(id) && (inFlight == null || !inFlight.ids.contains(id));
    }

    boolean mayBeginSave() {
        return !pending.ids.isEmpty() && inFlight == null;
    }

    Parts beginSave() {
        var parts = pending;
        inFlight = parts;
        pending = new Parts();
        return parts;
    }

    /// @param saved false if the save was rejected or its outcome is unknown; the next save then
    ///   repeats its parts
    void onSaveCompleted(boolean saved) {
        var parts = Objects.requireNonNull(inFlight);
        inFlight = null;
        if (!saved) {
            pending.ids.addAll(parts.ids);
            pending.hasTopology |= parts.hasTopology;
            pending.hasDescription |= parts.hasDescription;
            pending.hasAllMembers |= parts.hasAllMembers;
        }
    }
}
