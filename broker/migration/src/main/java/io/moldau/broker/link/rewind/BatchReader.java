package io.moldau.broker.link.rewind;

import io.moldau.broker.link.common.Signal;
import io.moldau.broker.partition.RewindLog;
import io.moldau.log.batch.BatchLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/// Reads the batches of a replica, from its log or the object store. Blocks.
///
/// @param signal ends a read when it is stopped
@NullMarked
record BatchReader(RewindLog log, Signal signal) {
    private static final int TIMEOUT_S = 60;

    interface Visitor {
        /// @param batch has one batch from 0 to its limit
        void visit(ByteBuffer batch) throws IOException;
    }

    /// Visits the batches whose last offset is from `from` up to `to`.
    void read(long from, long to, Visitor visitor) throws IOException {
        for (long offset = from; offset < to; ) {
            if (signal.isStopped()) {
                throw new IOException("the node is stopping");
            }
            var batches = await(log.read(offset)).orElse(null);
            if (batches == null) {
                return;
            }
            var bytes = ByteBuffer.allocate(batches.sizeBytes());
            try {
                batches.slice().readFully(bytes);
            } finally {
                batches.slice().release();
            }
            for (int at = 0; at < bytes.limit(); ) {
                var batch = checked(bytes, at, offset);
                if (BatchLayout.lastOffset(batch, 0) >= to) {
                    return;
                }
                at += batch.limit();
                visitor.visit(batch);
            }
            offset = batches.nextOffset();
        }
    }

    private static ByteBuffer checked(ByteBuffer bytes, int at, long offset) throws IOException {
        int remaining = bytes.limit() - at;
        long size = remaining < BatchLayout.HEADER_BYTES ? -1 : BatchLayout.sizeBytes(bytes, at);
        if (size < BatchLayout.HEADER_BYTES
                || size > remaining
                || BatchLayout.computeCrc(bytes, at, (int) size) != BatchLayout.crc(bytes, at)) {
            throw new IOException("a batch at or after offset %s is corrupt".formatted(offset));
        }
        return bytes.slice(at, (int) size);
    }

    static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.copy().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof TimeoutException
                    ? new IOException("the disk or the object store does not respond", e)
                    : new IOException(cause.getMessage(), cause);
        }
    }
}
