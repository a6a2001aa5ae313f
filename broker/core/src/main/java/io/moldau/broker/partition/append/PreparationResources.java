package io.moldau.broker.partition.append;

import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;

/// The threads and the memory with which a node prepares batches for their append.
record PreparationResources(
        MemoryAccount memory,
        PreparationQueue workers,
        DecoderPool shardDecoders,
        DecoderPool workerDecoders,
        Clock clock) {
    /// The most output that a shard decompresses for one batch.
    static final int SHARD_DECODER_BYTES = 128 * 1024;

    /// Larger batches are read through a stream.
    private static final int WORKER_DECODER_BYTES = 2 * 1024 * 1024;

    /// Half of a decoder is direct memory, which does not grow with the account.
    private static final long POOL_BYTES_MAX = 64 * 1024 * 1024;

    static PreparationResources of(MemoryAccount memory, int workers, Clock clock) {
        long poolBytes = Math.min(POOL_BYTES_MAX, memory.limitBytes() / 3);
        return new PreparationResources(
                memory,
                new PreparationQueue(memory, workers),
                new DecoderPool(SHARD_DECODER_BYTES, poolBytes / 2, memory),
                new DecoderPool(WORKER_DECODER_BYTES, poolBytes, memory),
                clock);
    }
}
