package io.moldau.chaos.report;

import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Summarizes each fault kind: its count, its targets and its recovery times.
final class FaultTable {
    private static final int TARGETS_SHOWN = 6;

    private FaultTable() {}

    /// @param targets the targets, each with its count
    /// @param recovered true if the cluster recovered from at least one fault of this kind;
    ///   otherwise the recovery times are undefined
    record Row(
            String kind,
            String targets,
            long count,
            boolean recovered,
            long p50Nanos,
            long maxNanos) {}

    static List<Row> of(RunReport report) {
        var byKind = new TreeMap<String, List<Integer>>();
        for (int i = 0; i < report.faults().size(); i++) {
            byKind.computeIfAbsent(report.faults().get(i).kind(), _ -> new ArrayList<>()).add(i);
        }
        var nanos = new HashMap<Integer, Long>();
        for (var recovery : report.checkResult().recoveries()) {
            if (recovery.nanos() != Recovery.NEVER) {
                nanos.put(recovery.fault(), recovery.nanos());
            }
        }
        return byKind.entrySet().stream()
                .map(entry -> row(report, entry.getKey(), entry.getValue(), nanos))
                .toList();
    }

    private static Row row(
            RunReport report, String kind, List<Integer> faults, Map<Integer, Long> nanos) {
        var recoveryNanos =
                faults.stream().filter(nanos::containsKey).map(nanos::get).sorted().toList();
        return new Row(
                kind,
                targets(faults.stream().map(report.faults()::get).toList()),
                faults.size(),
                !recoveryNanos.isEmpty(),
                recoveryNanos.isEmpty() ? 0 : recoveryNanos.get((recoveryNanos.size() - 1) / 2),
                recoveryNanos.isEmpty() ? 0 : recoveryNanos.getLast());
    }

    private static String targets(List<FaultSpan> faults) {
        var counts = new TreeMap<String, Long>();
        faults.forEach(fault -> counts.merge(fault.target(), 1L, Long::sum));
        var shown =
                counts.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(TARGETS_SHOWN)
                        .map(entry -> entry.getKey() + " ×" + entry.getValue())
                        .collect(Collectors.joining(", "));
        int more = counts.size() - TARGETS_SHOWN;
        return more > 0 ? shown + " and %s more".formatted(more) : shown;
    }
}
