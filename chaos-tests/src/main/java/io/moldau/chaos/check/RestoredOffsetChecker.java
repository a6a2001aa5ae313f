package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.history.Operation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the committed offsets of a restored cluster against its records.
///
/// A group with members must have the commits that were acknowledged before the backup began. Any
/// other group must have exactly the offsets of the transactions whose records are visible. The
/// record before a committed offset must be visible.
final class RestoredOffsetChecker {
    private static final long NO_OFFSET = -1;

    private record GroupKey(String group, long key) {}

    private record Expected(long offset, long index) {}

    private final Findings findings;
    private final KeyTable keys;
    private final Map<GroupKey, Long> restored = new LinkedHashMap<>();
    private final Map<GroupKey, Expected> expected = new LinkedHashMap<>();
    private final Set<String> groupsWithMembers = new HashSet<>();

    /// @param keys has the restored records
    RestoredOffsetChecker(
            Findings findings, KeyTable keys, Map<String, Map<Long, Long>> committedOffsets) {
        this.findings = findings;
        this.keys = keys;
        committedOffsets.forEach((group, offsets) ->
                offsets.forEach((key, offset) -> restored.put(new GroupKey(group, key), offset)));
    }

    void onMemberOperation(Operation op, boolean isBeforeBackup) {
        groupsWithMembers.add(op.annotations().group());
        if (isBeforeBackup) {
            expect(op);
        }
    }

    void onVisibleTransaction(Operation op) {
        expect(op);
    }

    private void expect(Operation op) {
        for (var commit : op.annotations().commits()) {
            expected.merge(
                    new GroupKey(op.annotations().group(), commit.key()),
                    new Expected(commit.offset(), op.index()),
                    (one, other) -> one.offset() >= other.offset() ? one : other);
        }
    }

    /// Returns the number of restored offsets. Must be called once, after the last operation.
    long finish() {
        var all = new LinkedHashSet<>(expected.keySet());
        all.addAll(restored.keySet());
        all.forEach(this::check);
        return restored.size();
    }

    private void check(GroupKey id) {
        long offset = restored.getOrDefault(id, NO_OFFSET);
        var commit = expected.getOrDefault(id, new Expected(NO_OFFSET, -1));
        if (!groupsWithMembers.contains(id.group()) && offset != commit.offset()) {
            findings.add(
                    Kind.MISMATCHED_COMMIT,
                    commit.index(),
                    List.of(),
                    "group %s has offset %s of key %s, but its visible transactions committed offset %s",
                    id.group(),
                    offset,
                    id.key(),
                    commit.offset());
        } else if (offset < commit.offset()) {
            findings.add(
                    Kind.COMMIT_WENT_BACK,
                    commit.index(),
                    List.of(),
                    "group %s has offset %s of key %s, but committed offset %s before the backup began",
                    id.group(),
                    offset,
                    id.key(),
                    commit.offset());
        } else if (offset > 0 && keys.of(id.key()).valueAt(offset - 1) == KeyRecords.ABSENT) {
            findings.add(
                    Kind.MISMATCHED_COMMIT,
                    -1,
                    List.of(),
                    "group %s has offset %s of key %s, but the record before it is missing",
                    id.group(),
                    offset,
                    id.key());
        }
    }
}
