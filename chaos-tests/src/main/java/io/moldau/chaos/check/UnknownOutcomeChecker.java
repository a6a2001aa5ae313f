package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Checks transactions with an unknown outcome. If a consumer received one of its records, the
/// transaction has committed, and all of its records must be visible at their reported offsets.
@NullMarked
final class UnknownOutcomeChecker {
    private final Findings findings;
    private final KeyTable keys;
    private final SendChecker sends;
    private final List<Transaction> transactions = new ArrayList<>();

    /// @param missingKind the anomaly that a missing record is
    /// @param records the offset of a record is [KeyRecords#ABSENT] if the producer received none
    private record Transaction(long index, Kind missingKind, List<Sent> records) {}

    UnknownOutcomeChecker(Findings findings, KeyTable keys, SendChecker sends) {
        this.findings = findings;
        this.keys = keys;
        this.sends = sends;
    }

    /// @param op a `txn`, or a `send` that may be a transaction
    void onUnknownOutcome(Operation op) {
        var records = new ArrayList<Sent>();
        boolean hasOffset = false;
        for (var microOp : op.microOps()) {
            if (microOp instanceof Sent sent) {
                records.add(sent);
                hasOffset = true;
            } else if (microOp instanceof Send(var key, var value)) {
                records.add(new Sent(key, value, KeyRecords.ABSENT));
            }
        }
        if (hasOffset) {
            var missingKind = op.f().equals("txn") ? Kind.TORN_TRANSACTION : Kind.LOST_WRITE;
            transactions.add(new Transaction(op.index(), missingKind, List.copyOf(records)));
        }
    }

    /// Adds the offsets of the committed transactions to the keys. Must be called once, after the
    /// final read and before the checks that use these offsets.
    void check() {
        for (var transaction : transactions) {
            transaction.records().stream()
                    .filter(this::isVisible)
                    .findFirst()
                    .ifPresent(visible -> checkCommitted(transaction, visible));
        }
    }

    private boolean isVisible(Sent record) {
        return (keys.of(record.key()).flags(record.value()) & KeyRecords.POLLED) != 0;
    }

    private void checkCommitted(Transaction transaction, Sent visible) {
        Sent missing = null;
        for (var record : transaction.records()) {
            if (record.offset() == KeyRecords.ABSENT) {
                continue;
            }
            var records = keys.of(record.key());
            sends.checkOffset(transaction.index(), records, record.value(), record.offset());
            if (!isVisible(record) && record.offset() < records.highestRead()) {
                missing = record;
            }
        }
        if (missing != null) {
            findings.add(
                    transaction.missingKind(),
                    transaction.index(),
                    List.of(
                            LineFilter.ofIndex(transaction.index()),
                            LineFilter.ofValue(visible.key(), visible.value())),
                    "value %s of key %s is visible, but value %s of key %s from the same"
                            + " %s is missing",
                    visible.value(),
                    visible.key(),
                    missing.value(),
                    missing.key(),
                    transaction.missingKind() == Kind.LOST_WRITE ? "send" : "transaction");
        }
    }
}
