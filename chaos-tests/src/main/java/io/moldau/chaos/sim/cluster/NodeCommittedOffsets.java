package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.machine.MetadataState;
import java.util.List;

/// One node's view of the committed offsets. Commands are replayed lazily, when the offsets are
/// read.
public final class NodeCommittedOffsets {
    private final SimMetadataQuorum metadata;
    private final MetadataState state = new MetadataState();
    private int applied;

    /// @param bootstrapCommands the commands that created the initial metadata
    public NodeCommittedOffsets(
            SimMetadataQuorum metadata, List<MetadataCommand> bootstrapCommands) {
        this.metadata = metadata;
        bootstrapCommands.forEach(state::apply);
        state.advanceTo(0);
    }

    /// @param index the node's applied index in the metadata log
    public OffsetTable at(int index) {
        for (; applied < index; applied++) {
            state.apply(metadata.command(applied + 1));
            state.advanceTo(applied + 1L);
        }
        return state.offsetTable();
    }
}
