package io.moldau.chaos.sim.invariant;

import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.log.producer.ProducerView;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ProducerEpoch;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The transactions of the cluster, and the markers of one partition, when an uncleanly elected
/// replica began to lead it.
///
/// @param open the producers with an open transaction in the leader's log
@NullMarked
record UncleanElection(ClusterImage image, Set<Long> markers, List<ProducerView> open) {
    static UncleanElection of(ReplicaView leader, ClusterImage image) {
        var markers = new HashSet<Long>();
        for (long offset = leader.logStartOffset(); offset < leader.logEndOffset(); offset++) {
            if (SimRecords.isMarker(leader.record(offset))) {
                markers.add(leader.record(offset));
            }
        }
        var log = leader.log();
        return new UncleanElection(
                image, markers, log == null ? List.of() : List.copyOf(log.transactions().open()));
    }

    /// Returns the sequence of the producer's last record, if its transaction was open in the log.
    IntStream lastSequenceOf(ProducerEpoch producer) {
        return open.stream()
                .filter(view ->
                        producer.equals(new ProducerEpoch(view.producerId(), view.producerEpoch())))
                .mapToInt(ProducerView::lastSequence);
    }

    /// Returns true if the transaction had ended, and the leader lacked a commit marker for it. An
    /// earlier leader may have reported that marker, after which the quorum forgets the outcome.
    boolean mayHaveLostCommitOf(ProducerEpoch producer) {
        var current = image.transactions().byProducerId(producer.producerId());
        return current != null
                && current.producer().epoch() > producer.epoch()
                && !markers.contains(
                        SimRecords.marker(producer.producerId(), producer.next().epoch(), true));
    }
}
