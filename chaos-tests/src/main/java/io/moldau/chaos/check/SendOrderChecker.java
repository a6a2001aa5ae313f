package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Checks that the records of one process and key are in the order in which it sent them.
///
/// The offset of a record that was not acknowledged with one is known only when a consumer receives
/// it. From the first such record on, the sends of a process are checked at the end of the history.
@NullMarked
final class SendOrderChecker {
    private final Findings findings;
    private final KeyTable keys;

    /// For each process, the offset of its last checked record of each key.
    private final Map<Integer, LongMap> lastOffsets = new HashMap<>();

    private final BitSet deferredProcesses = new BitSet();

    /// One (process, history index, key, value) tuple for each send that is checked at the end.
    private final LongList deferred = new LongList();

    SendOrderChecker(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    /// @param op an operation that succeeded or has an unknown outcome
    /// @param acknowledged true if its offsets are acknowledgements
    void onCompleted(Operation op, boolean acknowledged) {
        for (var microOp : op.microOps()) {
            if (microOp instanceof Sent(var key, var value, var offset)) {
                if (acknowledged && !deferredProcesses.get(op.process())) {
                    checkOrder(op.process(), op.index(), key, offset);
                } else {
                    defer(op, key, value);
                }
            } else if (microOp instanceof Send(var key, var value)) {
                defer(op, key, value);
            }
        }
    }

    private void defer(Operation op, long key, long value) {
        deferredProcesses.set(op.process());
        deferred.add(op.process());
        deferred.add(op.index());
        deferred.add(key);
        deferred.add(value);
    }

    /// Discards the state of a process that has ended, unless [#checkDeferred()] needs it.
    void removeProcess(int process) {
        if (!deferredProcesses.get(process)) {
            lastOffsets.remove(process);
        }
    }

    /// Must be called once, when all offsets are known.
    void checkDeferred() {
        for (int i = 0; i < deferred.size(); i += 4) {
            long key = deferred.get(i + 2);
            long offset = keys.of(key).offsetOf(deferred.get(i + 3));
            if (offset != KeyRecords.ABSENT) {
                checkOrder((int) deferred.get(i), deferred.get(i + 1), key, offset);
            }
        }
    }

    private void checkOrder(int process, long index, long key, long offset) {
        var offsets = lastOffsets.computeIfAbsent(process, _ -> new LongMap());
        long previousOffset = offsets.get(key);
        if (previousOffset != LongMap.ABSENT && previousOffset >= offset) {
            findings.add(
                    Kind.NONMONOTONIC_SEND,
                    index,
                    List.of(
                            LineFilter.ofValue(key, keys.of(key).valueAt(previousOffset)),
                            LineFilter.ofValue(key, keys.of(key).valueAt(offset)),
                            LineFilter.ofOffset(process, key, previousOffset),
                            LineFilter.ofOffset(process, key, offset)),
                    "process %s sent to key %s at offset %s after offset %s",
                    process,
                    key,
                    offset,
                    previousOffset);
        }
        offsets.put(key, offset);
    }
}
