package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Rebuilds producer state from the intact batches of a corrupt log.
///
/// Without its open transactions, the log would serve their records to `read_committed` consumers
/// and would not index their aborts. A transaction whose marker is corrupt stays open, so the
/// leader replaces that marker like a lost one. Confined to the partition's shard thread.
@NullMarked
final class ProducerSalvage {
    private static final int READ_BYTES = 1024 * 1024;

    private ProducerSalvage() {}

    /// @param from the base offset of a batch, up to which `states` is complete
    /// @param to the log end offset
    static void replay(
            SalvageReader reader,
            long from,
            long to,
            ProducerStates states,
            long nowMs,
            Consumer<AbortedTransaction> onAborted) {
        for (long offset = from; offset < to; ) {
            var chunk = reader.read(offset, READ_BYTES);
            var intact = chunk.whole();
            if (intact == null) {
                states.forgetSequences();
            } else {
                apply(readAndRelease(intact), states, nowMs, onAborted);
            }
            offset = chunk.nextOffset();
        }
    }

    private static ByteBuffer readAndRelease(WholeBatches batches) {
        try {
            var bytes = ByteBuffer.allocate(batches.sizeBytes());
            batches.slice().readFully(bytes);
            return bytes.flip();
        } finally {
            batches.slice().release();
        }
    }

    private static void apply(
            ByteBuffer batches,
            ProducerStates states,
            long nowMs,
            Consumer<AbortedTransaction> onAborted) {
        for (int at = 0; at < batches.limit(); at += (int) BatchLayout.sizeBytes(batches, at)) {
            if (!BatchLayout.isControl(batches, at)) {
                states.forgetTransactionBefore(
                        BatchLayout.producerId(batches, at),
                        BatchLayout.producerEpoch(batches, at),
                        BatchLayout.baseOffset(batches, at));
            }
            var aborted = ProducerReplay.applyBatch(states, batches, at, nowMs);
            if (aborted != null) {
                onAborted.accept(aborted);
            }
        }
    }
}
