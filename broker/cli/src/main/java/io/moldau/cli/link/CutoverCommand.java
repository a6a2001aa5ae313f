package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ProgressLine;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.PromoteRequest;
import io.moldau.proto.link.ReverseRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that moves the writes of topics between the two clusters.
abstract class CutoverCommand extends NamedLinkCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "roll the cutover back after this time (default: ${DEFAULT-VALUE})",
            converter = DurationConverter.Seconds.class)
    private double timeoutSeconds;

    @Mixin private AcceptOption accept;

    final AcceptOption accept() {
        return accept;
    }

    final long timeoutMs() {
        if (!(timeoutSeconds > 0)) {
            throw CliException.usage("--timeout must be greater than 0.");
        }
        return (long) (timeoutSeconds * 1000);
    }

    /// A forced promotion takes the next ID, but leaves no result with it.
    private static boolean isPending(Link link, LinkResponse begun) {
        return link.getResult().getCutoverId() < begun.getCutoverId()
                && (link.hasCutover() || link.getCutoverId() < begun.getCutoverId());
    }

    /// Returns the link's latest result after the cutover has ended.
    final CutoverResult awaitEnd(LinkClient cluster, LinkResponse begun)
            throws InterruptedException {
        cluster.progress(name()).partitionProblems().forEach(this::printNotice);
        var progress = new ProgressLine(session());
        var link = cluster.describe(name(), false).getLinks(0);
        while (isPending(link, begun)) {
            if (!link.getReport().getWaitingFor().isEmpty()) {
                progress.show("Waiting for " + link.getReport().getWaitingFor());
            }
            Thread.sleep(POLL_INTERVAL);
            link = cluster.describe(name(), false).getLinks(0);
        }
        progress.clear();
        return link.getResult();
    }

    /// Waits until the controller has completed the cutover, or fails if it was rolled back.
    final CutoverResult await(LinkClient cluster, LinkResponse begun) throws InterruptedException {
        var result = awaitEnd(cluster, begun);
        if (result.getCutoverId() > begun.getCutoverId()) {
            throw CliException.failure(
                    "Another cutover has run since; see 'moldau link status %s'."
                            .formatted(name()));
        }
        if (!result.getError().isEmpty()) {
            if (result.hasComparison()) {
                printComparison(List.of(), result);
            }
            throw CliException.failure(
                    "The cutover was rolled back: %s. %s"
                            .formatted(
                                    result.getError(),
                                    result.getNoticesCount() == 0
                                            ? cluster.progress(name())
                                                    .remainingFence()
                                                    .orElse("No topic has changed.")
                                            : String.join(" ", result.getNoticesList())));
        }
        return result;
    }

    /// In JSON, this prints the whole result.
    final void printComparison(Collection<String> changed, CutoverResult result) {
        if (asJson()) {
            printJson(jsonOf(changed, result));
        } else if (result.hasComparison()) {
            ComparisonOutput.print(result.getComparison(), session());
        } else {
            printStatus("There is no comparison report; run 'moldau link verify'.");
        }
    }

    final Map<String, Object> jsonOf(Collection<String> changed, CutoverResult result) {
        var object = resultOf(changed, result.getNoticesList());
        object.put("checks", ComparisonOutput.asObjects(result.getComparison()));
        return object;
    }

    final void printCutover(String message, Collection<String> changed, CutoverResult result) {
        printComparison(changed, result);
        if (!asJson()) {
            printResult(message, changed, result.getNoticesList());
        }
    }

    /// A cutover that may be limited to some topics.
    abstract static class OfTopics extends CutoverCommand {
        @Option(
                names = "--topics",
                paramLabel = "REGEX",
                defaultValue = "",
                description = "only the topics whose whole name matches")
        private String topics;

        final String topics() {
            return topics;
        }
    }

    @Command(
            name = "promote",
            description = {
                "Deny writes to the topics in the source with ACLs, wait until it receives no more writes and all records are copied, copy the committed offsets once more, compare the clusters, and open the topics for writes. It completes for all topics or for none, even if this command is interrupted.",
                "moldau link promote old"
            })
    static final class Promote extends OfTopics {
        private static final int IDLE_SECONDS_DEFAULT = 1;

        @Option(
                names = "--fence-source",
                description = "deny writes to the topics in the source (the default)")
        private boolean fenceSource;

        @Option(
                names = "--leave-source-open",
                description =
                        "do not deny writes in the source; records that it receives later are never copied")
        private boolean leavesSourceOpen;

        @Option(
                names = "--idle",
                paramLabel = "SECONDS",
                description =
                        "time without a write after which the source counts as stopped (default: "
                                + IDLE_SECONDS_DEFAULT
                                + ")",
                converter = DurationConverter.Seconds.class)
        private @Nullable Double idle;

        @Option(
                names = "--force",
                description =
                        "open the topics at once, without the source, which stays open; records may be missing. A standby returns to its last complete copy, so that each transaction is whole or absent, and fences its primary; with --accept transactions, it keeps all records instead")
        private boolean force;

        @Override
        void run(LinkClient cluster) throws Exception {
            if (force && fenceSource) {
                throw CliException.usage(
                        "--force does not contact the source, so it excludes --fence-source.");
            }
            if (leavesSourceOpen && fenceSource) {
                throw CliException.usage("--leave-source-open excludes --fence-source.");
            }
            if (force && idle != null) {
                throw CliException.usage(
                        "--force does not wait for the source, so it excludes --idle.");
            }
            double idleSeconds = idle == null ? IDLE_SECONDS_DEFAULT : idle;
            if (!force && !(idleSeconds >= 0 && idleSeconds * 1000 < timeoutMs())) {
                throw CliException.usage("--idle must be at least 0 and less than --timeout.");
            }
            var before = promoted(cluster);
            var accepted = accept().parse();
            var promote =
                    PromoteRequest.newBuilder()
                            .setTopics(topics())
                            .setFenceSource(!force && !leavesSourceOpen)
                            .setLeaveSourceOpen(leavesSourceOpen)
                            .setForce(force)
                            .addAllAccepted(accepted.subjects())
                            .addAllAcceptedNames(accepted.names())
                            .setIdleMs((long) (idleSeconds * 1000))
                            .setTimeoutMs(timeoutMs());
            var begun = cluster.send(request().setPromote(promote));
            if (cluster.describe(name(), false).getLinks(0).hasPair()) {
                var promotion = PairPromotion.await(cluster, name(), timeoutMs(), session());
                if (asJson()) {
                    printJson(promotion.toJson());
                } else {
                    promotion.print(session());
                }
                return;
            }
            var result = force ? forcedResult(begun) : await(cluster, begun);
            // The cutover includes the topics that the source has created meanwhile.
            var topics = new TreeSet<>(promoted(cluster));
            before.forEach(topics::remove);
            printCutover(
                    "Promoted %s%s. Clients can now use this cluster."
                            .formatted(
                                    count(topics.size(), "topic"),
                                    force ? " without a comparison" : ""),
                    topics,
                    result);
        }

        private static CutoverResult forcedResult(LinkResponse response) {
            var result = CutoverResult.newBuilder().addAllNotices(response.getNoticesList());
            return (response.hasComparison()
                            ? result.setComparison(response.getComparison())
                            : result)
                    .build();
        }

        private List<String> promoted(LinkClient cluster) throws InterruptedException {
            return cluster.describe(name(), true).getTopicsList().stream()
                    .filter(topic -> topic.getState() == State.PROMOTED)
                    .map(LinkedTopic::getName)
                    .toList();
        }
    }

    @Command(
            name = "reverse",
            description =
                    "Write the new records and committed offsets of promoted topics back to the source, at the same offsets, so that clients can return to it. It waits until that has begun. The exit status is 1 if a topic fails, and 11 if the link is still trying.")
    static final class Reverse extends OfTopics {
        @Option(
                names = "--finish",
                description =
                        "reject further writes here, wait until the source has everything, and stop; clients can then return")
        private boolean finish;

        @Override
        void run(LinkClient cluster) throws Exception {
            if (!finish && accept().isPresent()) {
                throw CliException.usage("--accept needs --finish, which compares the clusters.");
            }
            var accepted = accept().parse();
            var reverse =
                    ReverseRequest.newBuilder()
                            .setTopics(topics())
                            .setFinish(finish)
                            .addAllAccepted(accepted.subjects())
                            .addAllAcceptedNames(accepted.names())
                            .setTimeoutMs(timeoutMs());
            var before = cluster.progress(name());
            var begun = cluster.send(request().setReverse(reverse));
            var topics = begun.getSelectedMap().keySet();
            var size = count(topics.size(), "topic");
            if (finish) {
                printCutover(
                        "Returned %s to the source. Clients can now use it.".formatted(size),
                        topics,
                        await(cluster, begun));
            } else {
                var failure = WriteBackStart.await(cluster, before.of(topics), timeoutMs());
                if (failure.isPresent()) {
                    begun.getNoticesList().forEach(notice -> printNotice("- " + notice));
                    throw failure.get();
                }
                printResult(
                        "Writing %s back to the source. To return to it, run: moldau link reverse %s --finish"
                                .formatted(size, name()),
                        topics,
                        begun.getNoticesList());
            }
        }
    }
}
