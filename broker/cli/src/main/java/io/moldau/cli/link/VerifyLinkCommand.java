package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.report.Verdict;
import io.moldau.broker.text.NameLists;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Table;
import io.moldau.proto.link.Check;
import io.moldau.proto.link.CompareRequest;
import io.moldau.proto.link.CompareRequest.LocalLog;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.Subject;
import io.moldau.proto.link.VerifiedRange;
import io.moldau.proto.link.VerifyRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description =
                "Compare the topics, records, group offsets, settings, ACLs, quotas, users and schemas of both clusters. The exit status is 1 if they differ, and 11 if something could not be checked.")
final class VerifyLinkCommand extends AdminCommand {
    private static final int WAIT_SECONDS_MAX = 60;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            defaultValue = "",
            description = "name of the link")
    private String name;

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT,…",
            description =
                    "instead of a link's source, compare with this cluster, such as the Kafka that was imported")
    private String from;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description = "properties file with the TLS and SASL settings for --from")
    private Path sourceConfig;

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            defaultValue = ".*",
            description = "only the topics whose whole name matches")
    private String topics;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "time for a running link to copy the latest changes, at most 60 (default: ${DEFAULT-VALUE})",
            converter = DurationConverter.Seconds.class)
    private double waitSeconds;

    @Option(
            names = "--report",
            description = "omit the list of partitions; in JSON, print the report instead of it")
    private boolean reportOnly;

    @Mixin private AcceptOption accept;

    private final LinkRequest.Builder target = LinkRequest.newBuilder();
    private int differentPartitions;

    @Override
    protected void run(Admin admin) throws Exception {
        checkOptions();
        var accepted = accept.parse();
        target.setLink(name);
        if (from != null) {
            target.setSource(SourceOptions.connection(from, sourceConfig));
        }
        try (var cluster = new LinkClient(client())) {
            var selected =
                    from == null
                            ? SelectedPartitions.ofLink(cluster.describe(name, true), pattern())
                            : SelectedPartitions.ofCluster(admin, pattern());
            var offline = new OfflinePartitions();
            offline.check(admin, selected.all());
            var logs = selected.readLogs(admin, offline);
            if (!offline.isEmpty()) {
                printNotice("moldau: " + offline.message());
            }
            var builder = compare(cluster, selected, logs);
            var table = compareRecords(cluster, selected.all(), offline, builder);
            var comparison = Comparisons.accept(builder, accepted);
            printReport(table, comparison);
            if (from == null) {
                save(cluster, comparison);
            }
            conclude(comparison, selected.all().size());
        }
    }

    private void checkOptions() {
        if (name.isEmpty() == (from == null)) {
            throw CliException.usage("Give either the name of a link or --from.");
        }
        if (sourceConfig != null && from == null) {
            throw CliException.usage("--source-config needs --from; a link has its own settings.");
        }
        if (!(waitSeconds >= 0 && waitSeconds <= WAIT_SECONDS_MAX)) {
            throw CliException.usage(
                    "--wait must be between 0 and %s.".formatted(WAIT_SECONDS_MAX));
        }
    }

    private Pattern pattern() {
        try {
            return Pattern.compile(topics);
        } catch (PatternSyntaxException e) {
            throw CliException.usage(
                    "--topics is not a valid regular expression: %s."
                            .formatted(e.getDescription()));
        }
    }

    private LinkRequest.Builder request() {
        return target.clone();
    }

    /// If this fails, as on a node of an older version, a link's records may still be comparable.
    private Comparison.Builder compare(
            LinkClient cluster, SelectedPartitions selected, List<LocalLog> logs)
            throws InterruptedException {
        var request =
                CompareRequest.newBuilder()
                        .setTopics(topics)
                        .setWaitMs((long) (waitSeconds * 1000))
                        .addAllLogs(logs);
        try {
            return cluster
                    .sendRepeatable(request().setCompare(request))
                    .getComparison()
                    .toBuilder();
        } catch (CliException e) {
            if (from != null) {
                throw e;
            }
            return Comparisons.unchecked(
                    selected.topicCount(), System.currentTimeMillis(), e.getMessage());
        }
    }

    /// Adds the results of the checksums to the comparison, and returns them by partition.
    private Table compareRecords(
            LinkClient cluster,
            List<TopicPartition> all,
            OfflinePartitions offline,
            Comparison.Builder comparison)
            throws InterruptedException {
        var table =
                new Table(
                        "topic",
                        "partition",
                        "fromOffset",
                        "toOffset",
                        "bytes",
                        "compactedRecords",
                        "result");
        var findings = new Findings(comparison, Subject.RECORDS);
        var partitions = all.stream().filter(partition -> !offline.contains(partition)).toList();
        if (!offline.isEmpty()) {
            findings.unchecked(
                    "checksums", "no leader: " + NameLists.summary(offline.partitions()));
        }
        var progress = new ProgressLine(session());
        int done = 0;
        try {
            for (var partition : partitions) {
                var bar = LinkStatusCommand.bar(100 * done / partitions.size());
                var range = verify(cluster, partition, progress, bar);
                var result = "same";
                if (!range.getDifference().isEmpty()) {
                    result =
                            "differs at offset %s: %s"
                                    .formatted(range.getToOffset(), range.getDifference());
                    findings.differs("different", partition.topic(), partition + " " + result);
                    differentPartitions++;
                } else if (from != null && range.getCompactedRecords() > 0) {
                    result = "unchecked";
                    findings.unchecked(
                            partition.topic(),
                            "%s: only one cluster has %s; without a link, a removal by compaction looks like a write to the other cluster"
                                    .formatted(
                                            partition,
                                            count(range.getCompactedRecords(), "record")));
                }
                table.row(
                        partition.topic(),
                        partition.partition(),
                        range.getFromOffset(),
                        range.getToOffset(),
                        range.getBytes(),
                        range.getCompactedRecords(),
                        result);
                findings.compared();
                done++;
            }
        } catch (CliException e) {
            findings.unchecked(
                    "checksums",
                    "stopped after %s of %s: %s"
                            .formatted(
                                    done, count(partitions.size(), "partition"), e.getMessage()));
        }
        progress.clear();
        Comparisons.limitToComparedRecords(comparison);
        return table;
    }

    private void printReport(Table partitions, Comparison comparison) {
        if (!reportOnly) {
            print(partitions, "No partition was read.");
            printStatus("");
        }
        if (!asJson()) {
            ComparisonOutput.print(comparison, session());
        } else if (reportOnly) {
            printJson(Map.of("checks", ComparisonOutput.asObjects(comparison)));
        }
    }

    private void save(LinkClient cluster, Comparison comparison) {
        try {
            cluster.send(request().setSaveComparison(comparison));
        } catch (CliException e) {
            printNotice("The report was not saved for the console. " + e.getMessage());
        }
    }

    private void conclude(Comparison comparison, int partitions) {
        var failures = Comparisons.failures(comparison);
        if (!failures.isEmpty()) {
            var names =
                    failures.stream().flatMap(check -> Acceptance.namesOf(check).stream()).toList();
            printStatus("Names for --accept: " + String.join(",", names));
        }
        var different = namesWith(Verdict.DIFFERENT, failures);
        var unchecked = namesWith(Verdict.UNCHECKED, failures);
        var gaps =
                unchecked.isEmpty() ? "" : " These could not be checked: %s.".formatted(unchecked);
        var size = count(partitions, "partition");
        if (!different.isEmpty()) {
            var records =
                    differentPartitions == 0
                            ? ""
                            : " The records differ in %s of %s."
                                    .formatted(differentPartitions, size);
            throw CliException.failure(
                    "The clusters differ in: %s.%s%s".formatted(different, records, gaps));
        }
        if (!unchecked.isEmpty()) {
            throw new CliException(ExitStatus.UNCHECKED, "The comparison is incomplete." + gaps);
        }
        if (Verdict.of(comparison.getChecks(Subject.RECORDS_VALUE)) == Verdict.EQUAL) {
            boolean hasLater = comparison.getChecks(Subject.END_OFFSETS_VALUE).getNotesCount() > 0;
            var exception = hasLater ? ", except those written since the clients moved" : "";
            printStatus("The clusters have the same records in %s%s.".formatted(size, exception));
        }
        var equal = namesWith(Verdict.EQUAL, comparison.getChecksList());
        printStatus("Equal: %s.".formatted(equal.isEmpty() ? "nothing" : equal));
    }

    private static String namesWith(Verdict verdict, List<Check> checks) {
        var selected = checks.stream().filter(check -> Verdict.of(check) == verdict).toList();
        return String.join(", ", Comparisons.namesOf(selected));
    }

    private VerifiedRange verify(
            LinkClient cluster, TopicPartition partition, ProgressLine progress, String bar)
            throws InterruptedException {
        var request =
                VerifyRequest.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setToOffset(Long.MAX_VALUE);
        var total = VerifiedRange.newBuilder().setFromOffset(-1);
        while (!total.getComplete() && total.getDifference().isEmpty()) {
            progress.show("%s  %s at offset %s".formatted(bar, partition, total.getToOffset()));
            request.setFromOffset(total.getToOffset());
            var range = cluster.sendToLeader(partition, request().setVerify(request)).getVerified();
            if (total.getFromOffset() < 0) {
                total.setFromOffset(range.getFromOffset());
            }
            total.setToOffset(range.getToOffset())
                    .setBytes(total.getBytes() + range.getBytes())
                    .setCompactedRecords(total.getCompactedRecords() + range.getCompactedRecords())
                    .setDifference(range.getDifference())
                    .setComplete(range.getComplete());
        }
        return total.build();
    }
}
