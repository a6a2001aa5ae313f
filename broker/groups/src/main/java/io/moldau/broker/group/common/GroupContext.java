package io.moldau.broker.group.common;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.metadata.MetadataStore;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// The services of one coordinator shard that groups and request processors use. Must be used on
/// the shard's serial executor.
///
/// @param clockMs monotonic milliseconds that start at the wall-clock time
public record GroupContext(
        CoordinatorRuntime<GroupEntry> runtime,
        CommandWriter<GroupEntry> commandWriter,
        GroupStateWriter stateWriter,
        RebalanceRecorder recorder,
        MetadataStore store,
        GroupTypes types,
        LongSupplier clockMs) {
    public long nowMs() {
        return clockMs.getAsLong();
    }

    /// Applies `reader` to the group, which is loaded for that time if necessary.
    public <T> T read(String groupId, Function<GroupEntry, T> reader) {
        var entry = runtime.get(groupId);
        var result = reader.apply(entry);
        runtime.unloadOrSchedule(entry);
        return result;
    }

    /// Returns true if the group has or had members, or has committed or pending offsets.
    public boolean exists(GroupEntry entry) {
        var groupId = entry.id();
        return entry.group().generation() > 0
                || !entry.group().isIdle()
                || entry.hasCommandsInFlight()
                || types.isStored(groupId, store.image())
                || store.image().transactions().hasPendingOffsets(groupId)
                || store.offsets().contains(groupId);
    }

    /// Returns true if the group exists, or has left expired offsets.
    public boolean hasStateToDelete(GroupEntry entry) {
        return exists(entry) || store.offsets().expired().contains(entry.id());
    }
}
