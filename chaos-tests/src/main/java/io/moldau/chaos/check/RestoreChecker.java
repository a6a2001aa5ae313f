package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.history.HistoryReader;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.nio.file.Path;
import java.util.List;

/// Checks that a restored cluster has a consistent cut of the history of the cluster that was
/// backed up. An instance checks one restore.
public final class RestoreChecker {
    private static final long NO_OPERATION = -1;
    private static final int LOSS_REPORTED = KeyRecords.DUPLICATE_REPORTED << 1;

    private final Findings findings = new Findings();

    /// The offsets are those of the restored cluster, and the flags those of the history.
    private final KeyTable keys = new KeyTable();

    private final RestoredState state;
    private final long begunNanos;
    private final long completedNanos;
    private final RestoredOffsetChecker offsets;
    private long records;
    private long transactions;
    private long openTransactions;

    private RestoreChecker(RestoredState state, long begunNanos, long completedNanos) {
        this.state = state;
        this.begunNanos = begunNanos;
        this.completedNanos = completedNanos;
        this.offsets = new RestoredOffsetChecker(findings, keys, state.committedOffsets());
    }

    /// @param history must end with a read of all records
    /// @param begunNanos in the history's time, not after the backup began
    /// @param completedNanos not before the backup was complete
    public static RestoreCheckResult check(
            Path history, RestoredState state, long begunNanos, long completedNanos) {
        var checker = new RestoreChecker(state, begunNanos, completedNanos);
        state.partitions().forEach(checker::add);
        HistoryReader.read(history, checker::accept);
        return checker.finish();
    }

    private void add(long key, RestoredState.Partition partition) {
        if (partition.stableOffset() < partition.endOffset()) {
            report(
                    Kind.HANGING_TRANSACTION,
                    NO_OPERATION,
                    "key %s ends at offset %s, but a transaction is open at offset %s"
                            .formatted(key, partition.endOffset(), partition.stableOffset()));
        }
        for (var record : partition.records()) {
            records++;
            keys.of(key).putValueIfAbsent(record.offset(), record.value());
            long other = keys.of(key).putOffsetIfAbsent(record.value(), record.offset());
            if (other != KeyRecords.ABSENT) {
                report(
                        Kind.DUPLICATE,
                        NO_OPERATION,
                        "value %s of key %s is at both offset %s and offset %s"
                                .formatted(record.value(), key, other, record.offset()));
            }
        }
    }

