package io.moldau.metadata;

import io.moldau.metadata.ConfirmedMarkers.LostMarker;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The outcomes of recent transactions, from which a leader replaces a marker that its log has lost
/// after the confirmation. Immutable. Empty below [FeatureLevel#TRANSACTION_OUTCOMES].
///
/// With KIP-890, the producer epoch identifies a transaction. Without it, only the position in each
/// partition does. Consecutive transactions with the same outcome are stored as one run, so the
/// state of a producer that always commits does not grow. What is dropped counts as aborted.
///
/// @param epochs by producer ID, for transactions that have ended with an epoch bump
/// @param markers for the other transactions
@NullMarked
public record TransactionOutcomes(
        RecentEntries<Long, CommittedEpochs> epochs,
        RecentEntries<ProducerPartition, ConfirmedMarkers> markers) {

    /// The number of runs that one entry keeps.
    static final int RUNS_MAX = 256;

    /// The size of a generation of [RecentEntries]. An entry and each of its runs count as one.
    private static final int GENERATION_WEIGHT_MAX = 20_000;

    /// An estimate, from an entry of [#markers()] with one run.
    private static final int HEAP_BYTES_PER_WEIGHT = 160;

    static final TransactionOutcomes EMPTY =
            new TransactionOutcomes(
                    new RecentEntries<>(GENERATION_WEIGHT_MAX, each -> 1 + each.runs().size()),
                    new RecentEntries<>(GENERATION_WEIGHT_MAX, each -> 1 + each.runs().size()));

    /// In a key of [#markers()], all partitions that have no entry. This entry is written before
    /// the others of its producer and never again, so it exists only while none of them was
    /// dropped.
    private static final PartitionId OTHER_PARTITIONS = new PartitionId(Uuid.ZERO_UUID, 0);

    public record ProducerPartition(ProducerEpoch producer, PartitionId partition) {}

    /// Returns true if all records with this producer ID and epoch are known to be committed.
    public boolean isCommitted(ProducerEpoch producer) {
        var committed = epochs.get(producer.producerId());
        return committed != null && committed.contains(producer.epoch());
    }

    /// For a transaction that is open in a log, returns the marker without an epoch bump that a
    /// leader has confirmed for it.
    ///
    /// @param first the position of the transaction's first record in that log
    /// @param lastSequence the sequence of its last record
    public LostMarker lostMarker(
            ProducerEpoch producer, PartitionId partition, LogPosition first, int lastSequence) {
        var confirmed = markers.get(new ProducerPartition(producer, partition));
        return confirmed == null ? LostMarker.NONE : confirmed.lostMarker(first, lastSequence);
    }

    /// Records the commit of the only transaction of an epoch.
    public TransactionOutcomes withCommitted(ProducerEpoch producer) {
        var before = epochs.get(producer.producerId());
        var after = (before == null ? CommittedEpochs.NONE : before).plus(producer.epoch());
        return new TransactionOutcomes(epochs.plus(producer.producerId(), after), markers);
    }

    /// Records that the first transaction of an epoch has ended without an epoch bump. The first
    /// run in each partition then begins at the start of the log, even if the leader that confirms
    /// it does not know the transaction's first record.
    public TransactionOutcomes withFirstEnded(ProducerEpoch producer) {
        var key = new ProducerPartition(producer, OTHER_PARTITIONS);
        return new TransactionOutcomes(epochs, markers.plus(key, ConfirmedMarkers.UNUSED));
    }

    /// Records a marker without an epoch bump. The producer's next transaction waits for this, so
    /// the markers of a partition arrive in order.
    ///
    /// @param span if null, the entry is dropped, or its next run would include this transaction
    public TransactionOutcomes withMarker(
            DecidedTransaction ended, PartitionId partition, @Nullable TransactionSpan span) {
        var key = new ProducerPartition(ended.producer(), partition);
        if (span == null) {
            return without(key);
        }
        var before = markers.get(key);
        if (before == null) {
            before = markers.get(new ProducerPartition(ended.producer(), OTHER_PARTITIONS));
        }
        if (before == null) { // Earlier records may belong to a transaction that was dropped.
            before = new ConfirmedMarkers(span.start(), List.of());
        }
        return new TransactionOutcomes(
                epochs, markers.plus(key, before.plus(span, ended.isCommit())));
    }

    private TransactionOutcomes without(ProducerPartition key) {
        var others = new ProducerPartition(key.producer(), OTHER_PARTITIONS);
        return new TransactionOutcomes(epochs, markers.minus(key).minus(others));
    }

    /// The markers of a deleted topic are not confirmed, so its runs cannot continue if the topic
    /// is restored.
    TransactionOutcomes withoutTopic(Uuid topicId) {
        var result = this;
        for (boolean isOlder : List.of(true, false)) {
            for (var key : markers.generation(isOlder).keySet()) {
                result = key.partition().topicId().equals(topicId) ? result.without(key) : result;
            }
        }
        return result;
    }

    long heapBytes() {
        return (long) HEAP_BYTES_PER_WEIGHT * (epochs.weight() + markers.weight());
    }
}
