package io.moldau.chaos.sim.disk;

import io.moldau.log.LogConfig;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.batch.BatchPreparer;
import java.nio.ByteBuffer;
import java.util.Objects;

/// Compresses the batches of simulated producers. The nodes store them uncompressed, so the logs
/// hold the same bytes as without compression.
public final class CompressedBatches {
    /// The memory for decompression. It is too little for a decoder on a shard and suffices for one
    /// batch at a time, so every batch waits for a worker and for memory.
    public static final long MEMORY_BYTES = 1024 * 1024;

    private static final BatchPolicy GZIP =
            LogConfig.defaults().with("compression.type", "gzip").batchPolicy();

    private CompressedBatches() {}

    public static ByteBuffer of(ByteBuffer batch) {
        long nowMs = BatchLayout.maxTimestamp(batch, batch.position());
        return Objects.requireNonNull(BatchPreparer.prepare(batch, GZIP, nowMs, null).rewritten());
    }
}
