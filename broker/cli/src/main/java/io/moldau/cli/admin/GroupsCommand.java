package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.LagModel.PartitionLag;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.operation.ResetPlan;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.ConnectedCluster;
import io.moldau.cli.common.GroupOffsets;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.endpoint.ListenerPages;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "groups",
        description =
                "List, describe, explain and delete groups of all types, and reset their offsets.",
        subcommands = {
            GroupsCommand.ListGroups.class,
            GroupsCommand.DescribeGroups.class,
            ExplainGroupCommand.class,
            GroupHistoryCommand.class,
            GroupTopologyCommand.class,
            GroupsCommand.ResetOffsets.class,
            SkipRecordsCommand.class,
            RedriveCommand.class,
            GroupsCommand.DeleteGroups.class
        })
public final class GroupsCommand extends CommandGroup {
    static final String LAG_UNKNOWN = "The lag there is unknown.";

    static Exception mapFailure(String group, Exception failure) {
        return switch (CliErrors.unwrap(failure)) {
            case GroupIdNotFoundException _ ->
                    CliException.failure("There is no group %s.".formatted(group));
            case GroupNotEmptyException _ ->
                    CliException.failure(
                            "Group %s has active members; stop them first.".formatted(group));
            default -> failure;
        };
    }

    static ConsumerGroupDescription describe(Admin admin, String name) throws Exception {
        return describe(new GroupDescriptions(admin, List.of(name)), name);
    }

    private static ConsumerGroupDescription describe(GroupDescriptions groups, String name)
            throws Exception {
        try {
            return groups.consumer(name);
        } catch (ExecutionException failure) {
            throw mapFailure(name, failure);
        }
    }

