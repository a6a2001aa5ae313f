package io.moldau.log;

import io.moldau.env.Invariant;
import io.moldau.env.MappedList;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.AppendResult.Rejected;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.OpenTransactions;
import io.moldau.log.producer.ProducerEntry;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.producer.ProducerTable;
import io.moldau.log.producer.ProducerView;
import io.moldau.log.segment.AbortedTransaction;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of the idempotent and transactional producers of one partition.
///
/// See KIP-98, and KIP-360 (an unknown producer may start at any sequence number).
final class ProducerStates {
    private static final int SORTED_VIEWS_MAX = 2_000;

    private ProducerTable entries = new ProducerTable();
    private final OpenTransactions transactions = new OpenTransactions();

    /// See [PartitionLog#setForeignEpochEnd].
    private int foreignEpochEnd;

    ProducerStates() {}

    ProducerStates(int foreignEpochEnd) {
        this.foreignEpochEnd = foreignEpochEnd;
    }

    /// Returns true if batches of this leader epoch were copied from another log.
    boolean isForeign(int leaderEpoch) {
        return foreignEpochEnd > 0 && leaderEpoch < foreignEpochEnd;
    }

    /// Forgets the batches that have become foreign.
    void setForeignEpochEnd(int epoch, ForeignBatches foreign, long logEndOffset) {
        foreignEpochEnd = epoch;
        foreign.removeFrom(entries, logEndOffset);
    }

    void chargeTo(ProducerMemory.Charge charge) {
        entries.chargeTo(charge);
    }

    int size() {
        return entries.size();
    }

    /// See [LogTransactions#lastOffsetOf].
    long lastOffsetOf(long producerId, short minEpoch) {
        var entry = entries.get(producerId);
        return entry == null || entry.count() == 0 || entry.epoch < minEpoch
                ? -1
                : entry.lastOffset(0);
    }

    boolean hasBatchesOf(long producerId) {
        var entry = entries.get(producerId);
        return entry != null && entry.count() > 0;
    }

