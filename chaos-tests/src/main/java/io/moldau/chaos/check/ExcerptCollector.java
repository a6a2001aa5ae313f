package io.moldau.chaos.check;

import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the history lines of each finding in a second pass, because the first pass retains no
/// lines. Each line is reduced to the relevant records.
final class ExcerptCollector {
    private static final int LINES_MAX = 12;
    private static final int LINE_CHARS_MAX = 400;

    private final List<Finding> findings;
    private final List<List<String>> lines = new ArrayList<>();
    private final long[] lastIndexes;

    /// The findings that select records of a key, and the findings that select the line with an
    /// index.
    private final Map<Long, List<Integer>> byKey = new HashMap<>();

    private final Map<Long, List<Integer>> byIndex = new HashMap<>();

    ExcerptCollector(List<Finding> findings) {
        this.findings = findings;
        lastIndexes = new long[findings.size()];
        for (int i = 0; i < findings.size(); i++) {
            lines.add(new ArrayList<>());
            lastIndexes[i] = findings.get(i).index();
            for (var filter : findings.get(i).filters()) {
                register(filter, i);
            }
        }
    }

    private void register(LineFilter filter, int finding) {
        var findingIndexes =
                filter.index() == Finding.ANY
                        ? byKey.computeIfAbsent(filter.key(), _ -> new ArrayList<>())
                        : byIndex.computeIfAbsent(filter.index(), _ -> new ArrayList<>());
        if (!findingIndexes.contains(finding)) {
            findingIndexes.add(finding);
        }
    }

    boolean isEmpty() {
        return findings.isEmpty();
    }

    void accept(Operation op) {
        for (int finding : byIndex.getOrDefault(op.index(), List.of())) {
            add(finding, op, op);
        }
        for (int finding : findingsForKeysOf(op)) {
            var microOps = matching(op, findings.get(finding).filters());
            if (!microOps.isEmpty()) {
                add(finding, op, op.withValue(new OperationValue.MicroOps(microOps)));
            }
        }
    }

    private void add(int finding, Operation op, Operation shown) {
        var excerpt = lines.get(finding);
        var text = shown.toString();
        if (text.length() > LINE_CHARS_MAX) {
            text = text.substring(0, LINE_CHARS_MAX) + " …";
        } else if (recordCount(shown) < recordCount(op)) {
            text += " ; excerpt of " + recordCount(op) + " records";
        }
        if (excerpt.size() < LINES_MAX && !excerpt.contains(text)) {
            excerpt.add(text);
        }
        if (findings.get(finding).index() < 0) {
            lastIndexes[finding] = op.index();
        }
    }

    private Set<Integer> findingsForKeysOf(Operation op) {
        var findingIndexes = new HashSet<Integer>();
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, _) -> findingIndexes.addAll(byKey.getOrDefault(key, List.of()));
                case Sent(var key, _, _) ->
                        findingIndexes.addAll(byKey.getOrDefault(key, List.of()));
                case Polled(var batches) -> {
                    for (var batch : batches) {
                        findingIndexes.addAll(byKey.getOrDefault(batch.key(), List.of()));
                    }
                }
                case Poll() -> {
                    // A poll without a result has no records.
                }
            }
        }
        return findingIndexes;
    }

    private static List<MicroOp> matching(Operation op, List<LineFilter> filters) {
        var matched = new ArrayList<MicroOp>();
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, var value) -> {
                    if (matches(filters, op, key, value, Long.MAX_VALUE)) {
                        matched.add(microOp);
                    }
                }
                case Sent(var key, var value, var offset) -> {
                    if (matches(filters, op, key, value, offset)) {
                        matched.add(microOp);
                    }
                }
                case Polled(var batches) -> {
                    var filtered =
                            batches.stream()
                                    .map(batch -> filterBatch(filters, op, batch))
                                    .filter(batch -> !batch.records().isEmpty())
                                    .toList();
                    if (!filtered.isEmpty()) {
                        matched.add(new Polled(filtered));
                    }
                }
                case Poll() -> {
                    // A poll without a result has no records.
                }
            }
        }
        return matched;
    }

    private static Batch filterBatch(List<LineFilter> filters, Operation op, Batch batch) {
        var records = new ArrayList<PolledRecord>();
        for (var record : batch.records()) {
            if (matches(filters, op, batch.key(), record.value(), record.offset())) {
                records.add(record);
            }
        }
        return new Batch(batch.key(), records);
    }

    private static boolean matches(
            List<LineFilter> filters, Operation op, long key, long value, long offset) {
        for (var filter : filters) {
            if (filter.matches(op.process(), key, value, offset)) {
                return true;
            }
        }
        return false;
    }

    private static int recordCount(Operation op) {
        int records = 0;
        for (var microOp : op.microOps()) {
            records +=
                    switch (microOp) {
                        case Send _, Sent _ -> 1;
                        case Poll() -> 0;
                        case Polled(var batches) ->
                                batches.stream().mapToInt(batch -> batch.records().size()).sum();
                    };
        }
        return records;
    }

    /// Returns the findings with their excerpts. A finding without an index, such as a missing
    /// record, gets the index of the last operation that matched it.
    List<Anomaly> anomalies() {
        var anomalies = new ArrayList<Anomaly>();
        for (int i = 0; i < findings.size(); i++) {
            var finding = findings.get(i);
            anomalies.add(
                    new Anomaly(finding.kind(), lastIndexes[i], finding.detail(), lines.get(i)));
        }
        return anomalies;
    }
}
