package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.metadata.SimMetadata;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataState;
import java.util.List;

/// One node's view of the committed offsets. Commands are replayed lazily, when the offsets are
/// read.
final class NodeOffsets {
    private final SimMetadata metadata;
    private final MetadataState state = new MetadataState();
    private int applied;

    /// @param first the commands that created the initial metadata
    NodeOffsets(SimMetadata metadata, List<MetadataCommand> first) {
        this.metadata = metadata;
        first.forEach(state::apply);
        state.reached(0);
    }

    /// @param index the node's applied index in the metadata log
    CommittedOffsets at(int index) {
        for (; applied < index; applied++) {
            state.apply(metadata.command(applied + 1));
            state.reached(applied + 1L);
        }
        return state.offsets();
    }
}
