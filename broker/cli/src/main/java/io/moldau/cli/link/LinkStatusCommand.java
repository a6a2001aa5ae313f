package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.broker.link.report.LinkCondition;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import io.moldau.proto.link.LinkedTopic;
import java.time.Duration;
import java.util.LinkedHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = "Show the progress, the lag, the time left and the problems of a link.")
final class LinkStatusCommand extends NamedLinkCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int BAR_WIDTH = 30;

    /// A link whose source keeps taking writes always has some lag. It has caught up if the lag is
    /// small in this many consecutive polls.
    private static final int CURRENT_POLLS_MIN = 6;

    private static final long CURRENT_SECONDS_MAX = 2;
    private static final int CURRENT_PERCENT_MIN = 90;

    @Option(
            names = "--wait",
            description =
                    "first wait until the link has caught up with the records and committed offsets; fail if the link is paused or a topic fails")
    private boolean waits;

    @Override
    void run(LinkClient cluster) throws Exception {
        var summary = cluster.progress(name());
        var progress = new ProgressLine(session());
        int currentPolls = 0;
        while (waits && !needsOperator(summary)) {
            currentPolls = isCurrent(summary) ? currentPolls + 1 : 0;
            if (currentPolls >= CURRENT_POLLS_MIN
                    || (currentPolls > 0 && summary.percent() == 100)) {
                var response = cluster.awaitCopies(name());
                summary = LinkClient.progressIn(response);
                if (response.getWaitingFor().isEmpty()) {
                    break;
                }
                progress.show("Waiting for " + response.getWaitingFor());
            } else {
                var problems = summary.problems();
                progress.show(problems.isEmpty() ? progressOf(summary) : problems.getFirst());
            }
            Thread.sleep(POLL_INTERVAL);
            summary = cluster.progress(name());
        }
        progress.clear();
        if (asJson()) {
            printAsJson(summary);
        } else {
            printAsText(summary);
        }
        if (waits && needsOperator(summary)) {
            throw CliException.failure(
                    "The link cannot catch up: its state is %s."
                            .formatted(summary.condition().displayName()));
        }
    }

    /// The controller reports after it has created the topics, so none is still to come.
    private static boolean isCurrent(LinkProgress summary) {
        var link = summary.link();
        var percent = summary.percent();
        return (link.hasReport() || link.getPromoted())
                && link.getReport().getProblem().isEmpty()
                && summary.condition() != LinkCondition.STALLED
                && percent != null
                && percent >= CURRENT_PERCENT_MIN
                && summary.lagSeconds() <= CURRENT_SECONDS_MAX;
    }

    private static boolean needsOperator(LinkProgress summary) {
        return summary.condition() == LinkCondition.FAILED
                || summary.condition() == LinkCondition.PAUSED;
    }

    static String progressOf(LinkProgress summary) {
        if (summary.condition() == LinkCondition.PROMOTED) {
            return "Nothing is copied any more. 'moldau link verify' shows whether the source has records that this cluster lacks.";
        }
        var lag = summary.lagRecords();
        if (lag == null) {
            return "waiting for the first reports of the partitions";
        }
        var bar = bar(summary.percent());
        if (lag == 0) {
            boolean isOutdated =
                    summary.condition() == LinkCondition.STALLED
                            || summary.condition() == LinkCondition.FAILED;
            return bar + (isOutdated ? "  no lag at the last fetch" : "  no lag");
        }
        var secondsLeft = summary.secondsLeft();
        return "%s  %s and %s behind, %s"
                .formatted(
                        bar,
                        count(lag, "record"),
                        seconds(summary.lagSeconds()),
                        secondsLeft == null ? "time left unknown" : seconds(secondsLeft) + " left");
    }

    static String bar(int percent) {
        int filled = percent * BAR_WIDTH / 100;
        return "[%s%s] %s%%".formatted("#".repeat(filled), "-".repeat(BAR_WIDTH - filled), percent);
    }

    private static String seconds(long seconds) {
        return seconds == 0 ? "0 s" : UnitFormat.duration(seconds * 1000);
    }

    private void printAsText(LinkProgress summary) {
        var out = session().out();
        var settings = summary.link().getSettings();
        var throttle =
                settings.getThrottleBytes() > 0
                        ? ", throttled to %s/s per node"
                                .formatted(UnitFormat.size(settings.getThrottleBytes()))
                        : "";
        var source = settings.getBootstrapServers();
        var state = session().bold(summary.condition().displayName());
        out.println("Link %s from %s: %s%s".formatted(name(), source, state, throttle));
        out.println(progressOf(summary));
        if (!summary.topics().isEmpty()) {
            // The lag of a promoted topic is 0 only because nothing is due.
            var table =
                    summary.condition() == LinkCondition.PROMOTED
                            ? namesOf(summary).build()
                            : tableOf(summary);
            out.print("\n" + table.asText(session()::bold));
        }
        var problems = summary.problems();
        var notices = summary.notices();
        if (!problems.isEmpty() || !notices.isEmpty()) {
            out.println("");
        }
        problems.forEach(problem -> out.println(session().red("Problem: ") + problem));
        notices.forEach(notice -> out.println("- " + notice));
    }

    private void printAsJson(LinkProgress summary) {
        var status = new LinkedHashMap<String, Object>();
        status.put("link", name());
        status.put("source", summary.link().getSettings().getBootstrapServers());
        status.put("sourceClusterId", summary.link().getSourceClusterId());
        status.put("state", summary.condition().displayName());
        status.put("throttleBytes", summary.link().getSettings().getThrottleBytes());
        status.put("percent", summary.percent());
        status.put("lagRecords", summary.lagRecords());
        status.put("lagSeconds", summary.lagSeconds());
        status.put("secondsLeft", summary.secondsLeft());
        status.put("topics", tableOf(summary).asObjects());
        status.put("problems", summary.problems());
        status.put("notices", summary.notices());
        printJson(status);
    }

    private static Table.Builder<LinkedTopic> namesOf(LinkProgress all) {
        return Table.of(all.topics())
                .column("topic", LinkedTopic::getName)
                .column("state", topic -> all.of(topic).condition().displayName())
                .column("partitions", LinkedTopic::getProgressCount);
    }

    private static Table tableOf(LinkProgress all) {
        return namesOf(all)
                .column("percent", topic -> all.of(topic).percent())
                .column("lagRecords", topic -> all.of(topic).lagRecords())
                .column("lagSeconds", topic -> all.of(topic).lagSeconds())
                .column("lostRecords", LinkedTopic::getLostRecords)
                .build();
    }
}
