package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.List;

/// Checks the atomicity of transactions with an unknown outcome: either all of their records are
/// visible, or none.
final class TornTransactionChecker {
    private final Findings findings;
    private final KeyTable keys;

    /// For each transaction: its history index, its record count, and the key, value and offset of
    /// each record.
    private final LongList transactions = new LongList();

    TornTransactionChecker(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    void onUnknownOutcome(Operation op) {
        int count = 0;
        for (var microOp : op.microOps()) {
            count += microOp instanceof Sent ? 1 : 0;
        }
        if (count < 2) {
            return; // A single record is always atomic.
        }
        transactions.add(op.index());
        transactions.add(count);
        for (var microOp : op.microOps()) {
            if (microOp instanceof Sent(var key, var value, var offset)) {
                transactions.add(key);
                transactions.add(value);
                transactions.add(offset);
            }
        }
    }

    /// Must be called once, after the final read.
    void check() {
        int position = 0;
        while (position < transactions.size()) {
            long index = transactions.get(position);
            int count = (int) transactions.get(position + 1);
            check(index, position + 2, count);
            position += 2 + 3 * count;
        }
    }

    private void check(long index, int position, int count) {
        int readEntry = -1;
        int skippedEntry = -1;
        for (int i = 0; i < count; i++) {
            int entry = position + 3 * i;
            var records = keys.of(transactions.get(entry));
            if ((records.flags(transactions.get(entry + 1)) & KeyRecords.READ) != 0) {
                readEntry = entry;
            } else if (transactions.get(entry + 2) < records.highestRead()) {
                skippedEntry = entry;
            }
        }
        if (readEntry >= 0 && skippedEntry >= 0) {
            findings.add(
                    Kind.TORN_TRANSACTION,
                    index,
                    List.of(
                            LineFilter.ofIndex(index),
                            LineFilter.ofValue(
                                    transactions.get(readEntry), transactions.get(readEntry + 1))),
                    "value %s of key %s is visible, but value %s of key %s from the same"
                            + " transaction is missing",
                    transactions.get(readEntry + 1),
                    transactions.get(readEntry),
                    transactions.get(skippedEntry + 1),
                    transactions.get(skippedEntry));
        }
    }
}
