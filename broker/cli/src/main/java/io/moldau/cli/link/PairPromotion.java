package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.broker.link.report.CopyDefects;
import io.moldau.broker.text.NameLists;
import io.moldau.broker.text.ShellWords;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Table;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PartitionPromotion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The result of `moldau link promote --force` in a pair. The cluster stores it, so a repeated
/// command prints it again.
@NullMarked
final class PairPromotion {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int ROWS_MAX = 20;

    private record Row(String topic, int partition, PartitionPromotion result) {}

    private final Link link;
    private final String address;
    private final List<LinkedTopic> topics;
    private final List<Row> saved = new ArrayList<>();

    /// The partitions that may have parts of transactions.
    private final List<String> kept = new ArrayList<>();

    private PairPromotion(LinkResponse described, String address) {
        this.address = ShellWords.quote(address);
        link = described.getLinks(0);
        topics = described.getTopicsList();
        for (var topic : topics) {
            new TreeMap<>(topic.getPartitionPromotionsMap())
                    .forEach((partition, result) -> {
                        if (result.getTruncated()) {
                            saved.add(new Row(topic.getName(), partition, result));
                        } else if (Cuts.needsRewind(result)) {
                            kept.add(topic.getName() + "-" + partition);
                        }
                    });
        }
    }

    /// Waits until the cluster is the primary.
    static PairPromotion await(LinkClient cluster, String name, long timeoutMs, CliSession session)
            throws InterruptedException {
        cluster.onBegun("promotion");
        long startNanos = System.nanoTime();
        var progress = new ProgressLine(session);
        var link = cluster.describe(name, false).getLinks(0);
        var shownProblem = "";
        while (Pairs.is(link, PairRole.PROMOTING)) {
            var report = link.getReport();
            if (!report.getProblem().isEmpty() && !report.getProblem().equals(shownProblem)) {
                shownProblem = report.getProblem();
                progress.clear();
                session.err().println(describeProblem(shownProblem));
            }
            if (Duration.ofNanos(System.nanoTime() - startNanos).toMillis() >= timeoutMs) {
                progress.clear();
                throw new CliException(
                        ExitStatus.UNCHECKED,
                        "The promotion continues, and this cluster accepts no writes yet. It waits for %s. Repeat the command to follow it."
                                .formatted(
                                        report.getWaitingFor().isEmpty()
                                                ? "the controller"
                                                : report.getWaitingFor()));
            }
            if (!report.getWaitingFor().isEmpty()) {
                progress.show("Waiting for " + report.getWaitingFor());
            }
            Thread.sleep(POLL_INTERVAL);
            link = cluster.describe(name, false).getLinks(0);
        }
        progress.clear();
        if (!Pairs.is(link, PairRole.PRIMARY)) {
            throw CliException.failure(
                    "The other cluster was promoted too, so this one accepts no writes; see 'moldau link status %s'."
                            .formatted(name));
        }
        return new PairPromotion(cluster.describe(name, true), cluster.bootstrapServers());
    }

    private static String describeProblem(String problem) {
        return "The promotion is waiting: %s. Only if that cannot be resolved, repeat the command with --accept transactions; a transaction may then be incomplete."
                .formatted(problem.replaceFirst("\\.$", ""));
    }

    private boolean isPeerFenced() {
        return link.getPair().getPeer().getEpoch() >= link.getPair().getOwn().getEpoch();
    }

    private boolean needsFailback() {
        return link.hasPromotion()
                && !link.getPair().getContact().getPeerHasLeft()
                && !(isPeerFenced() && link.getPair().getPeer().getRole() == PairRole.STANDBY);
    }

    private boolean hasWholeTransactions() {
        var promotion = link.getPromotion();
        return !promotion.getHadCopies() || (!promotion.getKeepsRecords() && kept.isEmpty());
    }

    private long cutAgeMs() {
        return Math.max(0, link.getPromotion().getTimeMs() - link.getPromotion().getCutTimeMs());
    }

    private long savedRecords() {
        return saved.stream().mapToLong(row -> row.result().getSavedRecords()).sum();
    }

    private String nextCommand() {
        return "moldau link failback %s -b %s"
                .formatted(
                        link.getName(), ShellWords.quote(link.getSettings().getBootstrapServers()));
    }

