package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import java.util.List;

/// Detects acknowledged records that no consumer received, and records that a consumer skipped.
/// These checks need the complete history.
final class MissingRecordChecker {
    private final Findings findings;
    private final KeyTable keys;
    private long unseen;

    MissingRecordChecker(Findings findings, KeyTable keys) {
        this.findings = findings;
        this.keys = keys;
    }

    void check() {
        for (var records : keys.all()) {
            records.forEachValue((value, flags) -> onValue(records, value, flags));
            records.forEachGap(
                    (process, index, from, to) -> onGap(records, process, index, from, to));
        }
    }

    /// Checks for a record that no successful operation read. If it was acknowledged, it is lost if
    /// a consumer read a higher offset, and unseen otherwise. If an unsuccessful operation polled
    /// it, it is lost on the same condition.
    private void onValue(KeyRecords records, long value, int flags) {
        if ((flags & KeyRecords.READ) != 0) {
            return;
        }
        boolean acknowledged = (flags & KeyRecords.ACKNOWLEDGED) != 0;
        boolean wasVisible =
                (flags & (KeyRecords.INVOKED | KeyRecords.POLLED | KeyRecords.FAILED))
                        == (KeyRecords.INVOKED | KeyRecords.POLLED);
        long offset = records.offsetOf(value);
        boolean readPast = offset != KeyRecords.ABSENT && offset < records.highestRead();
        if (acknowledged) {
            unseen++;
        } else if (!wasVisible || !readPast) {
            return;
        }
        var kind = readPast ? Kind.LOST_WRITE : Kind.UNSEEN;
        if (!findings.wouldRetain(kind)) {
            findings.count(kind);
            return;
        }
        findings.add(
                kind,
                -1,
                List.of(
                        LineFilter.ofValue(records.key(), value),
                        LineFilter.ofOffset(records.key(), offset)),
                "value %s of key %s was %s%s but never read%s; the highest offset read is %s",
                value,
                records.key(),
                acknowledged ? "acknowledged" : "polled",
                offset == KeyRecords.ABSENT ? "" : " at offset " + offset,
                (flags & KeyRecords.POLLED) == 0 ? "" : " by a successful operation",
                records.highestRead());
    }

    private void onGap(KeyRecords records, int process, long index, long from, long to) {
        long skipped = from + 1;
        while (skipped < to && records.valueAt(skipped) == KeyRecords.ABSENT) {
            skipped++;
        }
        if (skipped == to) {
            return; // The gap holds only transaction markers or aborted records.
        }
        findings.add(
                Kind.POLL_SKIP,
                index,
                List.of(
                        LineFilter.ofOffset(process, records.key(), from),
                        LineFilter.ofOffset(process, records.key(), to),
                        LineFilter.ofOffset(records.key(), skipped)),
                "process %s read offset %s of key %s after offset %s and skipped value %s at offset"
                        + " %s",
                process,
                to,
                records.key(),
                from,
                records.valueAt(skipped),
                skipped);
    }

    /// Returns the number of acknowledged records that no consumer received.
    long unseen() {
        return unseen;
    }
}
