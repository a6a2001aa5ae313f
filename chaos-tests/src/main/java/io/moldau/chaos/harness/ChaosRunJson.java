package io.moldau.chaos.harness;

import io.moldau.broker.text.Json;
import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.report.BackupTotals;
import io.moldau.chaos.report.MemberTotals;
import io.moldau.chaos.report.RunReport;
import io.moldau.chaos.report.TieredTotals;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Outage.Service;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Formats the result of a run as one line of JSON.
final class ChaosRunJson {
    private ChaosRunJson() {}

    static String of(ChaosRun.Result result) {
        var report = result.report();
        var info = report.info();
        var checkResult = report.checkResult();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("broker", info.broker());
        fields.put("seed", info.seed());
        fields.put("nodes", info.nodes());
        fields.put("seconds", info.duration().toSeconds());
        fields.put("passed", report.passed());
        fields.put("faultCounts", countByKind(report.faults()));
        var operations = new TreeMap<String, Object>();
        checkResult
                .operations()
                .forEach((name, counts) -> operations.put(name, new TreeMap<>(counts)));
        fields.put("operations", operations);
        fields.put("acknowledged", checkResult.acknowledgedRecords());
        fields.put("read", checkResult.readRecords());
        fields.put("unseen", checkResult.unseen());
        fields.put("anomalies", new TreeMap<>(checkResult.counts()));
        fields.put(
                "worstUnavailabilityS",
                seconds(
                        checkResult.unavailableIntervals().stream()
                                .mapToLong(UnavailableInterval::nanos)
                                .max()
                                .orElse(0)));
        fields.put("writeUnavailabilityS", longestOutages(report, Service.WRITES));
        fields.put("commitUnavailabilityS", longestOutages(report, Service.COMMITS));
        fields.put("recoveryP50S", seconds(checkResult.recoveryNanos(0.5)));
        fields.put("recoveryP99S", seconds(checkResult.recoveryNanos(0.99)));
        fields.put("recoveryMaxS", seconds(checkResult.recoveryNanos(1)));
        fields.put("longestStallS", seconds(result.longestStallNanos()));
        fields.put("isrRecovery", result.recoveries());
        info.tiered().ifPresent(totals -> fields.put("tiered", fieldsOf(totals)));
        info.backups().ifPresent(totals -> fields.put("backups", fieldsOf(totals)));
        info.members().ifPresent(totals -> fields.put("memberChanges", fieldsOf(totals)));
        fields.put("clients", info.clients());
        fields.put("problems", report.problems());
        fields.put("skipped", info.skipped());
        fields.put("replay", info.replay());
        return Json.of(fields);
    }

    private static Map<String, Object> fieldsOf(TieredTotals totals) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("server", totals.server());
        fields.put("objects", totals.objects());
        fields.put("bytes", totals.bytes());
        fields.put("remoteOffsets", totals.remoteOffsets());
        fields.put("offsets", totals.offsets());
        return fields;
    }

    private static Map<String, Object> fieldsOf(MemberTotals totals) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("completed", totals.completed());
        fields.put("failedAttempts", totals.failedAttempts());
        fields.put("voters", totals.voters());
        fields.put("observers", totals.observers());
        return fields;
    }

    private static Map<String, Object> fieldsOf(BackupTotals totals) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("store", totals.store());
        fields.put("complete", totals.complete());
        fields.put("restores", totals.restores().stream().map(ChaosRunJson::fieldsOf).toList());
        return fields;
    }

    private static Map<String, Object> fieldsOf(BackupTotals.Restored restored) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("id", restored.id());
        fields.put("begunS", restored.begunSeconds());
        fields.put("nodes", restored.nodes());
        fields.put("records", restored.result().records());
        fields.put("transactions", restored.result().transactions());
        fields.put("openTransactions", restored.result().openTransactions());
        fields.put("committedOffsets", restored.result().committedOffsets());
        fields.put("anomalies", restored.result().counts());
        return fields;
    }

    private static Map<String, BigDecimal> longestOutages(RunReport report, Service service) {
        var byKind = new TreeMap<String, BigDecimal>();
        report.longestOutageNanos(service)
                .forEach((kind, nanos) -> byKind.put(kind, seconds(nanos)));
        return byKind;
    }

    private static Map<String, Long> countByKind(List<FaultSpan> faults) {
        return faults.stream()
                .collect(
                        Collectors.groupingBy(
                                FaultSpan::kind, TreeMap::new, Collectors.counting()));
    }

    private static BigDecimal seconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9).setScale(3, RoundingMode.HALF_UP);
    }
}