    @Command(
            name = "list",
            description =
                    "List all groups with their type and state, and whether they are stuck or behind.")
    static final class ListGroups extends DiagnosticsCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var groups =
                    admin.listGroups().all().get().stream()
                            .sorted(Comparator.comparing(GroupListing::groupId))
                            .toList();
            var progress =
                    groups.isEmpty()
                            ? Map.<String, String>of()
                            : diagnostics(admin).groupProgress();
            var table =
                    Table.of(groups)
                            .column("group", GroupListing::groupId)
                            .column(
                                    "type",
                                    group -> group.type().map(Object::toString).orElse(null))
                            .column("protocol", GroupListing::protocol)
                            .column(
                                    "state",
                                    group -> group.groupState().map(Object::toString).orElse(null));
            if (!progress.isEmpty()) {
                table.column("progress", group -> progress.get(group.groupId()));
            }
            print(table.build(), "There are no groups.");
        }
    }

    @Command(
            name = "describe",
            description = "Show the members, committed offsets and lag of groups.")
    static final class DescribeGroups extends DiagnosticsCommand {
        @Parameters(paramLabel = "GROUP", arity = "1..*", description = "group ids")
        private List<String> names;

        private final List<Object> json = new ArrayList<>();

        /// The lookups that a part of the groups shares.
        private record Batch(
                GroupDescriptions groups, GroupOffsets offsets, LagReader.Consumers consumers) {}

        @Override
        protected void run(Admin admin) throws Exception {
            ListenerPages.keepingConnections(() -> describeAll(admin));
            if (asJson()) {
                printJson(json);
            }
        }

        private void describeAll(Admin admin) throws Exception {
            try (var consumers = new LagReader.Consumers(client().properties(LagReader.SETTINGS))) {
                for (var part : Lookups.batches(names, GroupOffsets.GROUPS_MAX)) {
                    var batch =
                            new Batch(
                                    new GroupDescriptions(admin, part),
                                    new GroupOffsets(admin, part),
                                    consumers);
                    for (var name : part) {
                        try {
                            describeGroup(admin, batch, name);
                        } catch (ExecutionException failure) {
                            omitIfDenied("Group " + name, failure);
                        }
                    }
                }
            }
        }

        private void describeGroup(Admin admin, Batch batch, String name) throws Exception {
            var share = batch.groups().share(name);
            if (share.isPresent()) {
                describeShareGroup(ShareGroupReport.of(admin, diagnostics(admin), share.get()));
            } else {
                describeConsumers(admin, batch, name);
            }
        }

        private void describeShareGroup(ShareGroupReport share) {
            printOmission(share.offline(), LAG_UNKNOWN);
            if (asJson()) {
                json.add(share.asObject());
            } else {
                share.print(session());
            }
        }

        private void describeConsumers(Admin admin, Batch batch, String name) throws Exception {
            var described = batch.groups().streams(name);
            var streams =
                    described.isPresent()
                            ? Optional.of(StreamsGroupReport.of(admin, described.get()))
                            : Optional.<StreamsGroupReport>empty();
            var group =
                    streams.isPresent()
                            ? streams.get().asConsumerGroup()
                            : describe(batch.groups(), name);
            var offsets = offsets(admin, batch, group);
            // The offsets of assigned partitions do not expire.
            var expiry =
                    offsets.asObjects().stream().allMatch(row -> row.get("member") != null)
                            ? Optional.<OffsetExpiryNotice>empty()
                            : OffsetExpiryNotice.of(diagnostics(admin), group);
            if (asJson()) {
                var object = asObject(group, offsets, expiry);
                streams.ifPresent(report -> report.addTo(object));
                json.add(object);
            } else {
                printText(admin, group, offsets, expiry);
                streams.ifPresent(report -> report.print(session()));
            }
        }

        private Table offsets(Admin admin, Batch batch, ConsumerGroupDescription group)
                throws Exception {
            var committed = batch.offsets().committed(group.groupId());
            var owners = new HashMap<TopicPartition, MemberDescription>();
            for (var member : group.members()) {
                member.assignment().topicPartitions().forEach(owned -> owners.put(owned, member));
            }
            var partitions = new TreeSet<>(BY_NAME);
            partitions.addAll(committed.keySet());
            if (!committed.keySet().containsAll(owners.keySet())) {
                // As in Kafka, the assignment of a classic group also has topics that ACLs hide.
                var visible =
                        admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
                owners.keySet().stream()
                        .filter(each -> visible.contains(each.topic()))
                        .forEach(partitions::add);
            }

            var offline = new OfflinePartitions();
            var starts = batch.offsets().starts(partitions, offline);
            var ends = batch.offsets().ends(partitions, offline);
            printOmission(offline, LAG_UNKNOWN);
            var table =
                    new Table(
                            "topic",
                            "partition",
                            "currentOffset",
                            "logEndOffset",
                            "lag",
                            "member",
                            "host",
                            "client",
                            "lagSeconds");
            var lags = new LagReader(group.groupId(), committed, starts, ends);
            lags.findUnreadRecords(batch.consumers())
                    .ifPresent(reason ->
                            printNotice(
                                    "moldau: The age of the oldest unread record of group %s is unknown for some partitions. %s"
                                            .formatted(group.groupId(), reason)));
            var uncommitted =
                    committed.isEmpty() || committed.keySet().containsAll(partitions)
                            ? Map.<TopicPartition, PartitionLag>of()
                            : LagReport.find(diagnostics(admin), group.groupId())
                                    .map(LagReport::uncommitted)
                                    .orElse(Map.of());
            for (var partition : partitions) {
                var offset = committed.get(partition);
                var measured = offset == null ? uncommitted.get(partition) : null;
                var end = ends.get(partition);
                var owner = owners.get(partition);

                table.row(
                        partition.topic(),
                        partition.partition(),
                        offset == null ? null : offset.offset(),
                        end,
                        measured == null ? lags.records(partition) : measured.lagRecords(),
                        owner == null ? null : owner.consumerId(),
                        owner == null ? null : owner.host(),
                        owner == null ? null : owner.clientId(),
                        measured == null || measured.lagSeconds() == null
                                ? lags.seconds(partition)
                                : (Long) measured.lagSeconds().longValue());
            }
            return table;
        }

        private static Map<String, Object> asObject(
                ConsumerGroupDescription group,
                Table offsets,
                Optional<OffsetExpiryNotice> expiry) {
            var object = new LinkedHashMap<String, Object>();
            object.put("group", group.groupId());
            object.put("state", group.groupState().toString());
            object.put("type", group.type().toString());
            object.put("assignor", group.partitionAssignor());
            object.put("coordinator", group.coordinator().id());
            object.put("members", group.members().size());
            object.put("classicMembers", classicMemberCount(group));
            object.put("partitions", offsets.asObjects());
            object.put(
                    "offsetsExpireInMs", expiry.map(OffsetExpiryNotice::expiresInMs).orElse(null));
            return object;
        }

        /// Counts the members that use the classic protocol in a consumer group (KIP-848).
        private static long classicMemberCount(ConsumerGroupDescription group) {
            return group.members().stream()
                    .filter(member -> !member.upgraded().orElse(true))
                    .count();
        }

        private void printText(
                Admin admin,
                ConsumerGroupDescription group,
                Table offsets,
                Optional<OffsetExpiryNotice> expiry)
                throws Exception {
            long classic = classicMemberCount(group);
            var members =
                    Words.count(group.members().size(), "member")
                            + (classic == 0 ? "" : ", %s of them classic".formatted(classic));
            var summary = "  %s, %s, %s".formatted(group.type(), group.groupState(), members);
            session().out().println(session().bold(group.groupId()) + session().dim(summary));
            if (!group.members().isEmpty()
                    && offsets.asObjects().stream()
                            .anyMatch(row -> !Objects.equals(row.get("lag"), 0L))) {
                LagReport.find(diagnostics(admin), group.groupId())
                        .ifPresent(report -> report.printProblem(session()));
            }
            expiry.ifPresent(notice -> session().out().println(notice.message()));
            print(offsets, "Group %s has committed no offsets.".formatted(group.groupId()));
            session().out().println();
        }
    }

    @Command(
            name = "reset-offsets",
            description = {
                "Preview a reset of a group's offsets, or apply it with --execute.",
                "The group must have no active members."
            })
    static final class ResetOffsets extends DiagnosticsCommand {
        @Parameters(paramLabel = "GROUP", description = "group id")
        private String group;

        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC[:P,P…]",
                description = "only this topic, or these partitions of it; repeatable")
        private final List<String> topics = new ArrayList<>();

        @Option(
                names = {"-o", "--to"},
                required = true,
                paramLabel = "WHERE",
                description = {
                    "earliest, latest, an offset,",
                    "+N or -N relative to the committed offset,",
                    "@TIME, such as @-1h, @2026-01-31T12:00:00Z or @1767225600,",
                    "history@TIME for the group's offsets at that time; see groups history"
                })
        private String resetTarget;

        @Option(names = "--execute", description = "commit the new offsets")
        private boolean execute;

        @Override
        protected void run(Admin admin) throws Exception {
            try (var cluster = new ConnectedCluster(admin, client())) {
                var plan = plan(admin, cluster);
                // A reset of only some partitions must be the user's choice.
                printOmission(
                        OfflinePartitions.ofKnown(admin, plan.offline()),
                        "No offsets were changed; to reset only the other partitions, select them with --topic TOPIC:P,P.");
                if (execute && plan.offline().isEmpty()) {
                    plan.execute(cluster);
                }
                report(plan);
            }
        }

        private void report(ResetPlan plan) {
            var table = new Table("group", "topic", "partition", "currentOffset", "newOffset");
            for (var change : plan.changes()) {
                table.row(
                        group, change.topic(), change.partition(), change.before(), change.after());
            }
            if (asJson() || !table.isEmpty()) {
                print(table, "");
            }
            if (!execute && plan.offline().isEmpty()) {
                printNotice("No offsets were changed; add --execute to apply the reset.");
            }
        }

        private ResetPlan plan(Admin admin, ConnectedCluster cluster) throws Exception {
            var current =
                    ShareGroupReport.describe(admin, group).isPresent()
                            ? ShareGroupReport.withStartOffsets(admin, group)
                            : OffsetLookups.consumerGroup(admin, group);
            var selected = OffsetLookups.selectExistingPartitions(admin, topics);
            var historyMs = GroupOffsetHistory.timestampOf(resetTarget, this::printNotice);
            if (historyMs.isPresent()) {
                return ResetPlan.fromHistory(
                        cluster,
                        current,
                        selected,
                        diagnostics(admin).offsetHistory(group),
                        historyMs.getAsLong());
            }
            var target = OffsetArguments.parse(resetTarget, this::printNotice);
            if (selected.isEmpty() && current.offsets().isEmpty()) {
                throw CliException.failure(
                        "Group %s has no committed offsets; specify a topic with --topic."
                                .formatted(group));
            }
            var plan = ResetPlan.create(cluster, current, selected, target);
            explainSubstitutions(target, plan.changes());
            return plan;
        }

        private void explainSubstitutions(OffsetTarget target, List<OffsetChange> changes) {
            if (target instanceof OffsetTarget.At(var offset)
                    && changes.stream().anyMatch(change -> change.after() != offset)) {
                printNotice(
                        "Where a partition has no offset %s, its nearest offset is used. For a time, use @TIME."
                                .formatted(offset));
            }
        }
    }

    @Command(name = "delete", description = "Delete empty groups and their offsets.")
    static final class DeleteGroups extends AdminCommand {
        @Parameters(paramLabel = "GROUP", arity = "1..*", description = "group ids")
        private List<String> names;

        @Override
        protected void run(Admin admin) throws Exception {
            awaitDeletions(
                    names,
                    admin.deleteConsumerGroups(names).deletedGroups(),
                    GroupsCommand::mapFailure);
        }
    }
}
