package io.moldau.log.clean;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPayload;
import io.moldau.log.batch.BatchRewriter;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// Decides which batches and records compaction retains. Batches must be passed in offset order.
///
/// A record is retained if there is no later record with its key. A tombstone is retained only
/// until its batch's delete horizon, `delete.retention.ms` after a cleaner first saw it. Aborted
/// records are removed immediately. A transaction marker gets a delete horizon once all batches of
/// its transaction have been removed. A batch without remaining records is retained as an empty
/// header if it is its producer's last batch, or the last batch of the segment, so that there is no
/// offset gap between segments. An empty batch also remains at the start of each leader epoch, so
/// that a replica that copies the log learns where the previous epoch ends.
///
/// Tombstones and markers are also retained as long as the job's [Expiration] requires.
///
/// See KIP-534 (delete horizon) and KIP-98 (producers and markers). Not thread-safe.
final class BatchFilter {
    /// The result of filtering a batch.
    enum Outcome {
        /// The batch is retained unchanged.
        KEPT,
        /// The batch is replaced by [#rewritten()].
        REWRITTEN,
        DROPPED
    }

    private final OffsetMap map;
    private final ObsoleteOffsets obsolete;
    private final KeyHashChunk keys;
    private final ProducerLastBatches lastBatches;
    private final Expiration expiration;
    private final long nowMs;
    private final long deleteRetentionMs;
    private final Set<Long> producersWithTxnBatches = new HashSet<>();
    private final BatchPayload payload = new BatchPayload();
    private final BitSet retained = new BitSet(); // By record index within the batch.
    private final BatchRewriter rewriter = new BatchRewriter();
    private ByteBuffer rewritten;
    private int leaderEpoch; // Of the previous batch. Epoch 0 follows no other epoch.
    private long recordsRead;
    private long recordsKept;

    BatchFilter(
            OffsetMap map,
            ObsoleteOffsets obsolete,
            KeyHashChunk keys,
            ProducerLastBatches lastBatches,
            Expiration expiration,
            long nowMs,
            long deleteRetentionMs) {
        this.map = map;
        this.obsolete = obsolete;
        this.keys = keys;
        this.lastBatches = lastBatches;
        this.expiration = expiration;
        this.nowMs = nowMs;
        this.deleteRetentionMs = deleteRetentionMs;
    }

    /// @param batch a heap buffer; the batch at index `at` must be complete and have a valid CRC
    /// @param endsSegment true if it is the last batch of the segment being written
    /// @param transactions used only if the batch is transactional
    Outcome filter(
            ByteBuffer batch,
            int at,
            int size,
            boolean endsSegment,
            AbortedTransactionRanges transactions) {
        int previousEpoch = leaderEpoch;
        leaderEpoch = BatchLayout.leaderEpoch(batch, at);
        try (payload) {
            var outcome = filterBatch(batch, at, size, endsSegment, transactions);
            return outcome == Outcome.DROPPED && leaderEpoch > previousEpoch
                    ? markEpochStart(batch, at)
                    : outcome;
        }
    }

    /// The empty batch has no producer, so that it keeps no marker and no producer state alive. It
    /// has the original's offsets, so that a copy that ends with it can continue from any replica.
    private Outcome markEpochStart(ByteBuffer batch, int at) {
        if (BatchLayout.recordCount(batch, at) == 0 && BatchLayout.producerId(batch, at) < 0) {
            return Outcome.KEPT;
        }
        rewritten =
                BatchLayout.withoutRecords(
                        BatchLayout.baseOffset(batch, at),
                        BatchLayout.lastOffset(batch, at),
                        leaderEpoch);
        return Outcome.REWRITTEN;
    }

    private Outcome filterBatch(
            ByteBuffer batch,
            int at,
            int size,
            boolean endsSegment,
            AbortedTransactionRanges transactions) {
        long producerId = BatchLayout.producerId(batch, at);
        boolean control = BatchLayout.isControl(batch, at);
        boolean retainHeader = endsSegment || isLastOfProducer(batch, at, producerId, control);
        recordsRead += BatchLayout.recordCount(batch, at);
        if (control) {
            return filterMarker(batch, at, producerId, retainHeader);
        }
        if (BatchLayout.isTransactional(batch, at)) {
            producersWithTxnBatches.add(producerId);
            if (transactions.isAborted(producerId, BatchLayout.baseOffset(batch, at))) {
                return discardRecords(batch, at, retainHeader);
            }
        }
        int count = BatchLayout.recordCount(batch, at);
        boolean isCovered = obsolete.covers(batch, at);
        int obsoleteCount = isCovered ? obsolete.countIn(batch, at) : 0;
        if (obsoleteCount == count) {
            return discardRecords(batch, at, retainHeader);
        }
        if (isCovered && obsoleteCount == 0 && !obsolete.hasTombstone(batch, at)) {
            recordsKept += count;
            return Outcome.KEPT;
        }
        return filterRecords(batch, at, size, retainHeader, isCovered);
    }