    private void accept(Operation op) {
        if (!op.isClient()) {
            return;
        }
        if (op.type() == Stage.INVOKE) {
            onInvoke(op);
            return;
        }
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, var value) when op.type() == Stage.FAIL ->
                        onFailed(op, key, value);
                case Sent(var key, var value, _) when op.type() == Stage.FAIL ->
                        onFailed(op, key, value);
                case Sent sent -> onSent(op, sent);
                case Polled polled -> onPolled(op, polled);
                case Send _, Poll _ -> {
                    // The outcome is unknown.
                }
            }
        }
        if (op.f().equals("txn")) {
            onTransactionEnd(op);
        } else {
            offsets.onMemberOperation(op, op.timeNanos() < begunNanos);
        }
    }

    private void onInvoke(Operation op) {
        Send visible = null;
        Send missing = null;
        for (var microOp : op.microOps()) {
            if (microOp instanceof Send send) {
                keys.of(send.key()).setFlag(send.value(), KeyRecords.INVOKED);
                if (isVisible(send.key(), send.value())) {
                    visible = send;
                } else {
                    missing = send;
                }
            }
        }
        if (visible == null) {
            return;
        }
        if (op.timeNanos() > completedNanos) {
            report(
                    Kind.UNEXPECTED_WRITE,
                    op.index(),
                    "value %s of key %s was sent after the backup was complete"
                            .formatted(visible.value(), visible.key()));
        }
        if (op.f().equals("txn")) {
            transactions++;
            if (missing != null) {
                report(
                        Kind.TORN_TRANSACTION,
                        op.index(),
                        "value %s of key %s is visible, but value %s of key %s from the same transaction is missing"
                                .formatted(
                                        visible.value(),
                                        visible.key(),
                                        missing.value(),
                                        missing.key()));
            }
        }
    }

    private void onFailed(Operation op, long key, long value) {
        keys.of(key).setFlag(value, KeyRecords.FAILED);
        if (isVisible(key, value)) {
            report(
                    Kind.ABORTED_READ,
                    op.index(),
                    "value %s of key %s is visible, but its %s failed"
                            .formatted(value, key, op.f()));
        }
    }

    /// Only a transaction's records may be missing between those of a restored log.
    private void onSent(Operation op, Sent sent) {
        boolean isTransaction = op.f().equals("txn");
        if (isTransaction && op.type() != Stage.OK) {
            return;
        }
        keys.of(sent.key()).setFlag(sent.value(), KeyRecords.ACKNOWLEDGED);
        if (op.timeNanos() < begunNanos) {
            require(op, sent.key(), sent.value(), "was acknowledged before the backup began");
        } else if (!isTransaction && precedesVisibleRecord(sent)) {
            require(
                    op,
                    sent.key(),
                    sent.value(),
                    "was acknowledged at a lower offset than a visible record");
        }
        checkOffset(op, sent.key(), sent.value(), sent.offset());
    }

    private void onPolled(Operation op, Polled polled) {
        for (var batch : polled.batches()) {
            var known = keys.of(batch.key());
            for (var record : batch.records()) {
                known.onRead(record.offset());
                if ((known.setFlag(record.value(), KeyRecords.READ) & KeyRecords.READ) != 0) {
                    continue;
                }
                if (op.timeNanos() < begunNanos) {
                    require(op, batch.key(), record.value(), "was read before the backup began");
                }
                if ((known.flags(record.value()) & KeyRecords.ACKNOWLEDGED) == 0) {
                    checkOffset(op, batch.key(), record.value(), record.offset());
                }
            }
        }
    }

    private void onTransactionEnd(Operation op) {
        boolean isVisible = false;
        boolean isInBackup = false;
        for (var microOp : op.microOps()) {
            if (microOp instanceof Sent sent) {
                isVisible |= isVisible(sent.key(), sent.value());
                isInBackup |= precedesVisibleRecord(sent);
            }
        }
        if (isVisible) {
            offsets.onVisibleTransaction(op);
        } else if (isInBackup && op.type() == Stage.OK) {
            openTransactions++;
        }
    }

    private void require(Operation op, long key, long value, String reason) {
        if (!isVisible(key, value)
                && (keys.of(key).setFlag(value, LOSS_REPORTED) & LOSS_REPORTED) == 0) {
            report(
                    Kind.LOST_WRITE,
                    op.index(),
                    "value %s of key %s is missing, but %s".formatted(value, key, reason));
        }
    }

    private void checkOffset(Operation op, long key, long value, long offset) {
        long restored = keys.of(key).offsetOf(value);
        if (restored != KeyRecords.ABSENT && restored != offset) {
            report(
                    Kind.INCONSISTENT_OFFSETS,
                    op.index(),
                    "value %s of key %s has moved from offset %s to offset %s"
                            .formatted(value, key, offset, restored));
        }
    }

    private boolean isVisible(long key, long value) {
        return keys.of(key).offsetOf(value) != KeyRecords.ABSENT;
    }

    /// The end offset is no bound, because the restore appends markers.
    private boolean precedesVisibleRecord(Sent sent) {
        var partition = state.partitions().get(sent.key());
        return partition != null
                && !partition.records().isEmpty()
                && sent.offset() < partition.records().getLast().offset();
    }

    private RestoreCheckResult finish() {
        state.partitions()
                .forEach((key, partition) ->
                        partition
                                .records()
                                .forEach(record ->
                                        checkOrigin(
                                                keys.of(key), record.value(), record.offset())));
        long committedOffsets = offsets.finish();
        var anomalies =
                findings.retained().stream()
                        .map(finding ->
                                new Anomaly(
                                        finding.kind(),
                                        finding.index(),
                                        finding.detail(),
                                        List.of()))
                        .toList();
        return new RestoreCheckResult(
                anomalies,
                findings.counts(),
                records,
                transactions,
                openTransactions,
                committedOffsets);
    }

    /// The history's final read decides an operation whose outcome the client did not learn.
    private void checkOrigin(KeyRecords known, long value, long offset) {
        int flags = known.flags(value);
        if ((flags & KeyRecords.INVOKED) == 0) {
            report(
                    Kind.UNEXPECTED_WRITE,
                    NO_OPERATION,
                    "value %s of key %s was never sent".formatted(value, known.key()));
        } else if (flags == KeyRecords.INVOKED && offset <= known.highestRead()) {
            report(
                    Kind.ABORTED_READ,
                    NO_OPERATION,
                    "value %s of key %s is visible at offset %s, but the original cluster never committed it"
                            .formatted(value, known.key(), offset));
        }
    }

    private void report(Kind kind, long index, String detail) {
        findings.add(kind, index, List.of(), "%s", detail);
    }
}
