package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.PartitionOffset;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.GroupModel.ShareProgress;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.cli.common.CliException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Converts the tab-separated pages of one node to the records of the admin API. It requests the
/// paths that all releases serve.
///
/// @param nodeId the node that must respond; null to accept any node
record TabSeparatedPages(
        EndpointHttp http, ListenerPages listeners, String endpoint, @Nullable Integer nodeId) {
    private record Row(List<String> header, List<String> fields) {
        /// Returns an empty string for a column that the node's release does not have.
        String text(String column) {
            return header.contains(column) ? fields.get(header.indexOf(column)) : "";
        }

        @Nullable String textOrNull(String column) {
            return text(column).isEmpty() ? null : text(column);
        }

        long number(String column) {
            return Long.parseLong(text(column));
        }

        @Nullable Long numberOrNull(String column) {
            return text(column).isEmpty() ? null : number(column);
        }

        int integer(String column) {
            return Integer.parseInt(text(column));
        }
    }

    List<String> lines(String target) {
        var response = http.get(endpoint, target);
        if (response.loginNodeId() >= 0) {
            return listeners
                    .read(Objects.requireNonNullElse(nodeId, response.loginNodeId()), target)
                    .lines()
                    .toList();
        }
        if (response.status() == HttpURLConnection.HTTP_FORBIDDEN) {
            throw CliException.failure(
                    "The admin endpoint %s rejected the request: %s"
                            .formatted(endpoint, response.body().strip()));
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw CliException.failure(response.body().strip());
        }
        return response.body().lines().toList();
    }

    private Stream<Row> rows(String target) {
        var lines = lines(target).stream().map(line -> List.of(line.split("\t", -1))).toList();
        var rows = lines.stream().skip(1).map(fields -> new Row(lines.getFirst(), fields)).toList();
        if (nodeId != null
                && !rows.isEmpty()
                && rows.getFirst().textOrNull("node") != null
                && rows.getFirst().integer("node") != nodeId) {
            throw CliException.failure(
                    "Node %s has no admin endpoint: node %s uses its port. Set a different admin.listen for each node on a machine."
                            .formatted(nodeId, rows.getFirst().text("node")));
        }
        return rows.stream();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    List<Client> clients() {
        return rows("/clients")
                .map(row ->
                        new Client(
                                row.integer("node"),
                                row.text("connection"),
                                row.text("listener"),
                                row.text("address"),
                                row.text("principal"),
                                row.text("clientId"),
                                row.text("library"),
                                row.text("version"),
                                row.number("requests"),
                                row.number("receivedBytes"),
                                row.number("sentBytes"),
                                row.textOrNull("tells")))
                .toList();
    }

    List<Denial> denials() {
        return rows("/denials")
                .map(row ->
                        new Denial(
                                row.integer("node"),
                                row.number("lastAtMs"),
                                row.number("times"),
                                row.text("principal"),
                                row.text("host"),
                                row.text("clientId"),
                                row.text("request"),
                                AclOperation.valueOf(row.text("operation")),
                                ResourceType.valueOf(row.text("resource")),
                                row.text("name"),
                                row.text("why")))
                .toList();
    }

    List<TopicSegment> segments(String topic) {
        return rows("/segments?topic=" + encode(topic))
                .map(row ->
                        new TopicSegment(
                                row.integer("node"),
                                row.integer("partition"),
                                row.text("role").equals("leader"),
                                row.number("baseOffset"),
                                row.number("endOffset"),
                                row.number("sizeBytes"),
                                row.numberOrNull("firstTimestampMs"),
                                row.numberOrNull("lastTimestampMs"),
                                row.numberOrNull("ageMs"),
                                Boolean.parseBoolean(row.text("active")),
                                row.text("next"),
                                row.numberOrNull("dueMs"),
                                row.text("why")))
                .toList();
    }

    /// The page has a row for each cause, which repeats the fields of the rebalance.
    List<Rebalance> rebalances(String group) {
        var byRebalance =
                rows("/groups?group=" + encode(group))
                        .collect(
                                Collectors.groupingBy(
                                        row -> row.text("atMs") + " " + row.text("epoch"),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byRebalance.values().stream()
                .map(rows -> {
                    var first = rows.getFirst();
                    var causes =
                            rows.stream()
                                    .map(row ->
                                            new RebalanceCause(
                                                    RebalanceCause.typeOf(row.text("kind")),
                                                    row.text("member"),
                                                    row.text("client"),
                                                    row.text("why"),
                                                    row.text("advice")))
                                    .toList();
                    return new Rebalance(
                            first.integer("node"),
                            first.number("atMs"),
                            first.integer("epoch"),
                            first.integer("members"),
                            first.number("stoodStillMs"),
                            first.integer("movedCount"),
                            first.text("moved").isEmpty()
                                    ? List.of()
                                    : List.of(first.text("moved").split(" ")),
                            causes,
                            first.integer("moreCauses"));
                })
                .toList();
    }

    List<OffsetSnapshot> offsetHistory(String group) {
        var byTime =
                rows("/past?group=" + encode(group))
                        .collect(
                                Collectors.groupingBy(
                                        row -> row.number("atMs"),
                                        TreeMap::new,
                                        Collectors.mapping(
                                                row ->
                                                        new PartitionOffset(
                                                                row.text("topic"),
                                                                row.integer("partition"),
                                                                row.number("offset")),
                                                Collectors.toList())));
        return byTime.entrySet().stream()
                .map(entry -> new OffsetSnapshot(entry.getKey(), entry.getValue()))
                .toList();
    }

    List<GroupOffset> sharePartitions(String group) {
        return rows("/groups/%s/share-partitions".formatted(encode(group)))
                .map(row ->
                        new GroupOffset(
                                row.text("topic"),
                                row.integer("partition"),
                                row.number("startOffset"),
                                null,
                                row.number("lag"),
                                null,
                                null,
                                new ShareProgress(
                                        row.number("acquired"),
                                        row.number("awaitingRedelivery"),
                                        row.number("awaitingDeadLetter"),
                                        row.number("stalledMs"),
                                        row.textOrNull("oldestState"),
                                        row.integer("oldestDeliveryCount"),
                                        row.textOrNull("oldestMember"),
                                        row.number("oldestRemainingMs"),
                                        row.textOrNull("deadLetterError"))))
                .toList();
    }

    Optional<Diagnostics.OffsetExpiry> offsetExpiry(String group) {
        return rows("/expiring")
                .filter(row -> row.text("group").equals(group))
                .findFirst()
                .map(row ->
                        new Diagnostics.OffsetExpiry(row.number("offsets"), row.number("leftMs")));
    }
}
