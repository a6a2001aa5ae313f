package io.moldau.metadata;

import org.pcollections.PSet;

/// A committed or aborted transaction whose markers have not yet been written to all of its
/// partitions. Each partition's leader writes the marker as soon as it sees this state.
///
/// @param producer the producer ID and epoch of the transaction's records
/// @param markerEpoch the epoch of the markers; the next epoch if the markers fence the producer
/// @param pendingMarkers the partitions whose leaders have not yet confirmed that the marker is
///   committed
/// @param decidedMs the time of a commit, which its markers carry. It differs between the
///   transactions of one producer epoch. 0 for an abort, and below [FeatureLevel#DECISION_TIMES]
public record DecidedTransaction(
        String transactionalId,
        ProducerEpoch producer,
        short markerEpoch,
        boolean isCommit,
        PSet<PartitionId> pendingMarkers,
        long decidedMs) {

    public DecidedTransaction(
            String transactionalId,
            ProducerEpoch producer,
            short markerEpoch,
            boolean isCommit,
            PSet<PartitionId> pendingMarkers) {
        this(transactionalId, producer, markerEpoch, isCommit, pendingMarkers, 0);
    }

    /// Returns true if the producer's next transaction has the same epoch.
    public boolean keepsEpoch() {
        return markerEpoch == producer.epoch();
    }

    public DecidedTransaction with(PSet<PartitionId> remaining) {
        return new DecidedTransaction(
                transactionalId, producer, markerEpoch, isCommit, remaining, decidedMs);
    }
}