    private boolean isLastOfProducer(ByteBuffer batch, int at, long producerId, boolean control) {
        return producerId >= 0
                && lastBatches.isLast(
                        producerId,
                        BatchLayout.producerEpoch(batch, at),
                        BatchLayout.lastOffset(batch, at),
                        control);
    }

    private Outcome filterMarker(ByteBuffer batch, int at, long producerId, boolean retainHeader) {
        boolean isTransactionEmpty = !producersWithTxnBatches.remove(producerId);
        boolean hasHorizon = BatchLayout.hasDeleteHorizon(batch, at);
        if (BatchLayout.recordCount(batch, at) == 0) {
            return discardRecords(batch, at, retainHeader);
        }
        if (isTransactionEmpty && isExpired(batch, at)) {
            expiration.onExpired(BatchLayout.lastOffset(batch, at));
            return discardRecords(batch, at, retainHeader);
        }
        recordsKept += BatchLayout.recordCount(batch, at);
        return isTransactionEmpty && !hasHorizon
                ? withHorizon(batch, at, batchSize(batch, at))
                : Outcome.KEPT;
    }

    private static int batchSize(ByteBuffer batch, int at) {
        return (int) BatchLayout.sizeBytes(batch, at);
    }

    private boolean isExpired(ByteBuffer batch, int at) {
        return BatchLayout.hasDeleteHorizon(batch, at)
                && BatchLayout.baseTimestamp(batch, at) <= nowMs
                && expiration.allows(BatchLayout.lastOffset(batch, at));
    }

    private Outcome discardRecords(ByteBuffer batch, int at, boolean retainHeader) {
        if (!retainHeader) {
            return Outcome.DROPPED;
        }
        if (BatchLayout.recordCount(batch, at) == 0) {
            return Outcome.KEPT;
        }
        rewritten = BatchRewriter.empty(batch, at);
        return Outcome.REWRITTEN;
    }

    private Outcome filterRecords(
            ByteBuffer batch, int at, int size, boolean retainHeader, boolean isCovered) {
        payload.open(batch, at, size);
        boolean expired = isExpired(batch, at);
        int total = 0;
        boolean tombstone = false;
        retained.clear();
        while (keys.read(payload, !isCovered)) {
            if (!isCovered) {
                map.prefetch(keys);
            }
            for (int i = 0; i < keys.count(); i++, total++) {
                long offset = BatchLayout.baseOffset(batch, at) + keys.offsetDelta(i);
                if (isCovered ? obsolete.contains(offset) : !isLatest(i, offset)) {
                    continue;
                }
                if (expired && !keys.hasValue(i)) {
                    expiration.onExpired(BatchLayout.lastOffset(batch, at));
                } else {
                    retained.set(total);
                    tombstone |= !keys.hasValue(i);
                }
            }
        }
        int kept = retained.cardinality();
        if (kept == 0) {
            return discardRecords(batch, at, retainHeader);
        }
        recordsKept += kept;
        boolean setsHorizon = tombstone && !BatchLayout.hasDeleteHorizon(batch, at);
        long horizonMs =
                setsHorizon ? nowMs + deleteRetentionMs : BatchLayout.baseTimestamp(batch, at);
        if (tombstone) {
            expiration.onTombstoneRetained(BatchLayout.lastOffset(batch, at), horizonMs, nowMs);
        }
        if (kept == total && !setsHorizon) {
            return Outcome.KEPT;
        }
        rewritten = rewriter.rewrite(batch, at, payload, retained, setsHorizon ? horizonMs : -1);
        return Outcome.REWRITTEN;
    }

    /// Returns true if no later record is known to replace record `index` of the current chunk.
    private boolean isLatest(int index, long offset) {
        if (offset > map.lastOffset()) {
            return true; // The offset map does not cover this offset yet.
        }
        return keys.hasKey(index) && offset >= map.get(keys.low(index), keys.high(index));
    }

    /// Rewrites the batch with the same records and a delete horizon.
    private Outcome withHorizon(ByteBuffer batch, int at, int size) {
        payload.open(batch, at, size);
        payload.close();
        retained.clear();
        retained.set(0, BatchLayout.recordCount(batch, at));
        rewritten = rewriter.rewrite(batch, at, payload, retained, nowMs + deleteRetentionMs);
        return Outcome.REWRITTEN;
    }

    /// Returns the replacement batch, which is valid until the next batch is filtered.
    ByteBuffer rewritten() {
        return rewritten;
    }

    long recordsRead() {
        return recordsRead;
    }

    long recordsKept() {
        return recordsKept;
    }
}
