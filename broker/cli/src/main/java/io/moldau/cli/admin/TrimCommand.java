package io.moldau.cli.admin;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.model.TopicModel.PartitionTrim;
import io.moldau.broker.admin.operation.TrimPlan;
import io.moldau.broker.admin.operation.UnsafeTrimException;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ConnectedCluster;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.text.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `topics trim` and `topics empty`, which advance the log start offsets with DeleteRecords.
abstract class TrimCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition; repeatable")
    private final List<Integer> onlyPartitions = new ArrayList<>();

    @Option(names = "--execute", description = "delete the records; this cannot be undone")
    private boolean execute;

    private final Set<TopicPartition> failed = new HashSet<>();

    @Command(
            name = "trim",
            description = {
                "Preview the deletion of a topic's records before an offset or a time, or delete them with --execute.",
                "Shows the groups that have not read them."
            })
    static final class Trim extends TrimCommand {
        @Option(
                names = "--before",
                required = true,
                paramLabel = "OFFSET|@TIME",
                description =
                        "first offset to keep, or a time, such as @-7d or @2026-01-31T12:00:00Z")
        private String before;

        @Override
        OffsetTarget firstToKeep() {
            if (!before.matches("\\d+|@.*")) {
                throw CliException.usage(
                        "--before takes an offset or @TIME, such as @-7d, but is '%s'."
                                .formatted(before));
            }
            return OffsetArguments.parse(before, this::printNotice);
        }
    }

    @Command(
            name = "empty",
            description = {
                "Preview the deletion of all records of a topic, or delete them with --execute.",
                "The topic keeps its settings, and its offsets continue. Shows the groups that have not read the records."
            })
    static final class Empty extends TrimCommand {
        @Override
        OffsetTarget firstToKeep() {
            return new OffsetTarget.Latest();
        }
    }

    /// The offsets from `start` up to `newStart` are deleted.
    private record Range(TopicPartition partition, long start, long newStart, long end) {
        long records() {
            return newStart - start;
        }
    }

    private record Unread(String group, TopicPartition partition, long records) {}

    abstract OffsetTarget firstToKeep();

    @Override
    protected final void run(Admin admin) throws Exception {
        var target = firstToKeep();
        if (onlyPartitions.stream().anyMatch(number -> number < 0)) {
            throw CliException.usage("--partition must not be negative.");
        }
        try (var cluster = new ConnectedCluster(admin, client())) {
            var plan = plan(admin, cluster, target);
            var offline = OfflinePartitions.ofKnown(admin, plan.offline());
            if (plan.partitions().isEmpty()) {
                offline.requireNone();
            }
            printOmission(offline, "Records there are neither counted nor deleted.");
            var ranges = plan.partitions().stream().map(this::rangeOf).toList();
            var unread = unread(admin, ranges);
            if (execute) {
                plan.execute(cluster).forEach(this::onNotConfirmed);
            }
            report(ranges, unread);
        }
    }

    @Override
    protected final int exitStatus() {
        return failed.isEmpty() ? ExitStatus.OK : ExitStatus.FAILURE;
    }

    private TrimPlan plan(Admin admin, ConnectedCluster cluster, OffsetTarget target)
            throws Exception {
        var config = Lookups.config(admin, ConfigResource.Type.TOPIC, topic);
        var policy =
                Lookups.find(
                                config,
                                TopicAuthorizationException.class,
                                UnknownTopicOrPartitionException.class)
                        .map(settings ->
                                Lookups.value(settings, TopicConfig.CLEANUP_POLICY_CONFIG, ""))
                        .orElse("");
        try {
            return TrimPlan.create(cluster, topic, onlyPartitions, target, policy);
        } catch (UnsafeTrimException unsafe) {
            var problem = unsafe.getMessage();
            throw switch (unsafe.reason()) {
                case TIME_IN_FUTURE ->
                        CliException.usage(
                                problem + " To delete all records, use: moldau topics empty");
                case OFFSET_FOR_ALL_PARTITIONS ->
                        CliException.usage(problem + " Select one with --partition, or use @TIME.");
                case OFFSET_AFTER_END ->
                        CliException.failure(
                                problem
                                        + " For a time, use @TIME; to delete all records, use: moldau topics empty");
            };
        }
    }

    private Range rangeOf(PartitionTrim trim) {
        return new Range(
                new TopicPartition(topic, trim.partition()),
                trim.startOffset(),
                trim.newStartOffset(),
                trim.endOffset());
    }

    /// A group that has no offset for one partition of the topic has read none of its records.
    private List<Unread> unread(Admin admin, List<Range> ranges) throws InterruptedException {
        var unread = new ArrayList<Unread>();
        TopicReaders.find(admin, topic, this::printNotice)
                .forEach((group, offsets) -> {
                    for (var range : ranges) {
                        long next =
                                Math.max(
                                        range.start(), offsets.getOrDefault(range.partition(), 0L));
                        if (next < range.newStart()) {
                            unread.add(
                                    new Unread(group, range.partition(), range.newStart() - next));
                        }
                    }
                });
        return unread;
    }

    private void onNotConfirmed(TopicPartition partition, ApiException failure) {
        if (failed.isEmpty() && failure.is(Errors.POLICY_VIOLATION)) {
            client().pairRefusal().ifPresent(refusal -> printNotice("moldau: " + refusal));
        }
        failed.add(partition);
        printNotice(
                "moldau: The deletion from %s was not confirmed: %s"
                        .formatted(partition, CliErrors.toCliException(failure).getMessage()));
    }

    private void report(List<Range> ranges, List<Unread> unread) {
        var table =
                Table.of(ranges)
                        .column("topic", _ -> topic)
                        .column("partition", range -> range.partition().partition())
                        .column("startOffset", Range::start)
                        .column("newStartOffset", Range::newStart)
                        .column("endOffset", Range::end)
                        .column("records", Range::records)
                        .column("deleted", this::isDeleted);
        if (asJson()) {
            table.column(
                    "unread",
                    range ->
                            Table.of(
                                            unread.stream()
                                                    .filter(each ->
                                                            each.partition()
                                                                    .equals(range.partition()))
                                                    .toList())
                                    .column("group", Unread::group)
                                    .column("records", Unread::records)
                                    .asObjects());
        }
        print(table.build(), "");
        if (ranges.stream().allMatch(range -> range.records() == 0)) {
            printNotice("There are no records to delete.");
            return;
        }
        if (!asJson()) {
            session().out().println();
            print(
                    Table.of(unread)
                            .column("group", Unread::group)
                            .column("partition", each -> each.partition().partition())
                            .column("unreadRecords", Unread::records)
                            .build(),
                    "No group was found whose offsets show that it has not read these records.");
        }
        if (!execute) {
            session().out().flush();
            printNotice(
                    "No records were deleted; add --execute to delete them. This cannot be undone.");
        }
    }

    private boolean isDeleted(Range range) {
        return execute && range.records() > 0 && !failed.contains(range.partition());
    }
}
