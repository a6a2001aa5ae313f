package io.moldau.broker.share;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The dead-letter topics, as a share partition sees them. Thread-safe; no method blocks.
public interface DeadLetterSink {
    /// Returns the reason if the metadata shows that an append to the topic would fail.
    Optional<String> check(String topic);

    /// Returns the largest batch that the topic accepts.
    int maxBatchBytes(String topic);

    /// Appends one batch with `acks=all`.
    ///
    /// @param sourcePartition the partition of the records, which selects the topic's partition
    /// @return empty once the batch is committed, and otherwise the reason why it may not be
    CompletableFuture<Optional<String>> append(String topic, int sourcePartition, ByteBuffer batch);
}
