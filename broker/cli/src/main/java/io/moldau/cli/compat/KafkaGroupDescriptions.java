package io.moldau.cli.compat;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.GroupOffsets;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.text.PaddedColumns;
import io.moldau.cli.text.TextOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// `kafka-consumer-groups --describe`: the offsets, the members or the state of groups.
final class KafkaGroupDescriptions {
    private static final String MISSING = "-";
    private static final int WIDTH = 15;

    private final CliSession session;
    private final TextOutput out;
    private final KafkaToolArgs args;
    private final Admin admin;
    private final boolean verbose;

    private record OffsetRow(
            TopicPartition partition,
            Optional<OffsetAndMetadata> committed,
            Optional<Long> end,
            Optional<MemberDescription> owner) {
        Optional<Long> lag() {
            return committed.flatMap(offset -> end.map(last -> last - offset.offset()));
        }
    }

    KafkaGroupDescriptions(CliSession session, KafkaToolArgs args, Admin admin) {
        this.session = session;
        this.out = session.out();
        this.args = args;
        this.admin = admin;
        verbose = args.has("--verbose");
    }

    void print(List<String> names) throws Exception {
        var groups = new TreeMap<>(admin.describeConsumerGroups(names).all().get()).values();
        for (var part : Lookups.batches(groups, GroupOffsets.GROUPS_MAX)) {
            var offsets =
                    new GroupOffsets(
                            admin, part.stream().map(ConsumerGroupDescription::groupId).toList());
            for (var group : part) {
                warnOfState(group);
                if (args.has("--members")) {
                    printMembers(group);
                } else if (args.has("--state")) {
                    printState(group);
                } else {
                    printOffsets(group, offsetRows(group, offsets));
                }
            }
        }
    }

    private void warnOfState(ConsumerGroupDescription group) {
        var warning =
                switch (group.groupState()) {
                    case EMPTY -> "Consumer group '%s' has no active members.";
                    case PREPARING_REBALANCE, COMPLETING_REBALANCE, ASSIGNING, RECONCILING ->
                            "Warning: Consumer group '%s' is rebalancing.";
                    default -> "";
                };
        if (!warning.isEmpty()) {
            out.flush();
            session.err().println();
            session.err().println(warning.formatted(group.groupId()));
        }
    }

    private void printOffsets(ConsumerGroupDescription group, List<OffsetRow> rows) {
        if (rows.isEmpty()) {
            return;
        }
        var table =
                new PaddedColumns<>(rows)
                        .fitted("GROUP", WIDTH, _ -> group.groupId())
                        .fitted("TOPIC", WIDTH, row -> row.partition().topic())
                        .fixed("PARTITION", 10, row -> row.partition().partition());
        if (verbose) {
            table.fixed(
                    "LEADER-EPOCH",
                    WIDTH,
                    row -> text(row.committed().flatMap(OffsetAndMetadata::leaderEpoch)));
        }
        out.println();
        table.fixed(
                        "CURRENT-OFFSET",
                        WIDTH,
                        row -> text(row.committed().map(OffsetAndMetadata::offset)))
                .fixed("LOG-END-OFFSET", WIDTH, row -> text(row.end()))
                .fixed("LAG", WIDTH, row -> text(row.lag()))
                .fitted("CONSUMER-ID", WIDTH, ofOwner(MemberDescription::consumerId))
                .fitted("HOST", WIDTH, ofOwner(MemberDescription::host))
                .fixed("CLIENT-ID", 0, ofOwner(MemberDescription::clientId))
                .printTo(out);
    }

    private static Function<OffsetRow, String> ofOwner(Function<MemberDescription, String> field) {
        return row -> text(row.owner().map(field));
    }

    /// The partitions of the members, largest assignment first, and then the unassigned ones.
    private List<OffsetRow> offsetRows(ConsumerGroupDescription group, GroupOffsets offsets)
            throws Exception {
        var committed = offsets.committed(group.groupId());
        var owners = new LinkedHashMap<TopicPartition, Optional<MemberDescription>>();
        group.members().stream()
                .sorted(Comparator.comparingInt(member -> -partitionCount(member)))
                .forEach(member ->
                        sorted(member.assignment().topicPartitions())
                                .forEach(partition -> owners.put(partition, Optional.of(member))));
        sorted(committed.keySet())
                .forEach(partition -> owners.putIfAbsent(partition, Optional.empty()));
        var offline = new OfflinePartitions();
        var ends = offsets.ends(owners.keySet(), offline);
        if (!offline.isEmpty()) {
            session.err().println("moldau: " + offline.message());
        }
        var rows = new ArrayList<OffsetRow>();
        owners.forEach((partition, owner) ->
                rows.add(
                        new OffsetRow(
                                partition,
                                Optional.ofNullable(committed.get(partition)),
                                Optional.ofNullable(ends.get(partition)),
                                owner)));
        return rows;
    }

