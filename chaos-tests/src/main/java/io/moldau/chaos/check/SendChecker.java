package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.List;

/// Tracks sent records and checks the offsets in their acknowledgements.
final class SendChecker {
    private final Findings findings;
    private final KeyTable keys;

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
                    checkOffset(op.index(), keys.of(key), value, offset);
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
                checkOffset(op.index(), keys.of(key), value, offset);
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
        if ((previousFlags & KeyRecords.POLLED) != 0) {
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
    void checkOffset(long index, KeyRecords records, long value, long offset) {
        long key = records.key();
        long knownOffset = records.putOffsetIfAbsent(value, offset);
        if (knownOffset != KeyRecords.ABSENT
                && knownOffset != offset
                && (records.setFlag(value, KeyRecords.DUPLICATE_REPORTED)
                                & KeyRecords.DUPLICATE_REPORTED)
                        == 0) {
            findings.add(
                    Kind.DUPLICATE,
                    index,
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
                    index,
                    List.of(LineFilter.ofOffset(key, offset), LineFilter.ofValue(key, other)),
                    "offset %s of key %s holds both value %s and value %s",
                    offset,
                    key,
                    other,
                    value);
        }
    }

    long acknowledged() {
        return acknowledged;
    }
}
