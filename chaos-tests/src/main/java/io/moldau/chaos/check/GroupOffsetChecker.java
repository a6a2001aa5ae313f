package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks two guarantees of consumer groups. A member that is assigned a partition resumes at or
/// after the last acknowledged commit, and a committed offset never skips a record that no member
/// received.
///
/// The checks use the annotations that members add to their operations. They do nothing for a
/// history without `:group`.
final class GroupOffsetChecker {
    private static final long NO_FLOOR = -1;

    private final Findings findings;
    private final KeyTable keys;
    private final Map<GroupKey, CommitLog> commitLogs = new HashMap<>();

    /// For each process and key, the index of the commit in [CommitLog] below whose offset the next
    /// record must not be.
    private final Map<Integer, LongMap> floors = new HashMap<>();

    GroupOffsetChecker(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    private record GroupKey(String group, long key) {}

    /// The commits of one group and key, each with its time and history index, and the offsets that
    /// members received. A commit that does not exceed all earlier ones adds no guarantee and is
    /// not stored.
    private static final class CommitLog {
        private final LongList timesNanos = new LongList();
        private final LongList offsets = new LongList();
        private final LongList indexes = new LongList();
        private final PagedFlags received = new PagedFlags();

        private void commit(long timeNanos, long offset, long index) {
            if (offsets.size() == 0 || offsets.get(offsets.size() - 1) < offset) {
                timesNanos.add(timeNanos);
                offsets.add(offset);
                indexes.add(index);
            }
        }

        /// Returns the index of the last commit that was acknowledged before `timeNanos`, or -1 if
        /// there is none.
        private int lastBefore(long timeNanos) {
            int low = 0;
            int high = timesNanos.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (timesNanos.get(middle) < timeNanos) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low - 1;
        }
    }

    void onPolled(Operation op) {
        if (op.annotations().group().isEmpty()) {
            return;
        }
        var floorsByKey = floors.computeIfAbsent(op.process(), _ -> new LongMap());
        for (var rebalance : op.annotations().rebalances()) {
            onRebalance(op, floorsByKey, rebalance);
        }
        for (var microOp : op.microOps()) {
            if (microOp instanceof Polled(var batches)) {
                batches.forEach(batch -> onBatch(op, floorsByKey, batch));
            }
        }
        for (var commit : op.annotations().commits()) {
            commitLogOf(op, commit.key()).commit(op.timeNanos(), commit.offset(), op.index());
        }
    }

    private CommitLog commitLogOf(Operation op, long key) {
        return commitLogs.computeIfAbsent(
                new GroupKey(op.annotations().group(), key), _ -> new CommitLog());
    }

    private void onRebalance(Operation op, LongMap floorsByKey, Rebalance rebalance) {
        for (long key : rebalance.keys()) {
            floorsByKey.put(key, NO_FLOOR);
            if (rebalance.assigned() && rebalance.timeNanos() >= 0) {
                var commitLog = commitLogOf(op, key);
                int last = commitLog.lastBefore(rebalance.timeNanos());
                floorsByKey.put(key, last < 0 ? NO_FLOOR : last);
            }
        }
    }

    private void onBatch(Operation op, LongMap floorsByKey, Batch batch) {
        if (batch.records().isEmpty()) {
            return;
        }
        var commitLog = commitLogOf(op, batch.key());
        batch.records().forEach(record -> commitLog.received.add(record.offset(), 1));
        long last = floorsByKey.get(batch.key());
        if (last == LongMap.ABSENT || last == NO_FLOOR) {
            return;
        }
        floorsByKey.put(batch.key(), NO_FLOOR);
        long first = batch.records().getFirst().offset();
        long committed = commitLog.offsets.get((int) last);
        if (first < committed) {
            findings.add(
                    Kind.COMMIT_WENT_BACK,
                    op.index(),
                    List.of(
                            LineFilter.ofIndex(commitLog.indexes.get((int) last)),
                            LineFilter.ofOffset(op.process(), batch.key(), first)),
                    "group %s committed offset %s of key %s, but process %s was assigned the"
                            + " partition later and read offset %s",
                    op.annotations().group(),
                    committed,
                    batch.key(),
                    op.process(),
                    first);
        }
    }

    void onAssigned(Operation op) {
        floors.computeIfPresent(op.process(), (_, floorsByKey) -> floorsByKey.select(op.keys()));
    }

    void removeProcess(int process) {
        floors.remove(process);
    }

    /// Checks whether a group skipped records. Must be called after the last operation.
    void checkSkippedRecords() {
        commitLogs.forEach((groupKey, commitLog) -> {
            int last = commitLog.offsets.size() - 1;
            if (last >= 0) {
                checkCommittedRange(groupKey, commitLog, last);
            }
        });
    }

    private void checkCommittedRange(GroupKey groupKey, CommitLog commitLog, int last) {
        var records = keys.of(groupKey.key());
        long committed = commitLog.offsets.get(last);
        for (long offset = 0; offset < committed; offset++) {
            long value = records.valueAt(offset);
            if (value != KeyRecords.ABSENT && commitLog.received.get(offset) == 0) {
                findings.add(
                        Kind.POLL_SKIP,
                        commitLog.indexes.get(last),
                        List.of(
                                LineFilter.ofOffset(groupKey.key(), offset),
                                LineFilter.ofIndex(commitLog.indexes.get(last))),
                        "group %s committed offset %s of key %s, but no member read offset %s",
                        groupKey.group(),
                        committed,
                        groupKey.key(),
                        offset);
            }
        }
    }
}
