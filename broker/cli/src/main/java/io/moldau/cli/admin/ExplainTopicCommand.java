package io.moldau.cli.admin;

import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.QuorumWatch;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Explain when each segment of a topic will be uploaded, deleted or compacted and why, and which"
                    + " open transactions block read_committed consumers."
        })
final class ExplainTopicCommand extends DiagnosticsCommand implements QuorumWatch.ShowsLeaders {
    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition; repeatable")
    private final List<Integer> onlyPartitions = new ArrayList<>();

    @Option(
            names = "--replicas",
            description = "show the segments of all replicas, not only the leader's")
    private boolean replicas;

    @Override
    protected void run(Admin admin) throws Exception {
        var selected = selectPartitions(admin);
        var partitions =
                selected.stream().map(info -> new TopicPartition(topic, info.partition())).toList();
        var offline = new OfflinePartitions();
        offline.check(admin, partitions);
        offline.findRemovedNodes(admin);
        printOmission(offline, "Segments and transactions there are not shown.");
        var segments = diagnostics(admin).segments(topic, replicas, nodes(selected));
        var errors = new LinkedHashSet<>(segments.errors());
        if (replicas) {
            selected.stream()
                    .flatMap(info -> info.replicas().stream())
                    .filter(Node::isEmpty)
                    .forEach(node -> errors.add("Node %s is offline.".formatted(node.id())));
        }
        errors.forEach(this::printOmission);
        show(
                offline.isEmpty() && errors.isEmpty(),
                segments.items().stream()
                        .filter(segment ->
                                onlyPartitions.isEmpty()
                                        || onlyPartitions.contains(segment.partition()))
                        .filter(segment -> replicas || segment.leader())
                        .sorted(
                                Comparator.comparingInt(TopicSegment::partition)
                                        .thenComparingInt(TopicSegment::node)
                                        .thenComparing(segment -> !isRemote(segment))
                                        .thenComparingLong(TopicSegment::baseOffset))
                        .toList());
        if (!asJson()) {
            if (segments.items().stream().anyMatch(segment -> segment.tier() != null)) {
                var tiers =
                        TierTable.read(diagnostics(admin), topic, this::printNotice)
                                .only(onlyPartitions);
                session().out().print("\n" + tiers.asText(session()));
            }
            var lost = new OfflinePartitions();
            BlockingTransactions.describe(admin, offline.without(partitions), lost)
                    .forEach(line -> session().out().println(line));
            printOmission(lost, "Transactions there are not shown.");
        }
    }

    private static boolean isRemote(TopicSegment segment) {
        return "remote".equals(segment.tier());
    }

    private List<TopicPartitionInfo> selectPartitions(Admin admin) throws Exception {
        var all = Lookups.existingTopic(admin, topic).partitions();
        for (int number : onlyPartitions) {
            if (number < 0 || number >= all.size()) {
                throw CliException.failure(
                        "Topic %s has no partition %s.".formatted(topic, number));
            }
        }
        return all.stream()
                .filter(info ->
                        onlyPartitions.isEmpty() || onlyPartitions.contains(info.partition()))
                .toList();
    }

    private Set<Node> nodes(List<TopicPartitionInfo> partitions) {
        var nodes = new LinkedHashSet<Node>();
        for (var partition : partitions) {
            if (replicas) {
                partition.replicas().stream().filter(n -> !n.isEmpty()).forEach(nodes::add);
            } else if (partition.leader() != null && !partition.leader().isEmpty()) {
                nodes.add(partition.leader());
            }
        }
        return nodes;
    }

    private void show(boolean isComplete, List<TopicSegment> rows) {
        if (asJson()) {
            var all =
                    Table.of(rows)
                            .column("partition", TopicSegment::partition)
                            .column("node", TopicSegment::node)
                            .column("role", row -> row.leader() ? "leader" : "follower")
                            .column("baseOffset", TopicSegment::baseOffset)
                            .column("endOffset", TopicSegment::endOffset)
                            .column("sizeBytes", TopicSegment::sizeBytes)
                            .column("firstTimestampMs", TopicSegment::firstTimestampMs)
                            .column("lastTimestampMs", TopicSegment::lastTimestampMs)
                            .column("ageMs", TopicSegment::ageMs)
                            .column("active", TopicSegment::active)
                            .column("next", TopicSegment::next)
                            .column("dueMs", TopicSegment::dueMs)
                            .column("reason", TopicSegment::reason)
                            .column("tier", TopicSegment::tier)
                            .build();
            print(all, "");
            return;
        }
        var table =
                new Table(
                        "partition", "node", "segment", "offsets", "size", "age", "next", "reason");
        rows.forEach(row ->
                table.row(
                        row.partition(),
                        row.node(),
                        row.active() ? "active" : isRemote(row) ? "remote" : "closed",
                        row.baseOffset() + "-" + row.endOffset(),
                        UnitFormat.size(row.sizeBytes()),
                        row.ageMs() == null ? null : UnitFormat.duration(Math.max(0, row.ageMs())),
                        row.next(),
                        row.reason()));
        if (rows.isEmpty()) {
            if (isComplete) {
                printNotice("Topic %s has no segments yet.".formatted(topic));
            }
            return;
        }
        var lines = Arrays.asList(table.asText(session()::bold).split("\n"));
        session().out().println(lines.getFirst());
        for (int i = 0; i < rows.size(); i++) {
            session().out().println(styled(rows.get(i), lines.get(i + 1)));
        }
    }

    /// Colors a row by the segment's next action: red if the next check deletes it, yellow if it is
    /// due for compaction, green if it will be rolled, and dim if it is retained.
    private String styled(TopicSegment row, String line) {
        boolean dueNow = row.dueMs() != null && row.dueMs() <= System.currentTimeMillis();
        return switch (row.next()) {
            case "deleted" -> dueNow ? session().red(line) : line;
            case "compacted" -> dueNow ? session().yellow(line) : line;
            case "closed", "uploaded" -> session().green(line);
            default -> session().dim(line);
        };
    }
}