    /// Returns null if the batch is the producer's next one. Otherwise returns the result to use
    /// instead of appending.
    @Nullable AppendResult check(
            long producerId,
            short epoch,
            int firstSequence,
            int lastSequence,
            boolean transactional) {
        var entry = entries.get(producerId);
        if (entry == null) {
            return null;
        }
        if (epoch < entry.epoch) {
            return Rejected.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    "producer %s has epoch %s, but the batch has the older epoch %s"
                            .formatted(producerId, entry.epoch, epoch));
        }
        if (epoch > entry.epoch) {
            return firstSequence == 0 ? null : outOfOrder(producerId, firstSequence, 0);
        }
        int age = entry.find(firstSequence, lastSequence);
        if (age >= 0) {
            long lastOffset = entry.lastOffset(age);
            return new Duplicate(
                    lastOffset - entry.offsetDelta(age), lastOffset, entry.timestamp(age));
        }
        if (entry.currentTxnFirstOffset >= 0 && !transactional) {
            return Rejected.of(
                    Errors.INVALID_TXN_STATE,
                    "producer %s sent a non-transactional batch while its transaction is open"
                            .formatted(producerId));
        }
        if (entry.acceptsAnySequence) {
            return null;
        }
        // If there are no batches, a marker started this epoch and the sequence restarts at 0.
        int expected = entry.count() == 0 ? 0 : ProducerEntry.increment(entry.lastSequence(), 1);
        return firstSequence == expected ? null : outOfOrder(producerId, firstSequence, expected);
    }

    private static Rejected outOfOrder(long producerId, int sequence, int expected) {
        return Rejected.of(
                Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "producer %s sent sequence number %s, expected %s"
                        .formatted(producerId, sequence, expected));
    }

    /// Returns null if the marker may be written, otherwise the rejection.
    @Nullable Rejected check(TxnEndMarker marker) {
        var entry = entries.get(marker.producerId());
        if (entry == null) {
            return null;
        }
        if (marker.producerEpoch() < entry.epoch) {
            return Rejected.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    "producer %s has epoch %s, but the marker has the older epoch %s"
                            .formatted(entry.producerId, entry.epoch, marker.producerEpoch()));
        }
        if (marker.coordinatorEpoch() < entry.coordinatorEpoch) {
            return Rejected.of(
                    Errors.TRANSACTION_COORDINATOR_FENCED,
                    "the current coordinator epoch is %s, but the marker has the older epoch %s"
                            .formatted(entry.coordinatorEpoch, marker.coordinatorEpoch()));
        }
        return null;
    }

    /// Returns true if a batch directly continues the producer's previous one. Any other batch
    /// starts a new producer, epoch or transaction.
    boolean continuesSequence(
            long producerId, short epoch, int firstSequence, boolean transactional) {
        var entry = entries.get(producerId);
        return entry != null
                && entry.epoch == epoch
                && entry.count() > 0
                && firstSequence == ProducerEntry.increment(entry.lastSequence(), 1)
                && transactional == entry.currentTxnFirstOffset >= 0;
    }

    /// Updates the state for a batch that is in the log.
    void update(
            long producerId,
            short epoch,
            int lastSequence,
            long lastOffset,
            int offsetDelta,
            long timestampMs,
            boolean transactional,
            long nowMs) {
        var entry = entryOf(producerId, epoch, nowMs);
        entry.add(lastSequence, lastOffset, offsetDelta, timestampMs);
        if (transactional && entry.currentTxnFirstOffset < 0) {
            entry.currentTxnFirstOffset = lastOffset - offsetDelta;
            transactions.begin(entry.currentTxnFirstOffset);
        }
    }

    /// Notes a foreign transactional batch. Its producer is known only until the marker, for the
    /// last stable offset and the transaction index.
    void updateForeign(long producerId, short epoch, long baseOffset, long nowMs) {
        var entry = entryOf(producerId, epoch, nowMs);
        if (entry.currentTxnFirstOffset < 0) {
            entry.currentTxnFirstOffset = baseOffset;
            transactions.begin(baseOffset);
        }
    }

    /// Forgets all sequence numbers, because unreadable batches may have continued them. Open
    /// transactions stay open.
    void forgetSequences() {
        entries.rewrite(entry -> {
            var _ = entry.dropBelow(Long.MAX_VALUE);
            entry.acceptsAnySequence = true;
            return entry.currentTxnFirstOffset >= 0;
        });
    }

    /// Forgets a producer's open transaction if it has an epoch below `epoch`. Its marker, which
    /// cannot be read, precedes `offset`.
    void forgetTransactionBefore(long producerId, short epoch, long offset) {
        var entry = entries.get(producerId);
        if (entry != null && entry.currentTxnFirstOffset >= 0 && entry.epoch < epoch) {
            var _ = entries.remove(producerId);
            transactions.end(entry.currentTxnFirstOffset, offset - 1);
        }
    }

    /// Returns true if the producer has a transaction open.
    boolean isInTransaction(long producerId) {
        return openEpoch(producerId) >= 0;
    }

    /// Updates the state for the marker at `offset`. Returns the aborted transaction, or null if
    /// the marker commits or the producer had no open transaction in this partition.
    @Nullable AbortedTransaction completeTransaction(
            TxnEndMarker marker, long offset, long timestampMs, long nowMs) {
        boolean unknown = entries.get(marker.producerId()) == null;
        if (isInTransaction(marker.producerId()) && !hasBatchesOf(marker.producerId())) {
            return endTransaction(entries.remove(marker.producerId()), marker, offset); // Foreign.
        }
        var entry = entryOf(marker.producerId(), marker.producerEpoch(), nowMs);
        entry.acceptsAnySequence |= unknown;
        entry.coordinatorEpoch = marker.coordinatorEpoch();
        entry.lastTimestampMs = timestampMs;
        return endTransaction(entry, marker, offset);
    }

    private @Nullable AbortedTransaction endTransaction(
            ProducerEntry entry, TxnEndMarker marker, long offset) {
        long first = entry.currentTxnFirstOffset;
        if (first < 0) {
            return null;
        }
        entry.currentTxnFirstOffset = -1;
        transactions.end(first, offset);
        return marker.isCommit()
                ? null
                : new AbortedTransaction(
                        entry.producerId, first, offset, transactions.firstOpen(offset + 1));
    }

    private ProducerEntry entryOf(long producerId, short epoch, long nowMs) {
        var entry = entries.activate(producerId, epoch);
        if (entry.epoch != epoch) {
            entry.toEpoch(epoch);
        }
        entry.lastSeenMs = nowMs;
        return entry;
    }

    /// Returns the producer epoch of the producer's open transaction, or -1 if it has none.
    short openEpoch(long producerId) {
        var entry = entries.get(producerId);
        return entry == null || entry.currentTxnFirstOffset < 0 ? -1 : entry.epoch;
    }

    /// See [LogTransactions#epochOf].
    short epoch(long producerId) {
        var entry = entries.get(producerId);
        return entry == null ? -1 : entry.epoch;
    }

    /// Returns the coordinator epoch of the producer's last marker, or -1 if it has none.
    int coordinatorEpoch(long producerId) {
        var entry = entries.get(producerId);
        return entry == null ? -1 : entry.coordinatorEpoch;
    }

    /// Returns the producers that have an open transaction in this partition.
    List<ProducerView> open() {
        if (transactions.firstOpen(-1) < 0) {
            return List.of();
        }
        return entries.inTransaction().stream().map(ProducerEntry::view).toList();
    }

    /// See [OpenTransactions#firstOpen].
    long firstOpen(long defaultOffset) {
        return transactions.firstOpen(defaultOffset);
    }

    /// See [OpenTransactions#dropStable].
    void dropStableTransactions(long highWatermark) {
        transactions.dropStable(highWatermark);
    }

    /// See [OpenTransactions#firstUnstable].
    long firstUnstable(long highWatermark) {
        return transactions.firstUnstable(highWatermark);
    }

    /// Takes over the producers of a snapshot. This state must be empty.
    void restore(ProducerTable restored) {
        Invariant.check(
                size() == 0 && transactions.firstOpen(-1) < 0,
                "cannot restore a snapshot over the state of %s producers",
                size());
        entries = restored;
        restored.inTransaction().forEach(entry -> transactions.begin(entry.currentTxnFirstOffset));
    }

    /// Removes the producers that have been idle for `expirationMs`, and returns when it should be
    /// called again. Uses the broker's clock, because record timestamps may be arbitrarily old. A
    /// producer with an open transaction is kept until its marker arrives.
    long expire(long nowMs, int expirationMs) {
        return entries.expire(nowMs, expirationMs);
    }

    /// Returns an entry that must not be changed, or null.
    @Nullable ProducerEntry entry(long producerId) {
        return entries.get(producerId);
    }

    /// See [ProducerTable#capture].
    Collection<ProducerEntry> entries() {
        return entries.capture();
    }

    /// Returns the current producers, in ascending order of ID unless they are very many. Any
    /// thread may read the result.
    List<ProducerView> views() {
        if (size() > SORTED_VIEWS_MAX) {
            return new MappedList<>(entries(), ProducerEntry::view);
        }
        return entries().stream()
                .map(ProducerEntry::view)
                .sorted(Comparator.comparingLong(ProducerView::producerId))
                .toList();
    }
}
