package io.moldau.chaos.sim.invariant;

import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.log.producer.ProducerView;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ProducerEpoch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The transactions of the cluster, and the markers of one partition, when an uncleanly elected
/// replica began to lead it.
///
/// @param records the records and markers of the leader's log, the newest first
/// @param ownRecords how many of them the leader had already appended itself
/// @param open the producers with an open transaction in that log; empty if the log had not loaded
///   its producers yet
@NullMarked
record UncleanElection(
        ClusterImage image, List<Long> records, int ownRecords, List<ProducerView> open) {
    static UncleanElection of(ReplicaView leader, ClusterImage image) {
        var records = new ArrayList<Long>();
        int ownRecords = 0;
        for (long offset = leader.logEndOffset() - 1; offset >= leader.logStartOffset(); offset--) {
            records.add(leader.record(offset));
            if (leader.epoch(offset) == leader.leaderEpoch()) {
                ownRecords = records.size();
            }
        }
        var log = leader.log();
        return new UncleanElection(
                image,
                records,
                ownRecords,
                log == null ? List.of() : List.copyOf(log.transactions().open()));
    }

    /// Returns the records, of any producer, that no marker of this producer followed when the
    /// leader was elected.
    Stream<Long> recordsAfterLastMarkerOf(ProducerEpoch producer) {
        var markers = new HashSet<Long>();
        for (var epoch : List.of(producer, producer.next())) {
            markers.add(SimRecords.marker(epoch.producerId(), epoch.epoch(), true));
            markers.add(SimRecords.marker(epoch.producerId(), epoch.epoch(), false));
        }
        return records.stream().skip(ownRecords).takeWhile(record -> !markers.contains(record));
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
                && !records.contains(
                        SimRecords.marker(producer.producerId(), producer.next().epoch(), true));
    }
}
