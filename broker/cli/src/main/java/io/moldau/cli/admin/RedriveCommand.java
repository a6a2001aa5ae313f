package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.broker.admin.redrive.RedriveRun;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ConnectedCluster;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "redrive",
        description = {
            "Count a share group's new dead letters, or send their records back to their partitions with --execute.",
            "Every group that reads those partitions receives the records again."
        })
final class RedriveCommand extends AdminCommand {
    private static final String TOPIC_CONFIG = DeadLetter.TOPIC_CONFIG;
    private static final long PROGRESS_OFFSETS = 10_000;

    @Parameters(paramLabel = "GROUP", description = "share group id")
    private String group;

    @Option(
            names = "--from",
            paramLabel = "TOPIC",
            description = "dead-letter topic (default: the group's " + TOPIC_CONFIG + ")")
    private String topic;

    @Option(
            names = "--all",
            description = "include the dead letters that an earlier run has sent back")
    private boolean all;

    @Option(names = "--execute", description = "send the records")
    private boolean execute;

    @Option(
            names = "--unconfirmed",
            paramLabel = "send|skip",
            description =
                    "what to do with the last records of an interrupted run if it is no longer known whether they were sent")
    private RedriveRun.Choice unconfirmed;

    @Option(
            names = "--unverified",
            paramLabel = "send|skip",
            description =
                    "what to do with dead letters that have no topic id and no copy, as from Kafka; if their topic was recreated, send sends other records")
    private RedriveRun.Choice onUnverified;

    /// The counts of one source partition.
    private static final class Counts {
        long records;
        long unavailable;
    }

    private final Map<TopicPartition, Counts> counts = new TreeMap<>(BY_NAME);

    /// The records that an interrupted run has sent.
    private long alreadySent;

    private long unverified;

    @Override
    protected void run(Admin admin) throws Exception {
        var deadLetterTopic = topic == null ? configuredTopic(admin) : topic;
        try (var cluster = new ConnectedCluster(admin, client())) {
            var run =
                    RedriveRun.start(
                            cluster,
                            new RedriveRun.Options(
                                    group,
                                    deadLetterTopic,
                                    all,
                                    execute,
                                    unconfirmed,
                                    onUnverified,
                                    null));
            printOmission(
                    OfflinePartitions.ofKnown(admin, run.offline()),
                    "Dead letters there are left for a later run.");
            try {
                complete(run, cluster);
            } catch (ApiException failure) {
                var message = CliErrors.toCliException(failure).getMessage();
                throw CliException.failure(
                        all && execute
                                ? message + " To continue, run the command without --all."
                                : message);
            }
        }
        report(deadLetterTopic);
    }

    private void complete(RedriveRun run, ConnectedCluster cluster) {
        long shown = run.remainingOffsets();
        while (!run.isComplete()) {
            var step = run.step(cluster);
            step.records().forEach((partition, count) -> countsOf(partition).records += count);
            step.unavailable()
                    .forEach((partition, count) -> countsOf(partition).unavailable += count);
            alreadySent += step.alreadySent();
            unverified += step.unverified();
            if (session().terminal()
                    && !asJson()
                    && shown - run.remainingOffsets() >= PROGRESS_OFFSETS) {
                shown = run.remainingOffsets();
                printNotice("Up to %s remain.".formatted(Words.count(shown, "dead letter")));
            }
        }
    }

    private Counts countsOf(TopicPartition partition) {
        return counts.computeIfAbsent(partition, _ -> new Counts());
    }

    private String configuredTopic(Admin admin) throws Exception {
        var config = Lookups.config(admin, ConfigResource.Type.GROUP, group).get();
        var name = Lookups.value(config, TOPIC_CONFIG, "");
        if (name.isBlank()) {
            throw CliException.failure(
                    "Group %s has no dead-letter topic (%s); name one with --from."
                            .formatted(group, TOPIC_CONFIG));
        }
        return name.strip();
    }

    private void report(String deadLetterTopic) {
        var table = new Table("topic", "partition", "records", "unavailable");
        counts.forEach((partition, each) ->
                table.row(
                        partition.topic(), partition.partition(), each.records, each.unavailable));
        print(table, "%s has no new dead letters of group %s.".formatted(deadLetterTopic, group));
        if (alreadySent > 0) {
            printNotice(
                    "Skipped %s that an interrupted run %s sent."
                            .formatted(
                                    Words.count(alreadySent, "record"),
                                    unconfirmed == RedriveRun.Choice.SKIP ? "may have" : "has"));
        }
        if (counts.values().stream().anyMatch(each -> each.unavailable > 0)) {
            printNotice(
                    "Unavailable records are skipped: the group has no offsets for their topic, or their partition no longer has them and their dead letters have no copy."
                            + (onUnverified == RedriveRun.Choice.SKIP
                                    ? " They include those of --unverified skip."
                                    : ""));
        }
        if (unverified > 0) {
            printNotice(
                    "Warning: the topic id is missing in %s from Kafka or an earlier version. If a topic was recreated since, its new records at those offsets are sent instead."
                            .formatted(Words.count(unverified, "dead letter")));
        }
        if (!execute && !counts.isEmpty()) {
            printNotice("No records were sent; add --execute to send them.");
        }
    }
}
