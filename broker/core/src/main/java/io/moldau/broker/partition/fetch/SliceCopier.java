package io.moldau.broker.partition.fetch;

import io.moldau.broker.shard.ResponseMemory;
import io.moldau.log.segment.FileSlice;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Copies the small slices that one fetch reads on one shard, as long as the response and the
/// node's memory have room for them. The fetch's first is always copied, so that the client makes
/// progress. Confined to that shard's thread.
final class SliceCopier {
    private final ResponseMemory memory;
    private final int responseBytesMax;
    private final AtomicBoolean hasCopied;
    private long copiedBytes;
    private boolean lacksMemory;

    /// @param hasCopied shared by the copiers of all shards
    SliceCopier(ResponseMemory memory, int responseBytesMax, AtomicBoolean hasCopied) {
        this.hasCopied = hasCopied;
        this.memory = memory;
        this.responseBytesMax = responseBytesMax;
    }

    /// Takes ownership of `slice`, and returns it, its copy, or null if there is no memory.
    @Nullable FileSlice copyIfSmall(FileSlice slice) {
        int bytes = slice.length();
        if (bytes > CopiedSlice.BYTES_MAX) {
            return slice;
        }
        if (copiedBytes == 0 && !hasCopied.getAndSet(true)) {
            memory.reserve(bytes);
        } else if (!memory.tryReserve(bytes)) {
            lacksMemory = true;
            slice.release();
            return null;
        }
        copiedBytes += bytes;
        return CopiedSlice.of(slice, memory);
    }

    /// Returns true if further partitions should return no records.
    boolean isFull() {
        return lacksMemory || copiedBytes >= responseBytesMax;
    }
}
