package io.moldau.chaos.check;

import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Value;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the history of producers and consumers one operation at a time, in roughly linear time.
/// It retains about 17 bytes per record and nothing for a completed operation.
///
/// An instance checks one history, whose operations must be passed in order.
final class HistoryChecker {
    private final Findings findings = new Findings();
    private final KeyTable keys = new KeyTable();
    private final Outcomes outcomes = new Outcomes(findings);
    private final Writes writes = new Writes(findings, keys);
    private final Reads reads = new Reads(findings, keys, writes);
    private final GroupReads groups = new GroupReads(findings, keys);
    private final CircularReads circles = new CircularReads(findings);
    private final TornTransactions torn = new TornTransactions(findings, keys);
    private final Ending ending = new Ending(findings, keys);
    private final Availability availability;
    private Map<String, Map<String, Long>> operations = Map.of();

    HistoryChecker(List<FaultSpan> faults) {
        availability = new Availability(keys, faults);
    }

    void on(Operation op) {
        if (!op.isClient()) {
            return; // Faults are recorded for information only.
        }
        var began = outcomes.follow(op);
        if (began == null) {
            return;
        }
        switch (op.type()) {
            case INVOKE -> onBegun(op);
            case OK -> onDone(began, withValue(op, began));
            case FAIL -> onFailed(began, withValue(op, began));
            case INFO -> onGivenUp(began, op);
        }
    }

    /// A completion without a value applies to the whole value of its invocation.
    private static Operation withValue(Operation op, Operation began) {
        if (!(op.value() instanceof Value.None)) {
            return op;
        }
        return new Operation(
                op.index(),
                op.timeNanos(),
                op.process(),
                op.type(),
                op.f(),
                began.value(),
                op.notes());
    }

    private void onBegun(Operation op) {
        writes.onBegun(op);
        if (op.f().equals("txn")) {
            circles.onBegun(op);
        }
        availability.onBegun(op);
    }

    private void onDone(Operation began, Operation op) {
        switch (op.f()) {
            case "send", "poll", "txn" -> {
                availability.onAcknowledged(began, op.timeNanos());
                writes.onAcknowledged(op);
                reads.onPolled(op);
                groups.onPolled(op);
                if (op.f().equals("txn")) {
                    circles.onCommitted(op);
                }
            }
            case "assign", "subscribe" -> {
                reads.onAssigned(op);
                groups.forget(op.process());
            }
            default -> {
                // Other tools may record operations whose semantics are unknown.
            }
        }
    }

    private void onFailed(Operation began, Operation op) {
        availability.onUnanswered(began, op.timeNanos());
        writes.onFailed(op);
        if (!op.f().equals("send")) {
            reads.forget(op.process()); // The records of a failed poll are read again.
        }
    }

    private void onGivenUp(Operation began, Operation op) {
        availability.onUnanswered(began, op.timeNanos());
        if (op.f().equals("send")) {
            writes.onPartlyAcknowledged(op);
        } else if (op.f().equals("txn")) {
            torn.onGivenUp(op);
        }
        writes.forget(op.process());
        reads.forget(op.process());
        groups.forget(op.process());
    }

    /// Runs the checks that need the complete history. Must be called once.
    void end() {
        ending.judge();
        groups.judgeEnding();
        circles.judge();
        torn.judge();
        availability.end();
        operations = outcomes.counts();
    }

    Findings findings() {
        return findings;
    }

    /// @param anomalies all anomalies, including those of other checkers
    /// @param counts the anomaly counts, including those of other checkers
    /// @param moreOperations the operation counts of other histories
    Judgement judgement(
            List<Anomaly> anomalies,
            Map<String, Long> counts,
            Map<String, Map<String, Long>> moreOperations) {
        var all = new TreeMap<>(operations);
        all.putAll(moreOperations);
        return new Judgement(
                anomalies,
                counts,
                all,
                writes.acknowledged(),
                reads.readRecords(),
                ending.unseen(),
                availability.waits(),
                availability.recoveries());
    }
}
