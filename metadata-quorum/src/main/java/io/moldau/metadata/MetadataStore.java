package io.moldau.metadata;

import java.util.concurrent.CompletableFuture;

/// The one port through which handlers, coordinators and replicas read and change the metadata.
/// Behind it is the quorum, or the simulator. Any thread.
public interface MetadataStore {
    ClusterImage image();

    CommittedOffsets offsets();

    /// Completes once what can be read here is as new as anything that was acknowledged to anyone
    /// before the call.
    CompletableFuture<?> barrier();

    /// Completes once the command is durable and its effect can be read here; commands of one
    /// caller are applied in the order in which they were submitted.
    CompletableFuture<Outcome> submit(MetadataCommand command);

    /// Whether somebody decides commands, as far as this node knows.
    default boolean hasLeader() {
        return true;
    }
}
