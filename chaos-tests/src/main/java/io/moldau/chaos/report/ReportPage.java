package io.moldau.chaos.report;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Outage.Service;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Renders a run as one self-contained HTML page, with inline styles and charts.
public final class ReportPage {
    private static final int INTERVALS_SHOWN = 12;

    /// The number of anomalies whose excerpts are expanded initially.
    private static final int ANOMALIES_EXPANDED = 3;

    private static final DateTimeFormatter START_TIME_FORMAT =
            DateTimeFormatter.ofPattern("d MMMM uuuu, HH:mm 'UTC'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    private final RunReport report;
    private final TimeAxis axis;
    private final PartitionTimeline partitions;
    private final StringBuilder out = new StringBuilder();

    private ReportPage(RunReport report) {
        this.report = report;
        axis = new TimeAxis(Math.max(1, lengthNanos(report)));
        partitions = new PartitionTimeline(axis, report.cluster());
    }

    /// Writes the page, replacing an existing file.
    public static void write(RunReport report, Path file) {
        try {
            Files.writeString(file, of(report));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String of(RunReport report) {
        return new ReportPage(report).page();
    }

    private static long lengthNanos(RunReport report) {
        long load = report.load().isEmpty() ? 0 : report.load().getLast().second() * 1_000_000_000L;
        long cluster = report.cluster().isEmpty() ? 0 : report.cluster().getLast().nanos();
        return Math.max(report.info().duration().toNanos(), Math.max(load, cluster));
    }

    private String page() {
        out.append("<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n");
        out.append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        out.append("<title>").append(Html.escaped(headline())).append(" · chaos run</title>\n");
        out.append("<style>\n").append(style()).append("</style>\n</head>\n<body>\n");
        out.append("<main class=\"").append(report.passed() ? "passed" : "failed").append("\">\n");
        head();
        tiles();
        list("Other problems", "problems", report.problems());
        timeline();
        anomalies();
        out.append("<div class=\"columns\">\n<div>\n");
        faults();
        out.append("</div>\n<div>\n");
        operations();
        unavailableIntervals();
        out.append("</div>\n</div>\n");
        list("Skipped", "", report.info().skipped());
        replay();
        out.append("</main>\n</body>\n</html>\n");
        return out.toString();
    }

    private String headline() {
        if (!report.checkResult().anomalies().isEmpty()) {
            long total = report.anomalyCount();
            return total == 1 ? "A guarantee was violated" : "Guarantees were violated";
        }
        return report.problems().isEmpty()
                ? "No acknowledged record is missing"
                : "The run did not complete as planned";
    }

    private void head() {
        var info = report.info();
        out.append("<span class=\"verdict\">")
                .append(report.passed() ? "passed" : "failed")
                .append("</span>\n<h1>")
                .append(Html.escaped(headline()))
                .append("</h1>\n<p class=\"soft\">");
        out.append(
                Html.escaped(
                        "%s on %s nodes, %s, seed %s, workloads %s. %s."
                                .formatted(
                                        info.broker(),
                                        info.nodes(),
                                        Html.duration(info.duration().toNanos()),
                                        info.seed(),
                                        String.join(", ", info.workloads()),
                                        START_TIME_FORMAT.format(info.startTime()))));
        if (!info.clients().isEmpty()) {
            out.append(Html.escaped(" Clients: %s.".formatted(String.join(", ", info.clients()))));
        }
        out.append("</p>\n");
    }

    private void tiles() {
        var checkResult = report.checkResult();
        long anomalies = report.anomalyCount();
        out.append("<div class=\"tiles\">\n");
        tile("", Html.count(checkResult.acknowledgedRecords()), "records acknowledged");
        tile(anomalies == 0 ? "good" : "bad", Html.count(anomalies), "anomalies");
        tile(
                checkResult.unseen() == 0 ? "good" : "bad",
                Html.count(checkResult.unseen()),
                "acknowledged and never read");
        tile("", Html.count(report.faults().size()), "faults of " + kinds() + " kinds");
        tile(
                "",
                checkResult.unavailableIntervals().isEmpty()
                        ? "under 0.5 s"
                        : Html.duration(checkResult.unavailableIntervals().getFirst().nanos()),
                "longest unavailability of a partition");
        tile(
                "",
                Html.duration(checkResult.recoveryNanos(0.5)),
                "recovery p50; p99 %s, longest %s"
                        .formatted(
                                Html.duration(checkResult.recoveryNanos(0.99)),
                                Html.duration(checkResult.recoveryNanos(1))));
        tile("", Html.count(report.maxLag()), "maximum consumer group lag");
        report.info()
                .tiered()
                .ifPresent(totals ->
                        tile(
                                "",
                                Html.count(totals.remoteOffsets()),
                                "of %s offsets read from %s, which had %s objects"
                                        .formatted(
                                                Html.count(totals.offsets()),
                                                totals.server(),
                                                Html.count(totals.objects()))));
        report.info()
                .backups()
                .ifPresent(totals ->
                        tile(
                                "",
                                Html.count(totals.restores().size()),
                                "of %s backups restored from %s"
                                        .formatted(totals.complete(), totals.store())));
        report.info()
                .members()
                .ifPresent(totals ->
                        tile(
                                "",
                                Html.count(totals.completedCount()),
                                "member changes completed; %s attempts refused or timed out"
                                        .formatted(totals.failedAttempts())));
        out.append("</div>\n");
    }

    private void tile(String style, String value, String label) {
        out.append("<div class=\"tile ").append(style).append("\"><b>");
        out.append(value).append("</b><span>");
        out.append(Html.escaped(label)).append("</span></div>\n");
    }

    private long kinds() {
        return report.faults().stream().map(FaultSpan::kind).distinct().count();
    }

    private void list(String title, String style, List<String> lines) {
        if (lines.isEmpty()) {
            return;
        }
        out.append("<h2>").append(title).append("</h2>\n<div class=\"card ").append(style);
        out.append("\"><ul>\n");
        lines.forEach(line -> out.append("<li>").append(Html.escaped(line)).append("</li>\n"));
        out.append("</ul></div>\n");
    }

    private void timeline() {
        var svg = new Svg();
        var faultTimeline = new FaultTimeline(axis, report.faults());
        double faultsTop = LoadCharts.height() + 12;
        double partitionsTop = faultsTop + faultTimeline.height();
        double bottom = partitionsTop + partitions.height();
        axis.draw(svg, 8, bottom);
        faultTimeline.draw(svg, faultsTop, 8);
        new LoadCharts(axis, report.load()).draw(svg, 0);
        partitions.draw(svg, partitionsTop, report.checkResult().unavailableIntervals());

        out.append("<h2>Timeline</h2>\n<p class=\"soft\">Hover over a bar for details.");
        out.append("</p>\n<div class=\"card\">\n");
        out.append(svg.element(TimeAxis.WIDTH, bottom + 24, "Load, faults and leaders over time"));
        out.append("<div class=\"legend\">");
        legend("acked", "acknowledged, latency p50");
        legend("polled", "read");
        legend("p99", "latency p99");
        legend("lag", "lag");
        legend("fault", "fault");
        for (int node = 1; node <= Math.min(5, report.info().nodes()); node++) {
            legend("n" + node, "led by node " + node);
        }
        legend("none", "no leader, or unavailable");
        out.append("<span>pale: under-replicated</span></div>\n</div>\n");
    }

    private void legend(String style, String label) {
        out.append("<span><i class=\"i-").append(style).append("\"></i>");
        out.append(label).append("</span>");
    }

    private void anomalies() {
        out.append("<h2>Anomalies</h2>\n<div class=\"card\">\n");
        if (report.checkResult().anomalies().isEmpty()) {
            out.append("<p>None. Every acknowledged record was read once, at its offset, in its");
            out.append(" producer's order.</p>\n");
        } else {
            out.append("<p>").append(counts()).append("</p>\n");
            for (int i = 0; i < report.checkResult().anomalies().size(); i++) {
                anomaly(report.checkResult().anomalies().get(i), i < ANOMALIES_EXPANDED);
            }
        }
        out.append("</div>\n");
    }

    private String counts() {
        return report.checkResult().counts().entrySet().stream()
                .map(count -> Html.count(count.getValue()) + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    private void anomaly(Anomaly anomaly, boolean expanded) {
        out.append(expanded ? "<details open>" : "<details>")
                .append("<summary><b>")
                .append(anomaly.kind().label())
                .append("</b> ");
        out.append(Html.escaped(anomaly.detail()));
        if (anomaly.index() >= 0) {
            out.append(" <span class=\"soft\">operation ").append(anomaly.index());
            out.append("</span>");
        }
        out.append("</summary>");
        if (!anomaly.excerpt().isEmpty()) {
            out.append("<pre>");
            out.append(Html.escaped(String.join("\n", anomaly.excerpt())));
            out.append("</pre>");
        }
        out.append("</details>\n");
    }

    private void faults() {
        out.append(
                "<h2>Faults</h2>\n"
                        + "<p class=\"soft\">Recovery is the time from the start of a fault until"
                        + " every");
        out.append(" partition had acknowledged a record that was sent after it.");
        out.append(
                " The last two columns are the longest times in which a partition or a group of");
        out.append(" the probe was unavailable.</p>\n");
        out.append("<div class=\"card\"><table>\n<tr><th>kind</th><th>targets</th>");
        out.append("<th class=\"number\">count</th><th class=\"number\">recovery p50</th>");
        out.append("<th class=\"number\">longest</th><th class=\"number\">no writes</th>");
        out.append("<th class=\"number\">no commits</th></tr>\n");
        var writes = report.longestOutageNanos(Service.WRITES);
        var commits = report.longestOutageNanos(Service.COMMITS);
        FaultTable.of(report)
                .forEach(row -> {
                    out.append("<tr><td>")
                            .append(Html.escaped(row.kind()))
                            .append("</td><td class=\"soft\">");
                    out.append(Html.escaped(row.targets())).append("</td>");
                    number(Html.count(row.count()));
                    number(row.recovered() ? Html.duration(row.p50Nanos()) : "–");
                    number(row.recovered() ? Html.duration(row.maxNanos()) : "–");
                    number(Html.duration(writes.get(row.kind())));
                    number(Html.duration(commits.get(row.kind())));
                    out.append("</tr>\n");
                });
        out.append("</table></div>\n");
        long never =
                report.checkResult().recoveries().stream()
                        .filter(recovery -> recovery.nanos() == Recovery.NEVER)
                        .count();
        if (never > 0) {
            out.append("<p class=\"soft\">").append(Html.count(never));
            out.append(" faults had no recovery before the clients stopped.</p>\n");
        }
    }

    private void number(String text) {
        out.append("<td class=\"number\">").append(text).append("</td>");
    }

    private void operations() {
        out.append("<h2>Operations</h2>\n<div class=\"card\"><table>\n<tr><th>operation</th>");
        out.append("<th class=\"number\">ok</th><th class=\"number\">failed</th>");
        out.append("<th class=\"number\">unknown</th></tr>\n");
        report.checkResult()
                .operations()
                .forEach((f, outcomes) -> {
                    out.append("<tr><td>").append(Html.escaped(f)).append("</td>");
                    number(Html.count(outcomes.getOrDefault("ok", 0L)));
                    number(Html.count(outcomes.getOrDefault("fail", 0L)));
                    number(Html.count(outcomes.getOrDefault("info", 0L)));
                    out.append("</tr>\n");
                });
        out.append("</table></div>\n");
    }

    private void unavailableIntervals() {
        if (report.checkResult().unavailableIntervals().isEmpty()) {
            return;
        }
        out.append(
                "<h2>Longest unavailability</h2>\n"
                        + "<div class=\"card\"><table>\n"
                        + "<tr><th>partition</th>");
        out.append(
                "<th class=\"number\">from</th><th class=\"number\">unavailable for</th></tr>\n");
        report.checkResult().unavailableIntervals().stream()
                .limit(INTERVALS_SHOWN)
                .forEach(interval -> {
                    out.append("<tr><td>").append(Html.escaped(nameOf(interval))).append("</td>");
                    number(Html.elapsedTime(interval.fromNanos()));
                    number(Html.duration(interval.nanos()));
                    out.append("</tr>\n");
                });
        out.append("</table></div>\n");
    }

    private String nameOf(UnavailableInterval interval) {
        var names = partitions.names();
        return interval.key() >= 0 && interval.key() < names.size()
                ? names.get((int) interval.key())
                : "key " + interval.key();
    }

    private void replay() {
        out.append("<h2>Replay</h2>\n<pre class=\"replay\">");
        out.append(Html.escaped(report.info().replay())).append("</pre>\n");
    }

    private static String style() {
        try (InputStream in = ReportPage.class.getResourceAsStream("report.css")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
