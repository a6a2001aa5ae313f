package io.moldau.cli.admin;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.operation.ResetPlan;
import io.moldau.broker.admin.operation.SkipCommands;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ConnectedCluster;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.text.Table;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Unlike a reset, it never moves an offset back, and never past a record that it does not name.
@Command(
        name = "skip",
        description = {
            "Preview skipping a record that blocks a group, or skip it with --execute.",
            "It must be the group's next record, and the group must have no active members.",
            "A repeated command changes nothing."
        })
@NullMarked
final class SkipRecordsCommand extends AdminCommand {
    private static final Pattern OFFSETS = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group = "";

    @Option(
            names = {"-t", "--topic"},
            required = true,
            paramLabel = "TOPIC:P",
            description = "the partition of the record")
    private String topic = "";

    @Option(
            names = {"-o", "--offset"},
            required = true,
            paramLabel = "N[-LAST]",
            description = "the offset of the record, or the first and the last of several")
    private String offsets = "";

    @Option(names = "--execute", description = "commit the offset after it")
    private boolean execute;

    @Override
    protected void run(Admin admin) throws Exception {
        var range = OFFSETS.matcher(offsets);
        if (!range.matches()) {
            throw CliException.usage(
                    "--offset takes an offset, such as 42, or a range, such as 40-42.");
        }
        long first = Long.parseLong(range.group(1));
        long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
        if (last < first) {
            throw CliException.usage("The range %s ends before its start.".formatted(offsets));
        }
        if (ShareGroupReport.describe(admin, group).isPresent()) {
            throw CliException.failure(
                    "Group %s is a share group, which gives up a record at its delivery limit."
                            .formatted(group));
        }
        if (StreamsGroupReport.describe(admin, group, false).isEmpty()) {
            var _ = GroupsCommand.describe(admin, group); // A commit would create an unknown group.
        }
        var partition = OffsetLookups.selectOnePartition(admin, topic);
        var current = OffsetLookups.consumerGroup(admin, group);
        var committed = current.offsets().get(partition);
        if (committed != null && committed > last) {
            report(partition, committed, committed);
            printNotice(
                    "The group is already past offset %s; nothing was changed.".formatted(last));
            return;
        }
        try (var cluster = new ConnectedCluster(admin, client())) {
            requireNext(admin, partition, committed, first, last);
            var plan =
                    ResetPlan.create(
                            cluster, current, List.of(partition), new OffsetTarget.At(last + 1));
            if (execute) {
                plan.execute(cluster);
            }
        } catch (ApiException failure) {
            if (failure.status() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw failure;
            }
            throw CliException.failure(
                    "Nothing was skipped: you need READ on group %s and on topic %s."
                            .formatted(group, partition.topic()));
        }
        report(partition, committed, last + 1);
        printNotice(
                execute
                        ? "Skipped. Start the group's members again."
                        : "No offsets were changed; stop the group's members and add --execute to skip.");
    }

    private void report(TopicPartition partition, @Nullable Long before, long after) {
        var table = new Table("group", "topic", "partition", "currentOffset", "newOffset");
        table.row(group, partition.topic(), partition.partition(), before, after);
        print(table, "");
    }

    private void requireNext(
            Admin admin, TopicPartition partition, @Nullable Long committed, long first, long last)
            throws Exception {
        var offline = new OfflinePartitions();
        var start = OffsetLookups.startOffsets(admin, List.of(partition), offline).get(partition);
        var end = OffsetLookups.endOffsets(admin, List.of(partition), offline).get(partition);
        if (start == null || end == null) {
            throw CliException.failure(
                    "%s has no leader. Run 'moldau cluster health'.".formatted(partition));
        }
        if (last < start || last >= end) {
            throw CliException.failure(
                    "%s has no offset %s: it starts at %s and ends before %s."
                            .formatted(partition, last, start, end));
        }
        var unread =
                firstRecord(
                        partition, committed == null ? start : Math.max(committed, start), first);
        if (unread.isPresent()) {
            throw CliException.failure(
                    "Nothing was skipped: the group has not committed the records from offset %s, before %s, and would lose them. To skip them too, run: %s"
                            .formatted(
                                    unread.getAsLong(),
                                    first,
                                    SkipCommands.skip(group, partition, unread.getAsLong(), last)));
        }
    }

    /// Offsets alone do not show whether a range has only transaction markers, aborted records and
    /// the gaps of compaction.
    private OptionalLong firstRecord(TopicPartition partition, long from, long to) {
        if (from >= to) {
            return OptionalLong.empty();
        }
        var settings = client().properties(LagReader.SETTINGS);
        settings.putAll(Map.of("isolation.level", "read_committed", "enable.auto.commit", "false"));
        try (var consumer = ByteClients.consumer(settings)) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, from);
            long deadlineNanos = System.nanoTime() + READ_TIMEOUT.toNanos();
            while (consumer.position(partition) < to) {
                var records = consumer.poll(POLL_TIMEOUT).records(partition);
                if (!records.isEmpty() && records.getFirst().offset() < to) {
                    return OptionalLong.of(records.getFirst().offset());
                }
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw CliException.failure(
                            "Nothing was skipped: the offsets %s to %s could not be read within %s s. An open transaction may have records there."
                                    .formatted(
                                            consumer.position(partition),
                                            to - 1,
                                            READ_TIMEOUT.toSeconds()));
                }
            }
            return OptionalLong.empty();
        }
    }
}
