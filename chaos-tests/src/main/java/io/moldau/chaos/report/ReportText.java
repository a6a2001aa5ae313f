package io.moldau.chaos.report;

import io.moldau.chaos.check.HistoryCheckFormatter;
import io.moldau.chaos.timeline.Outage.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats a run for a terminal: the totals, the anomalies and the replay command.
public final class ReportText {
    private ReportText() {}

    public static String of(RunReport report) {
        return String.join("\n", lines(report)) + "\n";
    }

    static List<String> lines(RunReport report) {
        var info = report.info();
        var lines = new ArrayList<String>();
        lines.add(
                "%s, %s nodes, %s, seed %s"
                        .formatted(
                                info.broker(),
                                info.nodes(),
                                Html.duration(info.duration().toNanos()),
                                info.seed()));
        info.clients().forEach(client -> lines.add("client            " + client));
        lines.add("faults            %s".formatted(report.faults().size()));
        var writes = report.longestOutageNanos(Service.WRITES);
        var commits = report.longestOutageNanos(Service.COMMITS);
        if (!report.faults().isEmpty()) {
            lines.add("  kind           count   no writes  no commits  targets");
        }
        FaultTable.of(report)
                .forEach(row ->
                        lines.add(
                                String.format(
                                        Locale.ROOT,
                                        "  %-16s%4d  %8.1f s  %8.1f s  %s",
                                        row.kind(),
                                        row.count(),
                                        writes.get(row.kind()) / 1e9,
                                        commits.get(row.kind()) / 1e9,
                                        row.targets())));
        lines.addAll(HistoryCheckFormatter.of(report.checkResult()));
        lines.add("max lag           " + report.maxLag());
        info.tiered().ifPresent(totals -> lines.add("tiered            " + totals));
        info.backups()
                .ifPresent(totals -> {
                    lines.add("backups           " + totals);
                    totals.restores().forEach(restored -> lines.add("  " + restored));
                });
        info.members().ifPresent(totals -> lines.add("member changes    " + totals));
        info.skipped().forEach(reason -> lines.add("skipped           " + reason));
        report.problems().forEach(problem -> lines.add("chaos: FAILED  " + problem));
        if (!report.checkResult().anomalies().isEmpty()) {
            lines.add("chaos: FAILED  " + report.checkResult().counts());
        }
        lines.add("replay: " + info.replay());
        return lines;
    }
}
