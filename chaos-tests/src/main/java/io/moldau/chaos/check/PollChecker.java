package io.moldau.chaos.check;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the records that consumers received against the records that were sent, and checks their
/// order. A poll must be correct whatever the outcome of its operation is, but only an operation
/// that succeeds advances the consumer's positions: the records of a failed one are read again.
final class PollChecker {
    private static final long NO_POSITION = -1;

    private final Findings findings;
    private final KeyTable keys;
    private final SendChecker sends;

    /// For each process, the last offset that it read of each key; [#NO_POSITION] if it may
    /// continue at any offset.
    private final Map<Integer, LongMap> positions = new HashMap<>();

    private long readRecords;

    PollChecker(Findings findings, KeyTable keys, SendChecker sends) {
        this.findings = findings;
        this.keys = keys;
        this.sends = sends;
    }

    /// After `assign` or `subscribe`, a process keeps its positions in the keys that it names.
    void onAssigned(Operation op) {
        positions.computeIfPresent(
                op.process(), (_, positionsByKey) -> positionsByKey.select(op.keys()));
    }

    /// @param op a completion with any outcome
    void onCompleted(Operation op) {
        var retained = positions.computeIfAbsent(op.process(), _ -> new LongMap());
        resetRebalancedKeys(op, retained);
        var positionsByKey = op.type() == Stage.OK ? retained : retained.copy();
        var ownSends = sendsOf(op);
        for (var microOp : op.microOps()) {
            if (microOp instanceof Polled(var batches)) {
                resetRebalancedKeys(op, positionsByKey);
                for (var batch : batches) {
                    onBatch(op, positionsByKey, batch, ownSends);
                }
            }
        }
    }

    /// A history does not show which poll of an operation had the rebalance.
    private static void resetRebalancedKeys(Operation op, LongMap positionsByKey) {
        for (var rebalance : op.annotations().rebalances()) {
            rebalance.keys().forEach(key -> positionsByKey.put(key, NO_POSITION));
        }
    }

    private static Set<Send> sendsOf(Operation op) {
        var sends = new HashSet<Send>();
        for (var microOp : op.microOps()) {
            if (microOp instanceof Send send) {
                sends.add(send);
            } else if (microOp instanceof Sent(var key, var value, _)) {
                sends.add(new Send(key, value));
            }
        }
        return sends;
    }

    private void onBatch(
            Operation op, LongMap positionsByKey, MicroOp.Batch batch, Set<MicroOp.Send> ownSends) {
        var records = keys.of(batch.key());
        for (var record : batch.records()) {
            onRecord(op, records, record);
            checkOrder(op, positionsByKey, records, record.offset());
            if (!ownSends.isEmpty() && ownSends.contains(new Send(batch.key(), record.value()))) {
                add(
                        Kind.PRECOMMITTED_READ,
                        op,
                        LineFilter.ofValue(batch.key(), record.value()),
                        "a transaction read its own uncommitted value %s of key %s",
                        record.value(),
                        batch.key());
            }
        }
    }

    private void onRecord(Operation op, KeyRecords records, PolledRecord record) {
        long value = record.value();
        sends.checkOffset(op.index(), records, value, record.offset());
        int previousFlags = records.setFlag(value, KeyRecords.POLLED);
        if (op.type() == Stage.OK) {
            records.onRead(record.offset());
            if ((records.setFlag(value, KeyRecords.READ) & KeyRecords.READ) == 0) {
                readRecords++;
            }
        }
        if ((previousFlags & KeyRecords.POLLED) != 0) {
            return; // Already checked when it was first polled.
        }
        if ((previousFlags & KeyRecords.INVOKED) == 0) {
            add(
                    Kind.UNEXPECTED_WRITE,
                    op,
                    LineFilter.ofValue(records.key(), value),
                    "value %s of key %s is at offset %s, but no producer sent it",
                    value,
                    records.key(),
                    record.offset());
        } else if ((previousFlags & KeyRecords.FAILED) != 0) {
            add(
                    Kind.ABORTED_READ,
                    op,
                    LineFilter.ofValue(records.key(), value),
                    "value %s of key %s is at offset %s, but its send failed",
                    value,
                    records.key(),
                    record.offset());
        }
    }

    /// Checks that a consumer reads every record in order for as long as it keeps a partition. A
    /// gap is only recorded here and checked at the end, because the records inside it may appear
    /// later in the history.
    private void checkOrder(Operation op, LongMap positionsByKey, KeyRecords records, long offset) {
        long key = records.key();
        long previousOffset = positionsByKey.get(key);
        positionsByKey.put(key, offset);
        if (previousOffset == LongMap.ABSENT
                || previousOffset == NO_POSITION
                || offset == previousOffset + 1) {
            return;
        }
        if (offset > previousOffset) {
            records.addGap(op.process(), op.index(), previousOffset, offset);
            return;
        }
        findings.add(
                Kind.NONMONOTONIC_POLL,
                op.index(),
                List.of(
                        LineFilter.ofOffset(op.process(), key, previousOffset),
                        LineFilter.ofOffset(op.process(), key, offset)),
                "process %s read offset %s of key %s after offset %s",
                op.process(),
                offset,
                key,
                previousOffset);
    }

    @FormatMethod
    private void add(
            Kind kind, Operation op, LineFilter filter, String format, Object... arguments) {
        findings.add(kind, op.index(), List.of(filter), format, arguments);
    }

    /// Discards the positions of a process that has ended or may continue at any offset.
    void removeProcess(int process) {
        positions.remove(process);
    }

    /// Returns the number of distinct values that successful operations read.
    long readRecords() {
        return readRecords;
    }
}
