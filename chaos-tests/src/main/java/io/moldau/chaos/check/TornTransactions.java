package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.Needle;
import io.moldau.chaos.history.Mop.Sent;
import io.moldau.chaos.history.Operation;
import java.util.List;

/// Checks the atomicity of transactions with an unknown outcome: either all of their records are
/// visible, or none.
final class TornTransactions {
    private final Findings findings;
    private final KeyTable keys;

    /// For each transaction: its history index, its record count, and the key, value and offset of
    /// each record.
    private final LongList transactions = new LongList();

    TornTransactions(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    void onGivenUp(Operation op) {
        int count = 0;
        for (var mop : op.mops()) {
            count += mop instanceof Sent ? 1 : 0;
        }
        if (count < 2) {
            return; // A single record is always atomic.
        }
        transactions.add(op.index());
        transactions.add(count);
        for (var mop : op.mops()) {
            if (mop instanceof Sent(var key, var value, var offset)) {
                transactions.add(key);
                transactions.add(value);
                transactions.add(offset);
            }
        }
    }

    /// Must be called once, after the final read.
    void judge() {
        int at = 0;
        while (at < transactions.size()) {
            long index = transactions.get(at);
            int count = (int) transactions.get(at + 1);
            judge(index, at + 2, count);
            at += 2 + 3 * count;
        }
    }

    private void judge(long index, int at, int count) {
        int read = -1;
        int passed = -1;
        for (int i = 0; i < count; i++) {
            int place = at + 3 * i;
            var records = keys.of(transactions.get(place));
            if ((records.marks(transactions.get(place + 1)) & KeyRecords.READ) != 0) {
                read = place;
            } else if (transactions.get(place + 2) < records.highestRead()) {
                passed = place;
            }
        }
        if (read >= 0 && passed >= 0) {
            findings.add(
                    Kind.TORN_TRANSACTION,
                    index,
                    List.of(
                            Needle.ofIndex(index),
                            Needle.ofValue(transactions.get(read), transactions.get(read + 1))),
                    "value %s of key %s is visible, but value %s of key %s from the same transaction is missing",
                    transactions.get(read + 1),
                    transactions.get(read),
                    transactions.get(passed + 1),
                    transactions.get(passed));
        }
    }
}
