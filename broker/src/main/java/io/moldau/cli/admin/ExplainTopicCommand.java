package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.AdminEndpointClient;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Explain when each segment of a topic will be deleted or compacted and why, and which"
                    + " open transactions block read_committed consumers.",
            "The segment data comes from the nodes' admin endpoints (admin.listen)."
        })
final class ExplainTopicCommand extends AdminCommand {
    private static final List<String> NUMERIC_FIELDS =
            List.of(
                    "node",
                    "partition",
                    "baseOffset",
                    "endOffset",
                    "sizeBytes",
                    "firstTimestampMs",
                    "lastTimestampMs",
                    "ageMs",
                    "dueMs");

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

    @Option(
            names = "--admin",
            split = ",",
            paramLabel = "HOST:PORT,…",
            description = "admin endpoints to query instead of those in the nodes' settings")
    private final List<String> endpoints = new ArrayList<>();

    @Override
    protected void run(Admin admin) throws Exception {
        var rows = new ArrayList<Map<String, Object>>();
        var errors = new ArrayList<CliException>();
        var path = "/segments?topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8);
        for (var source : sources(admin, path)) {
            try {
                var lines = TabSeparatedParser.rows(source.request().lines(), NUMERIC_FIELDS);
                source.check(lines);
                rows.addAll(lines);
            } catch (CliException error) {
                errors.add(error);
            }
        }
        if (rows.isEmpty() && !errors.isEmpty()) {
            throw errors.getFirst();
        }
        errors.forEach(error -> session().err().println("moldau: " + error.getMessage()));
        rows.removeIf(row ->
                !onlyPartitions.isEmpty() && !onlyPartitions.contains(intOf(row, "partition")));
        rows.removeIf(row -> !replicas && !row.get("role").equals("leader"));
        rows.sort(
                Comparator.comparingInt((Map<String, Object> row) -> intOf(row, "partition"))
                        .thenComparingInt(row -> intOf(row, "node"))
                        .thenComparingLong(row -> (Long) row.get("baseOffset")));
        show(rows);
        if (!asJson()) {
            BlockingTransactions.describe(admin, topic, onlyPartitions)
                    .forEach(line -> session().out().println(line));
        }
    }

    private interface SegmentsRequest {
        List<String> lines() throws Exception;
    }

    /// An admin endpoint to query.
    ///
    /// @param node the node that is expected to respond; null to accept any node
    private record Source(@Nullable Node node, SegmentsRequest request) {
        void check(List<Map<String, Object>> rows) {
            for (var row : rows) {
                if (node != null && intOf(row, "node") != node.id()) {
                    throw CliException.failure(
                            "Node %s has no admin endpoint: node %s uses its port. Set a different admin.listen for each node on a machine."
                                    .formatted(node.id(), intOf(row, "node")));
                }
            }
        }
    }

    private List<Source> sources(Admin admin, String path) throws Exception {
        if (!endpoints.isEmpty()) {
            return endpoints.stream()
                    .map(AdminEndpointClient::parse)
                    .map(address ->
                            new Source(null, () -> AdminEndpointClient.getLines(address, path)))
                    .toList();
        }
        return nodes(admin).stream()
                .map(node ->
                        new Source(node, () -> AdminEndpointClient.getLines(admin, node, path)))
                .toList();
    }

    private Set<Node> nodes(Admin admin) throws Exception {
        try {
            var nodes = new LinkedHashSet<Node>();
            var partitions =
                    admin.describeTopics(List.of(topic))
                            .topicNameValues()
                            .get(topic)
                            .get()
                            .partitions();
            for (TopicPartitionInfo partition : partitions) {
                if (!onlyPartitions.isEmpty() && !onlyPartitions.contains(partition.partition())) {
                    continue;
                }
                if (replicas) {
                    partition.replicas().stream().filter(n -> !n.isEmpty()).forEach(nodes::add);
                } else if (partition.leader() != null && !partition.leader().isEmpty()) {
                    nodes.add(partition.leader());
                }
            }
            return nodes;
        } catch (ExecutionException failure) {
            throw CliErrors.forTopic(topic, failure);
        }
    }

    private static int intOf(Map<String, Object> row, String field) {
        return ((Long) row.get(field)).intValue();
    }

    private void show(List<Map<String, Object>> rows) {
        if (asJson()) {
            var all =
                    new Table(
                            "partition",
                            "node",
                            "role",
                            "baseOffset",
                            "endOffset",
                            "sizeBytes",
                            "firstTimestampMs",
                            "lastTimestampMs",
                            "ageMs",
                            "active",
                            "next",
                            "dueMs",
                            "reason");
            all.withLegacyField("why", "reason");
            rows.forEach(row -> {
                var fields = all.columns().stream().map(row::get).toArray();
                fields[all.columns().indexOf("active")] = "true".equals(row.get("active"));
                fields[all.columns().indexOf("reason")] = row.get("why");
                all.row(fields);
            });
            print(all, "");
            return;
        }
        var table =
                new Table(
                        "partition", "node", "segment", "offsets", "size", "age", "next", "reason");
        rows.forEach(row ->
                table.row(
                        row.get("partition"),
                        row.get("node"),
                        "true".equals(row.get("active")) ? "active" : "closed",
                        row.get("baseOffset") + "-" + row.get("endOffset"),
                        UnitFormat.size((Long) row.get("sizeBytes")),
                        row.get("ageMs") == null
                                ? null
                                : UnitFormat.duration(Math.max(0, (Long) row.get("ageMs"))),
                        row.get("next"),
                        row.get("why")));
        if (rows.isEmpty()) {
            print(table, "Topic %s has no segments yet.".formatted(topic));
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
    private String styled(Map<String, Object> row, String line) {
        boolean dueNow =
                row.get("dueMs") != null && (Long) row.get("dueMs") <= System.currentTimeMillis();
        return switch ((String) row.get("next")) {
            case "deleted" -> dueNow ? session().red(line) : line;
            case "compacted" -> dueNow ? session().yellow(line) : line;
            case "closed" -> session().green(line);
            default -> session().dim(line);
        };
    }
}
