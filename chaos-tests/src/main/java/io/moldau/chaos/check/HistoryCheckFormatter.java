package io.moldau.chaos.check;

import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Formats a [HistoryCheckResult] for a terminal.
public final class HistoryCheckFormatter {
    private HistoryCheckFormatter() {}

    /// Returns the operation counts and totals, followed by each retained anomaly with its excerpt.
    public static List<String> of(HistoryCheckResult result) {
        var lines = new ArrayList<String>();
        result.operations()
                .forEach((f, outcomes) -> lines.add("%-18s%s".formatted(f, counts(outcomes))));
        lines.add(
                "records           %s acknowledged, %s read, %s acknowledged and not read"
                        .formatted(
                                result.acknowledgedRecords(),
                                result.readRecords(),
                                result.unseen()));
        lines.add("unavailability    " + unavailability(result));
        if (!result.recoveries().isEmpty()) {
            lines.add("recovery          " + recovery(result));
        }
        lines.add(
                "anomalies         "
                        + (result.counts().isEmpty() ? "none" : counts(result.counts())));
        result.anomalies().forEach(anomaly -> addAnomaly(lines, anomaly));
        return lines;
    }

    private static void addAnomaly(List<String> lines, Anomaly anomaly) {
        lines.add("");
        lines.add(
                anomaly.index() < 0
                        ? anomaly.toString()
                        : anomaly + " (operation " + anomaly.index() + ")");
        anomaly.excerpt().forEach(line -> lines.add("  " + line));
    }

    private static String counts(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    private static String unavailability(HistoryCheckResult result) {
        if (result.unavailableIntervals().isEmpty()) {
            return "no partition was unavailable for 0.5 s or longer";
        }
        var worst = result.unavailableIntervals().getFirst();
        return "longest %s (key %s)".formatted(seconds(worst.nanos()), worst.key());
    }

    private static String recovery(HistoryCheckResult result) {
        long never = result.recoveries().stream().filter(r -> r.nanos() == Recovery.NEVER).count();
        return "p50 %s, p99 %s, max %s over %s faults%s"
                .formatted(
                        seconds(result.recoveryNanos(0.5)),
                        seconds(result.recoveryNanos(0.99)),
                        seconds(result.recoveryNanos(1)),
                        result.recoveries().size(),
                        never == 0 ? "" : "; %s without recovery".formatted(never));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.2f s", nanos / 1e9);
    }
}
