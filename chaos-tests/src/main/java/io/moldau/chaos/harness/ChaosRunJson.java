package io.moldau.chaos.harness;

import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.timeline.FaultSpan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Formats the result of a run as one line of JSON.
final class ChaosRunJson {
    private ChaosRunJson() {}

    static String of(ChaosRun.Result result) {
        var report = result.report();
        var info = report.info();
        var checkResult = report.checkResult();
        var fields = new LinkedHashMap<String, String>();
        fields.put("broker", text(info.broker()));
        fields.put("seed", Long.toString(info.seed()));
        fields.put("nodes", Integer.toString(info.nodes()));
        fields.put("seconds", Long.toString(info.duration().toSeconds()));
        fields.put("passed", Boolean.toString(report.passed()));
        fields.put("faults", counts(byKind(report.faults())));
        fields.put(
                "operations",
                checkResult.operations().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(entry -> text(entry.getKey()) + ":" + counts(entry.getValue()))
                        .collect(Collectors.joining(",", "{", "}")));
        fields.put("acknowledged", Long.toString(checkResult.acknowledgedRecords()));
        fields.put("read", Long.toString(checkResult.readRecords()));
        fields.put("unseen", Long.toString(checkResult.unseen()));
        fields.put("anomalies", counts(checkResult.counts()));
        fields.put(
                "worstUnavailabilityS",
                seconds(
                        checkResult.unavailableIntervals().stream()
                                .mapToLong(UnavailableInterval::nanos)
                                .max()
                                .orElse(0)));
        fields.put("recoveryP50S", seconds(checkResult.recoveryNanos(0.5)));
        fields.put("recoveryP99S", seconds(checkResult.recoveryNanos(0.99)));
        fields.put("recoveryMaxS", seconds(checkResult.recoveryNanos(1)));
        fields.put("longestStallS", seconds(result.longestStallNanos()));
        fields.put("wholeAgain", text(result.recoveries()));
        fields.put("problems", list(report.problems()));
        fields.put("skipped", list(info.skipped()));
        fields.put("replay", text(info.replay()));
        return fields.entrySet().stream()
                .map(entry -> text(entry.getKey()) + ":" + entry.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static Map<String, Long> byKind(List<FaultSpan> faults) {
        return faults.stream()
                .collect(Collectors.groupingBy(FaultSpan::kind, Collectors.counting()));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / 1e9);
    }

    private static String counts(Map<String, Long> counts) {
        return new TreeMap<>(counts)
                .entrySet().stream()
                        .map(entry -> text(entry.getKey()) + ":" + entry.getValue())
                        .collect(Collectors.joining(",", "{", "}"));
    }

    private static String list(List<String> messages) {
        return messages.stream()
                .map((Function<String, String>) ChaosRunJson::text)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(String text) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c < ' ') {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
