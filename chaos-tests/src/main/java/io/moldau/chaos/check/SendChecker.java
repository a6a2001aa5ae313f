package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks sent records and checks the offsets in their acknowledgements.
final class SendChecker {
    private final Findings findings;
    private final KeyTable keys;

    /// For each process, the last acknowledged offset of each key.
    private final Map<Integer, LongMap> lastOffsets = new HashMap<>();

    private long acknowledged;

    SendChecker(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    void onInvoke(Operation op) {
        for (var microOp : op.microOps()) {
            if (microOp instanceof Send(var key, var value)
                    && (keys.of(key).setFlag(value, KeyRecords.INVOKED) & KeyRecords.INVOKED)
                            != 0) {
                findings.add(
                        Kind.MALFORMED_HISTORY,
                        op.index(),
                        List.of(LineFilter.ofValue(key, value)),
                        "value %s of key %s is sent twice",
                        value,
                        key);
            }
        }
    }

    /// Records a successful operation, whose records the broker must retain.
    void onAcknowledged(Operation op) {
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Sent(var key, var value, var offset) -> {
                    acknowledge(key, value);
                    checkOffset(op, keys.of(key), value, offset);
                    checkOrder(op, key, offset);
                }
                case Send(var key, var value) -> acknowledge(key, value);
                case Poll(), Polled(_) -> {
                    // [PollChecker] checks polls.
                }
            }
        }
    }

    /// Records a send with an unknown outcome in which some records were acknowledged. Outside a
    /// transaction, each acknowledgement is binding on its own.
    void onPartlyAcknowledged(Operation op) {
        for (var microOp : op.microOps()) {
            if (microOp instanceof Sent(var key, var value, var offset)) {
                acknowledge(key, value);
                checkOffset(op, keys.of(key), value, offset);
                checkOrder(op, key, offset);
            }
        }
    }

    private void acknowledge(long key, long value) {
        if ((keys.of(key).setFlag(value, KeyRecords.ACKNOWLEDGED) & KeyRecords.ACKNOWLEDGED) == 0) {
            acknowledged++;
        }
    }

    /// Records an operation that definitely failed.
    void onFailed(Operation op) {
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Sent(var key, var value, _) -> fail(op, key, value);
                case Send(var key, var value) -> fail(op, key, value);
                case Poll(), Polled(_) -> {
                    // A poll sends no records.
                }
            }
        }
    }

    private void fail(Operation op, long key, long value) {
        int previousFlags = keys.of(key).setFlag(value, KeyRecords.FAILED);
        if ((previousFlags & KeyRecords.READ) != 0) {
            findings.add(
                    Kind.ABORTED_READ,
                    op.index(),
                    List.of(LineFilter.ofValue(key, value)),
                    "value %s of key %s was read before its send failed",
                    value,
                    key);
        }
    }

    /// Checks that a value has only one offset and an offset has only one value. The first
    /// observation is the reference.
    void checkOffset(Operation op, KeyRecords records, long value, long offset) {
        long key = records.key();
        long knownOffset = records.putOffsetIfAbsent(value, offset);
        if (knownOffset != KeyRecords.ABSENT
                && knownOffset != offset
                && (records.setFlag(value, KeyRecords.DUPLICATE_REPORTED)
                                & KeyRecords.DUPLICATE_REPORTED)
                        == 0) {
            findings.add(
                    Kind.DUPLICATE,
                    op.index(),
                    List.of(LineFilter.ofValue(key, value)),
                    "value %s of key %s is at both offset %s and offset %s",
                    value,
                    key,
                    knownOffset,
                    offset);
        }
        long other = records.putValueIfAbsent(offset, value);
        if (other != KeyRecords.ABSENT && other != value) {
            findings.add(
                    Kind.INCONSISTENT_OFFSETS,
                    op.index(),
                    List.of(LineFilter.ofOffset(key, offset), LineFilter.ofValue(key, other)),
                    "offset %s of key %s holds both value %s and value %s",
                    offset,
                    key,
                    other,
                    value);
        }
    }

    /// Checks that the records of one process are in the order in which it sent them.
    private void checkOrder(Operation op, long key, long offset) {
        var offsets = lastOffsets.computeIfAbsent(op.process(), _ -> new LongMap());
        long previousOffset = offsets.get(key);
        if (previousOffset != LongMap.ABSENT && previousOffset >= offset) {
            findings.add(
                    Kind.NONMONOTONIC_SEND,
                    op.index(),
                    List.of(
                            LineFilter.ofOffset(op.process(), key, previousOffset),
                            LineFilter.ofOffset(op.process(), key, offset)),
                    "process %s sent to key %s at offset %s after offset %s",
                    op.process(),
                    key,
                    offset,
                    previousOffset);
        }
        offsets.put(key, offset);
    }

    /// Discards the state of a process that has ended.
    void removeProcess(int process) {
        lastOffsets.remove(process);
    }

    long acknowledged() {
        return acknowledged;
    }
}
