package io.moldau.broker.partition.append;

import io.moldau.env.MemoryAccount;
import io.moldau.log.batch.BufferDecoder;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Decoders that threads share, so that their number follows the batches that are decompressed at
/// the same time, not the threads. They are created on demand and kept. Thread-safe.
final class DecoderPool {
    private final int capacityBytes;
    private final MemoryAccount memory;
    private final Semaphore uncreated;
    private final Deque<BufferDecoder> idle = new ConcurrentLinkedDeque<>();

    /// @param bytesMax the part of `memory` that all decoders of this pool may hold
    DecoderPool(int capacityBytes, long bytesMax, MemoryAccount memory) {
        this.capacityBytes = capacityBytes;
        this.memory = memory;
        this.uncreated = new Semaphore((int) (bytesMax / BufferDecoder.memoryBytes(capacityBytes)));
    }

    /// Returns a decoder for records of this size, or null if they are too large or none is
    /// available.
    @Nullable BufferDecoder take(long expectedBytes) {
        if (expectedBytes > capacityBytes) {
            return null;
        }
        var decoder = idle.pollFirst();
        if (decoder != null || !uncreated.tryAcquire()) {
            return decoder;
        }
        if (!memory.tryReserve(BufferDecoder.memoryBytes(capacityBytes))) {
            uncreated.release();
            return null;
        }
        try {
            return new BufferDecoder(capacityBytes);
        } catch (OutOfMemoryError _) { // No direct memory is left, which a stream does not need.
            memory.release(BufferDecoder.memoryBytes(capacityBytes));
            return null;
        }
    }

    void giveBack(@Nullable BufferDecoder decoder) {
        if (decoder != null) {
            idle.addFirst(decoder);
        }
    }
}
