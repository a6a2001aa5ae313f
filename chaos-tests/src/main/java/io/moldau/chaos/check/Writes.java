package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.Needle;
import io.moldau.chaos.history.Mop.Poll;
import io.moldau.chaos.history.Mop.Polled;
import io.moldau.chaos.history.Mop.Send;
import io.moldau.chaos.history.Mop.Sent;
import io.moldau.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks sent records and checks the offsets in their acknowledgements.
final class Writes {
    private final Findings findings;
    private final KeyTable keys;

    /// For each process, the last acknowledged offset of each key.
    private final Map<Integer, LongMap> lastOffsets = new HashMap<>();

    private long acknowledged;

    Writes(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    void onBegun(Operation op) {
        for (var mop : op.mops()) {
            if (mop instanceof Send(var key, var value)
                    && (keys.of(key).mark(value, KeyRecords.BEGUN) & KeyRecords.BEGUN) != 0) {
                findings.add(
                        Kind.MALFORMED_HISTORY,
                        op.index(),
                        List.of(Needle.ofValue(key, value)),
                        "value %s of key %s is sent twice",
                        value,
                        key);
            }
        }
    }

    /// Records a successful operation, whose records the broker must retain.
    void onAcknowledged(Operation op) {
        for (var mop : op.mops()) {
            switch (mop) {
                case Sent(var key, var value, var offset) -> {
                    acknowledge(key, value);
                    place(op, keys.of(key), value, offset);
                    follow(op, key, offset);
                }
                case Send(var key, var value) -> acknowledge(key, value);
                case Poll(), Polled(_) -> {
                    // [Reads] checks polls.
                }
            }
        }
    }

    /// Records a send with an unknown outcome in which some records were acknowledged. Outside a
    /// transaction, each acknowledgement is binding on its own.
    void onPartlyAcknowledged(Operation op) {
        for (var mop : op.mops()) {
            if (mop instanceof Sent(var key, var value, var offset)) {
                acknowledge(key, value);
                place(op, keys.of(key), value, offset);
                follow(op, key, offset);
            }
        }
    }

    private void acknowledge(long key, long value) {
        if ((keys.of(key).mark(value, KeyRecords.ACKNOWLEDGED) & KeyRecords.ACKNOWLEDGED) == 0) {
            acknowledged++;
        }
    }

    /// Records an operation that definitely failed.
    void onFailed(Operation op) {
        for (var mop : op.mops()) {
            switch (mop) {
                case Sent(var key, var value, _) -> fail(op, key, value);
                case Send(var key, var value) -> fail(op, key, value);
                case Poll(), Polled(_) -> {
                    // A poll sends no records.
                }
            }
        }
    }

    private void fail(Operation op, long key, long value) {
        int before = keys.of(key).mark(value, KeyRecords.FAILED);
        if ((before & KeyRecords.READ) != 0) {
            findings.add(
                    Kind.ABORTED_READ,
                    op.index(),
                    List.of(Needle.ofValue(key, value)),
                    "value %s of key %s was read before its send failed",
                    value,
                    key);
        }
    }

    /// Checks that a value has only one offset and an offset has only one value. The first
    /// observation is the reference.
    void place(Operation op, KeyRecords records, long value, long offset) {
        long key = records.key();
        long place = records.placeAt(value, offset);
        if (place != KeyRecords.ABSENT
                && place != offset
                && (records.mark(value, KeyRecords.DOUBLED) & KeyRecords.DOUBLED) == 0) {
            findings.add(
                    Kind.DUPLICATE,
                    op.index(),
                    List.of(Needle.ofValue(key, value)),
                    "value %s of key %s is at both offset %s and offset %s",
                    value,
                    key,
                    place,
                    offset);
        }
        long other = records.occupy(offset, value);
        if (other != KeyRecords.ABSENT && other != value) {
            findings.add(
                    Kind.INCONSISTENT_OFFSETS,
                    op.index(),
                    List.of(Needle.ofOffset(key, offset), Needle.ofValue(key, other)),
                    "offset %s of key %s holds both value %s and value %s",
                    offset,
                    key,
                    other,
                    value);
        }
    }

    /// Checks that the records of one process are in the order in which it sent them.
    private void follow(Operation op, long key, long offset) {
        var offsets = lastOffsets.computeIfAbsent(op.process(), _ -> new LongMap());
        long before = offsets.get(key);
        if (before != LongMap.ABSENT && before >= offset) {
            findings.add(
                    Kind.NONMONOTONIC_SEND,
                    op.index(),
                    List.of(
                            Needle.ofOffset(op.process(), key, before),
                            Needle.ofOffset(op.process(), key, offset)),
                    "process %s sent to key %s at offset %s after offset %s",
                    op.process(),
                    key,
                    offset,
                    before);
        }
        offsets.put(key, offset);
    }

    /// Discards the state of a process that has ended.
    void forget(int process) {
        lastOffsets.remove(process);
    }

    long acknowledged() {
        return acknowledged;
    }
}
