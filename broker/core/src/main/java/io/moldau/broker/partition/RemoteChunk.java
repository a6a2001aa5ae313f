package io.moldau.broker.partition;

import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.BatchFile;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Verified batches from the object store, in the node's cache. Thread-safe.
public interface RemoteChunk {
    BatchFile file();

    /// Returns the end offset of the last batch.
    long endOffset();

    /// Returns the aborted transactions that overlap the batches from `offset` on.
    List<AbortedTransaction> abortedFrom(long offset);

    /// Reports that a reader has received the last batch, so that the cache may evict the chunk.
    void onReadToEnd();

    /// Removes the chunk from the cache, because its file could not be read.
    void discard(RuntimeException cause);

    /// Applies `reader` to this chunk. Discards the chunk and returns null on a disk error.
    default <T> @Nullable T tryRead(Function<RemoteChunk, T> reader) {
        try {
            return reader.apply(this);
        } catch (UncheckedIOException e) {
            discard(e);
            return null;
        }
    }
}
