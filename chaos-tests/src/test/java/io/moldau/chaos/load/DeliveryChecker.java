package io.moldau.chaos.load;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.load.DeliveryEvent.Acknowledged;
import io.moldau.chaos.load.DeliveryEvent.Committed;
import io.moldau.chaos.load.DeliveryEvent.Found;
import io.moldau.chaos.load.DeliveryEvent.Rejected;
import io.moldau.chaos.load.DeliveryEvent.Resumed;
import io.moldau.chaos.load.DeliveryEvent.Unresolved;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the acknowledgements that idempotent producers and groups received against what was read
/// back.
///
/// - Every acknowledged record appears once, at the acknowledged offset.
/// - A record with an unknown outcome appears at most once; a rejected record does not appear.
/// - Each producer's records are in send order.
/// - A group's committed offset is not below its last acknowledged commit.
///
/// An instance checks one history, whose events are in the order in which the clients observed
/// them.
public final class DeliveryChecker {
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final Map<RecordId, DeliveryEvent> sends = new HashMap<>();
    private final Map<RecordId, Found> found = new HashMap<>();
    private final Map<String, Long> lastOffsetRead = new HashMap<>();
    private final Map<ClientPartition, Long> lastValueRead = new HashMap<>();
    private final Map<ClientPartition, Long> acknowledgedCommits = new HashMap<>();

    private DeliveryChecker() {}

    /// Identifies a record.
    private record RecordId(String partition, String producer, long value) {}

    /// Identifies a producer or a group on one partition.
    private record ClientPartition(String name, String partition) {}

    /// Checks `history`. Each producer's values must increase in send order.
    ///
    /// @return the anomalies; empty if there are none
    public static List<Anomaly> check(Iterable<DeliveryEvent> history) {
        var checker = new DeliveryChecker();
        history.forEach(checker::onEvent);
        checker.compareSendsWithReads();
        return List.copyOf(checker.anomalies);
    }

    private void onEvent(DeliveryEvent event) {
        switch (event) {
            case Acknowledged ack ->
                    sends.put(new RecordId(ack.partition(), ack.producer(), ack.value()), ack);
            case Unresolved send ->
                    sends.put(new RecordId(send.partition(), send.producer(), send.value()), send);
            case Rejected send ->
                    sends.put(new RecordId(send.partition(), send.producer(), send.value()), send);
            case Found record -> onFound(record);
            case Committed commit ->
                    acknowledgedCommits.put(
                            new ClientPartition(commit.group(), commit.partition()),
                            commit.offset());
            case Resumed resumed -> onResumed(resumed);
        }
    }

    private void onFound(Found record) {
        Long previousOffset = lastOffsetRead.put(record.partition(), record.offset());
        if (previousOffset != null && previousOffset >= record.offset()) {
            report(Kind.NONMONOTONIC_POLL, "%s after offset %s".formatted(record, previousOffset));
        }
        var recordId = new RecordId(record.partition(), record.producer(), record.value());
        var first = found.putIfAbsent(recordId, record);
        if (first != null) {
            report(Kind.DUPLICATE, "%s, also at offset %s".formatted(record, first.offset()));
            return; // Its order was checked at the first occurrence.
        }
        var producerPartition = new ClientPartition(record.producer(), record.partition());
        Long previous = lastValueRead.put(producerPartition, record.value());
        if (previous != null && previous > record.value()) {
            report(Kind.NONMONOTONIC_SEND, "%s after value %s".formatted(record, previous));
        }
    }

    private void onResumed(Resumed resumed) {
        Long acknowledgedOffset =
                acknowledgedCommits.get(new ClientPartition(resumed.group(), resumed.partition()));
        if (acknowledgedOffset != null && resumed.offset() < acknowledgedOffset) {
            report(
                    Kind.COMMIT_WENT_BACK,
                    "%s, acknowledged commit was %s".formatted(resumed, acknowledgedOffset));
        }
    }

    /// Compares the sent records with the records read back, after all events have been processed.
    private void compareSendsWithReads() {
        sends.forEach((recordId, send) -> {
            var record = found.get(recordId);
            switch (send) {
                case Acknowledged ack when record == null ->
                        report(Kind.LOST_WRITE, ack.toString());
                case Acknowledged ack when record.offset() != ack.offset() ->
                        report(
                                Kind.INCONSISTENT_OFFSETS,
                                "%s, found at offset %s".formatted(ack, record.offset()));
                case Rejected rejected when record != null ->
                        report(
                                Kind.UNEXPECTED_WRITE,
                                "%s, found at offset %s".formatted(rejected, record.offset()));
                case Acknowledged _, Rejected _, Unresolved _, Found _, Committed _, Resumed _ -> {
                    // No anomaly.
                }
            }
        });
        found.forEach((recordId, record) -> {
            if (!sends.containsKey(recordId)) {
                report(Kind.UNEXPECTED_WRITE, "%s, which was never sent".formatted(record));
            }
        });
    }

    private void report(Kind kind, String detail) {
        anomalies.add(new Anomaly(kind, detail));
    }
}
