package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.Needle;
import io.moldau.chaos.history.Mop.Batch;
import io.moldau.chaos.history.Mop.Polled;
import io.moldau.chaos.history.Notes.Rebalance;
import io.moldau.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks two guarantees of consumer groups. A member that is assigned a partition resumes at or
/// after the last acknowledged commit, and a committed offset never skips a record that no member
/// received.
///
/// The checks use the annotations that members add to their operations. They do nothing for a
/// history without `:group`.
final class GroupReads {
    private static final long NO_FLOOR = -1;

    private final Findings findings;
    private final KeyTable keys;
    private final Map<GroupKey, Position> positions = new HashMap<>();

    /// For each process and key, the index of the commit in [Position] below whose offset the next
    /// record must not be.
    private final Map<Integer, LongMap> floors = new HashMap<>();

    GroupReads(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    private record GroupKey(String group, long key) {}

    /// The commits of one group and key, each with its time and history index, and the offsets that
    /// members received. A commit that does not exceed all earlier ones adds no guarantee and is
    /// not stored.
    private static final class Position {
        private final LongList timesNanos = new LongList();
        private final LongList offsets = new LongList();
        private final LongList indexes = new LongList();
        private final PagedMarks got = new PagedMarks();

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
        if (op.notes().group().isEmpty()) {
            return;
        }
        var floorOf = floors.computeIfAbsent(op.process(), _ -> new LongMap());
        for (var rebalance : op.notes().rebalances()) {
            onRebalance(op, floorOf, rebalance);
        }
        for (var mop : op.mops()) {
            if (mop instanceof Polled(var batches)) {
                batches.forEach(batch -> onBatch(op, floorOf, batch));
            }
        }
        for (var commit : op.notes().commits()) {
            position(op, commit.key()).commit(op.timeNanos(), commit.offset(), op.index());
        }
    }

    private Position position(Operation op, long key) {
        return positions.computeIfAbsent(
                new GroupKey(op.notes().group(), key), _ -> new Position());
    }

    private void onRebalance(Operation op, LongMap floorOf, Rebalance rebalance) {
        for (long key : rebalance.keys()) {
            floorOf.put(key, NO_FLOOR);
            if (rebalance.assigned() && rebalance.timeNanos() >= 0) {
                var position = position(op, key);
                int last = position.lastBefore(rebalance.timeNanos());
                floorOf.put(key, last < 0 ? NO_FLOOR : last);
            }
        }
    }

    private void onBatch(Operation op, LongMap floorOf, Batch batch) {
        if (batch.records().isEmpty()) {
            return;
        }
        var position = position(op, batch.key());
        batch.records().forEach(found -> position.got.add(found.offset(), 1));
        long last = floorOf.get(batch.key());
        if (last == LongMap.ABSENT || last == NO_FLOOR) {
            return;
        }
        floorOf.put(batch.key(), NO_FLOOR);
        long first = batch.records().getFirst().offset();
        long committed = position.offsets.get((int) last);
        if (first < committed) {
            findings.add(
                    Kind.COMMIT_WENT_BACK,
                    op.index(),
                    List.of(
                            Needle.ofIndex(position.indexes.get((int) last)),
                            Needle.ofOffset(op.process(), batch.key(), first)),
                    "group %s committed offset %s of key %s, but process %s was assigned the partition later and read offset %s",
                    op.notes().group(),
                    committed,
                    batch.key(),
                    op.process(),
                    first);
        }
    }

    void forget(int process) {
        floors.remove(process);
    }

    /// Checks whether a group skipped records. Must be called after the last operation.
    void judgeEnding() {
        positions.forEach((groupKey, position) -> {
            int last = position.offsets.size() - 1;
            if (last >= 0) {
                onEnding(groupKey, position, last);
            }
        });
    }

    private void onEnding(GroupKey groupKey, Position position, int last) {
        var records = keys.of(groupKey.key());
        long committed = position.offsets.get(last);
        for (long offset = 0; offset < committed; offset++) {
            long value = records.valueAt(offset);
            if (value != KeyRecords.ABSENT && position.got.get(offset) == 0) {
                findings.add(
                        Kind.POLL_SKIP,
                        position.indexes.get(last),
                        List.of(
                                Needle.ofOffset(groupKey.key(), offset),
                                Needle.ofIndex(position.indexes.get(last))),
                        "group %s committed offset %s of key %s, but no member read offset %s",
                        groupKey.group(),
                        committed,
                        groupKey.key(),
                        offset);
            }
        }
    }
}
