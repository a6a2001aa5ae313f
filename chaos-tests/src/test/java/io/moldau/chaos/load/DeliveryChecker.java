package io.moldau.chaos.load;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.load.Event.Acknowledged;
import io.moldau.chaos.load.Event.Committed;
import io.moldau.chaos.load.Event.Found;
import io.moldau.chaos.load.Event.Refused;
import io.moldau.chaos.load.Event.Resumed;
import io.moldau.chaos.load.Event.Unresolved;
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
    private final Map<Slot, Event> sends = new HashMap<>();
    private final Map<Slot, Found> found = new HashMap<>();
    private final Map<String, Long> lastOffsetRead = new HashMap<>();
    private final Map<Stream, Long> lastValueRead = new HashMap<>();
    private final Map<Stream, Long> promised = new HashMap<>();

    private DeliveryChecker() {}

    /// Identifies a record.
    private record Slot(String partition, String producer, long value) {}

    /// Identifies a producer or a group on one partition.
    private record Stream(String name, String partition) {}

    /// Checks `history`. Each producer's values must increase in send order.
    ///
    /// @return the anomalies; empty if there are none
    public static List<Anomaly> check(Iterable<Event> history) {
        var checker = new DeliveryChecker();
        history.forEach(checker::on);
        checker.missing();
        return List.copyOf(checker.anomalies);
    }

    private void on(Event event) {
        switch (event) {
            case Acknowledged ack ->
                    sends.put(new Slot(ack.partition(), ack.producer(), ack.value()), ack);
            case Unresolved send ->
                    sends.put(new Slot(send.partition(), send.producer(), send.value()), send);
            case Refused send ->
                    sends.put(new Slot(send.partition(), send.producer(), send.value()), send);
            case Found record -> onFound(record);
            case Committed commit ->
                    promised.put(new Stream(commit.group(), commit.partition()), commit.offset());
            case Resumed resumed -> onResumed(resumed);
        }
    }

    private void onFound(Found record) {
        Long before = lastOffsetRead.put(record.partition(), record.offset());
        if (before != null && before >= record.offset()) {
            report(Kind.NONMONOTONIC_POLL, "%s after offset %s".formatted(record, before));
        }
        var slot = new Slot(record.partition(), record.producer(), record.value());
        var first = found.putIfAbsent(slot, record);
        if (first != null) {
            report(Kind.DUPLICATE, "%s, also at offset %s".formatted(record, first.offset()));
            return; // Its order was checked at the first occurrence.
        }
        var stream = new Stream(record.producer(), record.partition());
        Long previous = lastValueRead.put(stream, record.value());
        if (previous != null && previous > record.value()) {
            report(Kind.NONMONOTONIC_SEND, "%s after value %s".formatted(record, previous));
        }
    }

    private void onResumed(Resumed resumed) {
        Long least = promised.get(new Stream(resumed.group(), resumed.partition()));
        if (least != null && resumed.offset() < least) {
            report(Kind.COMMIT_WENT_BACK, "%s, acknowledged commit was %s".formatted(resumed, least));
        }
    }

    /// Compares the sent records with the records read back, after all events have been processed.
    private void missing() {
        sends.forEach((slot, send) -> {
            var record = found.get(slot);
            switch (send) {
                case Acknowledged ack when record == null ->
                        report(Kind.LOST_WRITE, ack.toString());
                case Acknowledged ack when record.offset() != ack.offset() ->
                        report(
                                Kind.INCONSISTENT_OFFSETS,
                                "%s, found at offset %s".formatted(ack, record.offset()));
                case Refused refused when record != null ->
                        report(
                                Kind.UNEXPECTED_WRITE,
                                "%s, found at offset %s".formatted(refused, record.offset()));
                case Acknowledged _, Refused _, Unresolved _, Found _, Committed _, Resumed _ -> {
                    // No anomaly.
                }
            }
        });
        found.forEach((slot, record) -> {
            if (!sends.containsKey(slot)) {
                report(Kind.UNEXPECTED_WRITE, "%s, which was never sent".formatted(record));
            }
        });
    }

    private void report(Kind kind, String detail) {
        anomalies.add(new Anomaly(kind, detail));
    }
}
