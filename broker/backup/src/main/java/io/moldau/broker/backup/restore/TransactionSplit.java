package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;

/// Finds the commit markers that a time limit separates from other markers of their transaction.
/// The restore replaces them with abort markers, so that the transaction is aborted everywhere.
///
/// Markers are matched only by an [Identity]. Times can prove that two markers belong to different
/// transactions, but never that they belong to the same one.
@NullMarked
final class TransactionSplit {
    /// How much the clocks of the brokers may differ, where a marker has no time of the decision.
    static final long CLOCK_SKEW_MS = 60_000;

    /// What the markers of a transaction have in common, and those of no other one.
    enum Identity {
        /// The marker's epoch, and the time of the quorum's decision.
        DECISION,

        /// The marker's epoch, which follows that of the records (KIP-890).
        EPOCH,

        /// Nothing. The marker has the epoch of its records, and replaces a lost one or was written
        /// by Kafka or below feature level 20.
        NONE
    }

    /// @param decidedMs the transaction was not committed before this time; with
    ///   [Identity#DECISION], exactly then
    record Marker(
            int partition,
            long offset,
            long producerId,
            short epoch,
            long timeMs,
            Identity identity,
            long decidedMs) {

        private Transaction transaction() {
            return new Transaction(
                    producerId, epoch, identity, identity == Identity.DECISION ? decidedMs : -1);
        }

        /// Returns those that may have written the transaction's records.
        private List<Producer> producers() {
            var same = new Producer(producerId, epoch);
            var previous = new Producer(producerId, epoch - 1);
            return switch (identity) {
                case DECISION -> List.of(same, previous);
                case EPOCH -> List.of(previous);
                case NONE -> List.of(same);
            };
        }
    }

    private record Transaction(long producerId, short epoch, Identity identity, long decidedMs) {}

    private record Producer(long id, int epoch) {}

    private record Origin(int partition, Identity identity) {}

    private TransactionSplit() {}

    /// Returns the restored markers whose transactions have an omitted one.
    ///
    /// @throws BackupException if that cannot be told of one of them
    static List<Marker> torn(String topic, List<Marker> restored, List<Marker> omitted)
            throws BackupException {
        var incomplete = new HashSet<Transaction>();
        var earliest = new HashMap<Producer, Map<Origin, Marker>>();
        BinaryOperator<Marker> earlier = (a, b) -> a.decidedMs() <= b.decidedMs() ? a : b;
        for (var marker : omitted) {
            if (marker.identity() != Identity.NONE) {
                incomplete.add(marker.transaction());
            }
            for (var producer : marker.producers()) {
                earliest.computeIfAbsent(producer, _ -> new HashMap<>())
                        .merge(new Origin(marker.partition(), marker.identity()), marker, earlier);
            }
        }
        for (var marker : restored) {
            for (var producer : marker.producers()) {
                for (var other : earliest.getOrDefault(producer, Map.of()).values()) {
                    if (isUndecidable(marker, other)) {
                        throw undecidable(topic, marker, other);
                    }
                }
            }
        }
        return restored.stream().filter(each -> incomplete.contains(each.transaction())).toList();
    }

    private static boolean isUndecidable(Marker restored, Marker omitted) {
        return (restored.identity() == Identity.NONE || restored.identity() != omitted.identity())
                && restored.partition() != omitted.partition()
                && restored.timeMs() + CLOCK_SKEW_MS >= omitted.decidedMs();
    }

    private static BackupException undecidable(String topic, Marker restored, Marker omitted) {
        return new BackupException(
                "A restore up to that time could have only a part of a transaction. Producer %s has committed before it at offset %s of %s-%s, and after it at offset %s of %s-%s, and these markers do not identify their transactions. Omit --until, or give a time at which that producer was not running."
                        .formatted(
                                restored.producerId(),
                                restored.offset(),
                                topic,
                                restored.partition(),
                                omitted.offset(),
                                topic,
                                omitted.partition()));
    }
}
