package io.moldau.chaos.check;

import io.moldau.chaos.history.HistoryFormat;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the history of producers and consumers one operation at a time, in roughly linear time.
/// It retains about 17 bytes per record, or 25 while transactions poll. Of the completed
/// operations, it retains only the transactions that poll and the sends with an unknown outcome.
///
/// An instance checks one history, whose operations must be passed in order.
final class HistoryChecker {
    private final Findings findings = new Findings();
    private final KeyTable keys = new KeyTable();
    private final OperationTracker operationTracker = new OperationTracker(findings);
    private final SendChecker sends = new SendChecker(findings, keys);
    private final SendOrderChecker sendOrder = new SendOrderChecker(findings, keys);
    private final PollChecker polls = new PollChecker(findings, keys, sends);
    private final GroupOffsetChecker groups = new GroupOffsetChecker(findings, keys);
    private final CircularReadChecker circularReads = new CircularReadChecker(findings);
    private final UnknownOutcomeChecker unknownOutcomes =
            new UnknownOutcomeChecker(findings, keys, sends);
    private final MissingRecordChecker missingRecords = new MissingRecordChecker(findings, keys);
    private final AvailabilityTracker availability;
    private HistoryFormat format = HistoryFormat.JEPSEN;
    private Map<String, Map<String, Long>> operations = Map.of();

    HistoryChecker(List<FaultSpan> faults) {
        availability = new AvailabilityTracker(keys, faults);
    }

    /// Must be called before the first operation, unless the format is Jepsen's.
    void setFormat(HistoryFormat format) {
        this.format = format;
    }

    void accept(Operation op) {
        if (!op.isClient()) {
            return; // Faults are recorded for information only.
        }
        var invocation = operationTracker.track(op);
        if (invocation == null) {
            return;
        }
        switch (op.type()) {
            case INVOKE -> onInvoke(op);
            case OK -> onOk(invocation, withValue(op, invocation));
            case FAIL -> onFail(invocation, withValue(op, invocation));
            case INFO -> onUnknownOutcome(invocation, withValue(op, invocation));
        }
    }

    /// A completion without a value applies to the whole value of its invocation.
    private static Operation withValue(Operation op, Operation invocation) {
        return op.value() instanceof OperationValue.None ? op.withValue(invocation.value()) : op;
    }

    private void onInvoke(Operation op) {
        sends.onInvoke(op);
        circularReads.onInvoke(op);
        availability.onInvoke(op);
    }

    private void onOk(Operation invocation, Operation op) {
        switch (op.f()) {
            case "send", "poll", "txn" -> {
                availability.onAcknowledged(invocation, op.timeNanos());
                sends.onAcknowledged(op);
                sendOrder.onCompleted(op, true);
                checkPolls(op);
                if (!op.f().equals("txn")) {
                    groups.onPolled(op);
                }
            }
            case "assign", "subscribe" -> {
                polls.onAssigned(op);
                groups.onAssigned(op);
                resetUnrecordedPositions(op);
            }
            default -> {
                // Other tools may record operations whose semantics are unknown.
            }
        }
    }

    private void onFail(Operation invocation, Operation op) {
        availability.onNotAcknowledged(invocation, op.timeNanos());
        sends.onFailed(op);
        checkPolls(op);
        resetUnrecordedPositions(op);
    }

    private void onUnknownOutcome(Operation invocation, Operation op) {
        if (!op.annotations().equals(OperationAnnotations.ABANDONED)) {
            availability.onNotAcknowledged(invocation, op.timeNanos());
        }
        boolean outsideTransaction = op.f().equals("send") && !format.hasTransactionalSends();
        if (outsideTransaction) {
            sends.onPartlyAcknowledged(op);
        } else {
            unknownOutcomes.onUnknownOutcome(op);
        }
        sendOrder.onCompleted(op, outsideTransaction);
        checkPolls(op);
        sendOrder.removeProcess(op.process());
        polls.removeProcess(op.process());
        groups.removeProcess(op.process());
    }

    private void checkPolls(Operation op) {
        polls.onCompleted(op);
        circularReads.onCompleted(op);
    }

    private void resetUnrecordedPositions(Operation op) {
        if (!format.recordsAllPositionChanges()) {
            polls.removeProcess(op.process());
        }
    }

    /// Runs the checks that need the complete history. Must be called once.
    void finish() {
        unknownOutcomes.check();
        sendOrder.checkDeferred();
        missingRecords.check();
        groups.checkSkippedRecords();
        circularReads.check();
        availability.finish();
        operations = operationTracker.counts();
    }

    Findings findings() {
        return findings;
    }

    /// @param anomalies all anomalies, including those of other checkers
    /// @param counts the anomaly counts, including those of other checkers
    /// @param moreOperations the operation counts of other histories
    HistoryCheckResult result(
            List<Anomaly> anomalies,
            Map<String, Long> counts,
            Map<String, Map<String, Long>> moreOperations) {
        var all = new TreeMap<>(operations);
        all.putAll(moreOperations);
        return new HistoryCheckResult(
                anomalies,
                counts,
                all,
                sends.acknowledged(),
                polls.readRecords(),
                missingRecords.unseen(),
                availability.unavailableIntervals(),
                availability.recoveries());
    }
}