    private List<String> notices() {
        var notices = new ArrayList<String>();
        if (!link.hasPromotion()) {
            return notices;
        }
        if (link.getPromotion().getHadCopies()) {
            describeCopy(notices);
        } else {
            notices.add(
                    "This cluster was fenced, and continues with its own records. What the other one has accepted since is missing here.");
        }
        notices.add(
                "Restart the transactional producers, because no transaction of the former primary continues here, and librdkafka's idempotent ones, which fail if their records are missing.");
        if (link.getPair().getContact().getPeerHasLeft()) {
            notices.add(
                    "The other cluster is no longer part of this pair, so it is not fenced, and the two are separate clusters. To end the pair here, run: moldau link delete %s -b %s"
                            .formatted(link.getName(), address));
            return notices;
        }
        notices.add(
                isPeerFenced()
                        ? "The former primary has stopped its writes."
                        : "The former primary has not responded. It stops its writes at the first contact; until then, keep clients away from it.");
        return notices;
    }

    private void describeCopy(List<String> notices) {
        var promotion = link.getPromotion();
        if (promotion.getCutTimeMs() == 0) {
            notices.add(
                    "There was no complete copy, so groups may lack their offsets or have old ones.");
        } else {
            notices.add(
                    String.format(
                            Locale.ROOT,
                            "The offsets of the groups%s are those of the last complete copy, which was at most %.1f s old.",
                            hasWholeTransactions() ? " and the transactions" : "",
                            cutAgeMs() / 1000.0));
        }
        if (promotion.getKeepsRecords()) {
            notices.add("As accepted, a transaction may be committed in only some partitions.");
        } else if (!kept.isEmpty()) {
            notices.add(
                    "A transaction may be committed in only some partitions, because compaction or uploads prevented the truncation of %s."
                            .formatted(NameLists.summary(kept)));
        }
        if (!saved.isEmpty()) {
            notices.add(
                    "Saved %s that followed it in %s. Print them with: moldau strays export %s -b %s"
                            .formatted(
                                    count(savedRecords(), "record"),
                                    count(saved.size(), "partition"),
                                    saved.getFirst().topic(),
                                    address));
            notices.add(
                    "Restart the consumers that were reading these partitions here: new records take the same offsets.");
        }
        notices.add(
                "What the former primary has acknowledged and this cluster has not copied is missing%s. A failback saves it."
                        .formatted(
                                promotion.getUncopiedOffsets() == 0
                                        ? ""
                                        : ": at least "
                                                + count(promotion.getUncopiedOffsets(), "offset")));
        if (!promotion.getIncompletePartitions().isEmpty()) {
            notices.add(
                    "As accepted, the records that the failback had not copied again are missing in %s."
                            .formatted(promotion.getIncompletePartitions()));
        }
        if (promotion.getFailedTopicCount() > 0) {
            notices.add(
                    "The copy of %s had failed, including %s."
                            .formatted(
                                    count(promotion.getFailedTopicCount(), "topic"),
                                    String.join(", ", promotion.getFailedTopicsList())));
        }
        notices.addAll(CopyDefects.describe(topics));
    }

    void print(CliSession session) {
        var out = session.out();
        if (!saved.isEmpty()) {
            var table = new Table("TOPIC", "PARTITION", "SAVED FROM", "RECORDS");
            for (var row : saved.stream().limit(ROWS_MAX).toList()) {
                table.row(
                        row.topic(),
                        row.partition(),
                        row.result().getFromOffset(),
                        row.result().getSavedRecords());
            }
            out.print(table.asText(session::bold));
            if (saved.size() > ROWS_MAX) {
                out.println("--format json lists all %s partitions.".formatted(saved.size()));
            }
            out.println("");
        }
        out.println(
                link.hasPromotion()
                        ? "This cluster is now the primary. Clients can use it."
                        : "This cluster is the primary already.");
        notices().forEach(notice -> out.println("- " + notice));
        if (needsFailback()) {
            out.println("To make the former primary the standby, run: " + nextCommand());
        }
    }

    Map<String, Object> toJson() {
        var object = new LinkedHashMap<String, Object>();
        object.put("link", link.getName());
        object.put("topics", topics.stream().map(LinkedTopic::getName).toList());
        object.put("notices", notices());
        object.put("wholeTransactions", hasWholeTransactions());
        if (link.getPromotion().getCutTimeMs() > 0) {
            object.put("copyAgeMs", cutAgeMs());
        }
        object.put("uncopiedOffsets", link.getPromotion().getUncopiedOffsets());
        object.put("peerFenced", isPeerFenced());
        object.put("saved", saved.stream().map(PairPromotion::toJson).toList());
        if (needsFailback()) {
            object.put("nextCommand", nextCommand());
        }
        return object;
    }

    private static Map<String, Object> toJson(Row row) {
        var object = new LinkedHashMap<String, Object>();
        object.put("topic", row.topic());
        object.put("partition", row.partition());
        object.put("fromOffset", row.result().getFromOffset());
        object.put("toOffset", row.result().getToOffset());
        object.put("records", row.result().getSavedRecords());
        return object;
    }
}
