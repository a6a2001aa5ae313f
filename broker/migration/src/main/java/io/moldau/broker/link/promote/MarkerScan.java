package io.moldau.broker.link.promote;

import io.moldau.broker.link.copy.LocalBatches;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.proto.link.PartitionPromotion;
import io.moldau.proto.link.ProducerMark;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Finds the first commit marker in a log whose transaction is not part of the cut.
///
/// All records of the cut's transactions precede that marker, because they were acknowledged before
/// the snapshot. Their markers may follow it.
@NullMarked
final class MarkerScan {
    private static final int READ_BYTES = 1024 * 1024;

    private final Predicate<ProducerMark> isInCut;
    private final PartitionPromotion.Builder plan;

    /// The producers that have had a marker since the first one to remove.
    private final Set<Long> ended = new HashSet<>();

    MarkerScan(Predicate<ProducerMark> isInCut, long endOffset) {
        this.isInCut = isInCut;
        this.plan = PartitionPromotion.newBuilder().setFromOffset(endOffset).setToOffset(endOffset);
    }

    /// Reads the log from `offset` to its end, which must be committed. Blocks.
    void read(LinkedLog log, long offset) throws IOException {
        long next = offset;
        while (next < plan.getToOffset()) {
            var read = LocalBatches.requireCommitted(log, next, READ_BYTES);
            long from = next;
            int position = 0;
            for (var batch : read.batches()) {
                if (batch.isControlBatch()) {
                    TxnEndMarker.read(read.bytes(), position)
                            .ifPresent(marker -> onMarker(batch.baseOffset(), marker));
                }
                position += batch.sizeInBytes();
                next = batch.nextOffset();
            }
            if (next == from) {
                if (read.position().startOffset() < plan.getToOffset()) {
                    throw new IOException(
                            "the records at offset %s are not readable".formatted(from));
                }
                return;
            }
        }
    }

    void onMarker(long offset, TxnEndMarker marker) {
        var mark =
                ProducerMark.newBuilder()
                        .setProducerId(marker.producerId())
                        .setEpoch(marker.producerEpoch())
                        .setTimeMs(marker.decidedMs())
                        .build();
        boolean commitsInCut = marker.isCommit() && isInCut.test(mark);
        if (marker.isCommit() && !commitsInCut) {
            plan.setFromOffset(Math.min(plan.getFromOffset(), offset));
        }
        if (offset >= plan.getFromOffset() && ended.add(marker.producerId()) && commitsInCut) {
            plan.addCommits(mark);
        }
    }

    PartitionPromotion plan() {
        return plan.build();
    }
}
