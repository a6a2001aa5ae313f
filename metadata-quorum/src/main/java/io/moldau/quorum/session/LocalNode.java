package io.moldau.quorum.session;

import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.PartitionId;
import io.moldau.quorum.controller.ProgressReport;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The node for which a [NodeSession] runs. The session's thread calls the methods, which must
/// neither block nor use a disk.
@FunctionalInterface
public interface LocalNode {
    /// Returns the index up to which this node's clients see the metadata.
    long visibleIndex();

    /// Returns the data directories that are waiting, low on space or slow to sync.
    default List<ProgressReport.Directory> directories() {
        return List.of();
    }

    default List<ProgressReport.SyncTime> syncTimes() {
        return List.of();
    }

    /// Called for each response in which the controller says that this node's roles have moved,
    /// which the node's own metadata does not show.
    ///
    /// @param remainingLeaderships the partitions that the node still leads
    default void onMetadataStale(Set<PartitionId> remainingLeaderships) {}

    /// Called when the node has applied the changes that [#onMetadataStale] announced.
    default void onMetadataCurrent() {}

    /// Returns what the other nodes should know about this node's memory.
    default @Nullable NodeMemory memory() {
        return null;
    }

    /// Receives the nodes' reports to the current controller, each at least once after it changes.
    default void onMemoryReports(List<NodeMemory> reports) {}
}