    private static List<TopicPartition> sorted(Collection<TopicPartition> partitions) {
        return partitions.stream().sorted(OffsetLookups.BY_NAME).toList();
    }

    private static int partitionCount(MemberDescription member) {
        return member.assignment().topicPartitions().size();
    }

    private void printMembers(ConsumerGroupDescription group) {
        var members = List.copyOf(group.members());
        var table =
                new PaddedColumns<>(members)
                        .fitted("GROUP", WIDTH, _ -> group.groupId())
                        .fitted("CONSUMER-ID", WIDTH, MemberDescription::consumerId);
        if (members.stream().anyMatch(member -> member.groupInstanceId().isPresent())) {
            table.fitted("GROUP-INSTANCE-ID", 17, member -> member.groupInstanceId().orElse(""));
        }
        table.fitted("HOST", WIDTH, MemberDescription::host)
                .fitted("CLIENT-ID", WIDTH, MemberDescription::clientId)
                .fixed("#PARTITIONS", WIDTH, KafkaGroupDescriptions::partitionCount);
        if (verbose) {
            table.fixed("CURRENT-EPOCH", WIDTH, member -> text(member.memberEpoch()))
                    .fitted("CURRENT-ASSIGNMENT", 20, member -> assignment(member.assignment()))
                    .fixed("TARGET-EPOCH", WIDTH, _ -> text(group.targetAssignmentEpoch()))
                    .fitted(
                            "TARGET-ASSIGNMENT",
                            20,
                            member ->
                                    text(
                                            member.targetAssignment()
                                                    .map(KafkaGroupDescriptions::assignment)));
            if (members.stream().map(member -> member.upgraded().orElse(false)).distinct().count()
                    > 1) {
                table.fixed("UPGRADED", 0, member -> text(member.upgraded()));
            }
        } else {
            table.fixed("", 0, _ -> ""); // Kafka ends these lines with a separator.
        }
        out.println();
        table.printTo(out);
    }

    /// Such as `lines:0;orders:0,1`.
    private static String assignment(MemberAssignment assignment) {
        var byTopic = new TreeMap<String, StringJoiner>();
        for (var partition : sorted(assignment.topicPartitions())) {
            byTopic.computeIfAbsent(partition.topic(), _ -> new StringJoiner(","))
                    .add(Integer.toString(partition.partition()));
        }
        return byTopic.isEmpty()
                ? MISSING
                : byTopic.entrySet().stream()
                        .map(topic -> topic.getKey() + ":" + topic.getValue())
                        .collect(Collectors.joining(";"));
    }

    private void printState(ConsumerGroupDescription group) {
        var node = group.coordinator();
        var assignor = group.partitionAssignor();
        var table =
                new PaddedColumns<>(List.of(group))
                        .fitted("GROUP", WIDTH, ConsumerGroupDescription::groupId)
                        .fitted(
                                "COORDINATOR (ID)",
                                25,
                                _ -> "%s:%s  (%s)".formatted(node.host(), node.port(), node.id()))
                        .fixed(
                                "ASSIGNMENT-STRATEGY",
                                20,
                                _ -> assignor.isEmpty() ? MISSING : assignor)
                        .fixed("STATE", 20, ConsumerGroupDescription::groupState);
        if (verbose) {
            table.fixed("GROUP-EPOCH", WIDTH, _ -> text(group.groupEpoch()))
                    .fixed("TARGET-ASSIGNMENT-EPOCH", 25, _ -> text(group.targetAssignmentEpoch()));
        }
        out.println();
        table.fixed("#MEMBERS", 0, _ -> group.members().size()).printTo(out);
    }

    private static String text(Optional<?> value) {
        return value.map(Object::toString).orElse(MISSING);
    }
}
