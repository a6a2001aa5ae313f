package io.moldau.cli.link;

import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.text.ShellWords;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.FailbackRequest;
import io.moldau.proto.link.FailbackRequest.Action;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PairRole;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau link failback`.
@Command(
        name = "failback",
        description = {
            "Make the former primary the standby after a forced promotion. It saves the records that only this cluster has, removes them, replaces all other state with the primary's, and copies the difference. The cluster completes it even if this command is interrupted. On a standby, it prints the report of the last failback.",
            "moldau link failback dr --dry-run -b former-primary:9092"
        })
@NullMarked
final class FailbackCommand extends NamedLinkCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Option(names = "--dry-run", description = "only show what would be saved, replaced and copied")
    private boolean dryRun;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description =
                    "stop waiting when a problem has lasted this long; the cluster keeps trying (default: ${DEFAULT-VALUE})",
            converter = DurationConverter.Seconds.class)
    private double timeoutSeconds;

    @Override
    void run(LinkClient cluster) throws Exception {
        var before = describe(cluster);
        if (Pairs.is(before, PairRole.STANDBY) && !Pairs.isFailingBack(before)) {
            printLast(cluster, send(cluster, Action.DESCRIBE));
        } else if (dryRun) {
            var failback = send(cluster, Action.DRY_RUN).getFailback();
            print(
                    cluster,
                    "planned",
                    failback,
                    Pairs.isFailingBack(describe(cluster))
                            ? "A failback is in progress; repeat the command without --dry-run to follow it."
                            : "Nothing was changed. Repeat the command without --dry-run to fail back.");
        } else {
            await(cluster, send(cluster, Action.BEGIN).getFailback().getEpoch());
            print(
                    cluster,
                    "complete",
                    send(cluster, Action.DESCRIBE).getFailback(),
                    "This cluster is the standby and has caught up. To make it the primary, run: moldau link switchover %s -b %s"
                            .formatted(name(), ShellWords.quote(cluster.bootstrapServers())));
        }
    }

    private Link describe(LinkClient cluster) throws InterruptedException {
        return cluster.describe(name(), false).getLinks(0);
    }

    private LinkResponse send(LinkClient cluster, Action action) throws InterruptedException {
        return cluster.sendRepeatable(
                request().setFailback(FailbackRequest.newBuilder().setAction(action)));
    }

    private void printLast(LinkClient cluster, LinkResponse response) {
        var message = "This cluster is already the standby.";
        if (response.hasFailback()) {
            var time = Instant.ofEpochMilli(response.getFailback().getRequestedMs());
            message +=
                    " This is the report of its failback at %s."
                            .formatted(time.truncatedTo(ChronoUnit.SECONDS));
        } else if (!asJson()) {
            session().out().println(message);
            return;
        }
        print(cluster, "standby", response.getFailback(), message);
    }

    private void print(LinkClient cluster, String state, Failback failback, String message) {
        var output = new FailbackOutput(failback, cluster.bootstrapServers());
        if (asJson()) {
            printJson(output.asObject(name(), state));
        } else {
            output.print(session());
            session().out().println(message);
        }
    }

    private void await(LinkClient cluster, long epoch) throws InterruptedException {
        cluster.onBegun("failback");
        var line = new ProgressLine(session());
        long healthyAtNanos = System.nanoTime();
        var poller = Poller.following(POLL_INTERVAL);
        try {
            for (var progress = cluster.progress(name());
                    !isComplete(progress.link(), epoch);
                    progress = cluster.progress(name())) {
                var link = progress.link();
                boolean isCopying = Pairs.is(link, PairRole.STANDBY);
                var problem =
                        isCopying
                                ? progress.problems().stream().findFirst().orElse("")
                                : link.getReport().getProblem();
                if (problem.isEmpty()) {
                    healthyAtNanos = System.nanoTime();
                }
                if ((isCopying && needsOperator(progress))
                        || Duration.ofNanos(System.nanoTime() - healthyAtNanos).toMillis()
                                > timeoutSeconds * 1000) {
                    throw incomplete(problem.isEmpty() ? "the link is paused" : problem);
                }
                line.show(problem.isEmpty() ? progressOf(progress, isCopying) : problem);
                poller.awaitNext();
            }
        } finally {
            line.clear();
        }
    }

    private boolean isComplete(Link link, long epoch) {
        var failback = link.getPair().getFailback();
        if (failback.getEpoch() == epoch && failback.getPhase() == Failback.Phase.COMPLETE) {
            return true;
        }
        if (link.getPair().getOwn().getEpoch() != epoch) {
            throw CliException.failure(
                    "The roles have changed before the failback was complete; see 'moldau link status %s'."
                            .formatted(name()));
        }
        return false;
    }

    private static boolean needsOperator(LinkProgress progress) {
        return progress.link().getPaused() || progress.failedTopics() > 0;
    }

    private CliException incomplete(String problem) {
        return CliException.failure(
                "The failback is not complete: %s. No record is removed before it is saved. The cluster continues when the problem is resolved; repeat this command to follow it."
                        .formatted(problem.replaceAll("^the failback cannot continue: |\\.$", "")));
    }

    private static String progressOf(LinkProgress progress, boolean isCopying) {
        if (isCopying) {
            return "Copying the difference: " + LinkStatusCommand.progressOf(progress);
        }
        var waitingFor = progress.link().getReport().getWaitingFor();
        return waitingFor.isEmpty() ? "Comparing the logs" : "Waiting for " + waitingFor;
    }
}
