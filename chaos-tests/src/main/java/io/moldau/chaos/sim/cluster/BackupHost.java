package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.metadata.MetadataFollower;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import java.util.function.Consumer;

/// The services that [SimBackupService] needs from its node.
public interface BackupHost extends MetadataFollower {
    /// Returns the committed offsets as of the node's applied index.
    CommittedOffsets offsets();

    /// A read barrier: calls `reply` once this node has applied every command that has been
    /// acknowledged so far, or with null on a timeout.
    void catchUp(Consumer<Outcome> reply);

    /// Submits a command that is committed at most once and in submission order. The reply is null
    /// if the outcome is unknown.
    void submitInOrder(SubmittedCommand command, Consumer<Outcome> reply);

    /// Runs the due tasks of the shards.
    void drive();

    /// Ends the process, and starts another one soon.
    void crash();
}
