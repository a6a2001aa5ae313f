package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.broker.admin.model.PairSummary;
import io.moldau.broker.link.report.LinkCondition;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import io.moldau.proto.link.LinkedTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description =
                "Show the progress, the lag, the time left and the problems of a link. For a pair, also show the roles, the age of the copy and the next command.")
final class LinkStatusCommand extends NamedLinkCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int BAR_WIDTH = 30;

    /// A link whose source keeps taking writes always has some lag. It has caught up if the lag is
    /// small for this time.
    private static final long CURRENT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final long CURRENT_SECONDS_MAX = 2;
    private static final int CURRENT_PERCENT_MIN = 90;

    @Option(
            names = "--wait",
            description =
                    "first wait until the link has caught up with the records and committed offsets, or a pair's standby with everything; fail if the link is paused, a topic fails, or a pair needs a failback")
    private boolean waits;

    @Override
    void run(LinkClient cluster) throws Exception {
        var summary = cluster.progress(name());
        var progress = new ProgressLine(session());
        var poller = Poller.following(POLL_INTERVAL);
        long behindAtNanos = System.nanoTime();
        while (waits && !needsOperator(summary)) {
            boolean isCurrent = isCurrent(summary);
            behindAtNanos = isCurrent ? behindAtNanos : System.nanoTime();
            if (summary.condition() == LinkCondition.PRIMARY
                    || System.nanoTime() - behindAtNanos >= CURRENT_NANOS_MIN
                    || (isCurrent && summary.percent() == 100)) {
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
            poller.awaitNext();
            summary = cluster.progress(name());
        }
        progress.clear();
        var pair =
                summary.link().hasPair()
                        ? PairSummary.of(new PairStatus(summary), cluster.bootstrapServers())
                        : null;
        if (asJson()) {
            printAsJson(summary, pair);
        } else {
            printAsText(summary, pair);
        }
        if (waits && needsOperator(summary)) {
            throw CliException.failure(
                    summary.hasLag()
                            ? "The link cannot catch up: its state is %s."
                                    .formatted(summary.condition().displayName())
                            : "The pair has no standby that can catch up.");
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
        return switch (summary.condition()) {
            case FAILED, PAUSED, FENCED -> true;
            case PRIMARY -> new PairStatus(summary).isStandbyStopped();
            case COPYING,
                    STALLED,
                    PROMOTING,
                    PROMOTED,
                    REVERSING,
                    RETURNING,
                    RETURNED,
                    WAITING,
                    SWITCHING,
                    REJOINING ->
                    false;
        };
    }

    static String progressOf(LinkProgress summary) {
        if (summary.condition() == LinkCondition.PROMOTED) {
            return "Nothing is copied any more. 'moldau link verify' shows whether the source has records that this cluster lacks.";
        }
        if (!summary.hasLag() || summary.condition() == LinkCondition.WAITING) {
            return "Waiting for the change of roles.";
        }
        var lag = summary.lagRecords();
        if (lag == null) {
            var ageSeconds = summary.lagAgeSeconds();
            return ageSeconds == null
                    ? "The lag is unknown: not all partitions have reported it."
                    : "The lag is unknown. It was %s up to %s ago."
                            .formatted(
                                    count(summary.lastLagRecords(), "record"), seconds(ageSeconds));
        }
        var bar = bar(summary.percent());
        if (lag == 0) {
            return bar + "  no lag";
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

    static String seconds(long seconds) {
        return seconds == 0 ? "0 s" : UnitFormat.duration(seconds * 1000);
    }

    private void printAsText(LinkProgress summary, @Nullable PairSummary pair) {
        var out = session().out();
        var settings = summary.link().getSettings();
        var throttle =
                settings.getThrottleBytes() > 0
                        ? ", throttled to %s/s per node"
                                .formatted(UnitFormat.size(settings.getThrottleBytes()))
                        : "";
        var source = settings.getBootstrapServers();
        var state = session().bold(summary.condition().displayName());
        if (pair == null) {
            out.println("Link %s from %s: %s%s".formatted(name(), source, state, throttle));
        } else {
            out.println("Pair %s: %s%s".formatted(name(), state, throttle));
            PairOutput.facts(pair, source).forEach(out::println);
            if (summary.hasLag()) {
                out.println("");
            }
        }
        if (summary.hasLag()) {
            out.println(progressOf(summary));
        }
        if (summary.hasLag() && !summary.topics().isEmpty()) {
            // The lag of a promoted topic is 0 only because nothing is due.
            var table =
                    summary.condition() == LinkCondition.PROMOTED
                            ? namesOf(summary).build()
                            : tableOf(summary);
            out.print("\n" + table.asText(session()::bold));
        }
        var problems = problemsOf(summary, pair);
        var notices = summary.notices();
        if (!problems.isEmpty() || !notices.isEmpty()) {
            out.println("");
        }
        problems.forEach(problem -> out.println(session().red("Problem: ") + problem));
        notices.forEach(notice -> out.println("- " + notice));
        if (pair != null) {
            out.println("");
            out.println(pair.nextStep());
            out.println("  " + pair.nextCommand());
        }
    }

    private static List<String> problemsOf(LinkProgress summary, @Nullable PairSummary pair) {
        var problems = new ArrayList<>(pair == null ? List.<String>of() : pair.problems());
        problems.addAll(summary.problems());
        return problems;
    }

    private void printAsJson(LinkProgress summary, @Nullable PairSummary pair) {
        var status = new LinkedHashMap<String, Object>();
        status.put("link", name());
        status.put("source", summary.link().getSettings().getBootstrapServers());
        status.put("sourceClusterId", summary.link().getSourceClusterId());
        status.put("state", summary.condition().displayName());
        status.put("throttleBytes", summary.link().getSettings().getThrottleBytes());
        status.put("percent", summary.percent());
        status.put("lagRecords", summary.lagRecords());
        status.put("lagSeconds", summary.lagSeconds());
        status.put("lastLagRecords", summary.lastLagRecords());
        status.put("lagAgeSeconds", summary.lagAgeSeconds());
        status.put("secondsLeft", summary.secondsLeft());
        status.put("topics", tableOf(summary).asObjects());
        status.put("problems", problemsOf(summary, pair));
        status.put("notices", summary.notices());
        status.put("pair", pair == null ? null : PairOutput.asObject(pair));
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
