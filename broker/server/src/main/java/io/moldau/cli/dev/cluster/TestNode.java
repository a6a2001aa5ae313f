package io.moldau.cli.dev.cluster;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// One run of a node of a test cluster. A restart creates a new instance.
sealed interface TestNode permits EmbeddedNode, NodeProcess {
    /// Completes when the node serves requests, and exceptionally if it cannot start.
    CompletableFuture<?> started();

    /// Requires that the node has started.
    CompletableFuture<NodeProgress> progress();

    /// Returns the reason if the node has stopped although it was not asked to.
    Optional<String> failure();

    /// Stops the node without a controlled shutdown, and waits until it has released its ports.
    void kill();
}
