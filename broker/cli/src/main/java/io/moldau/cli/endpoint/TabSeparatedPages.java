package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.TsvFormat;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetExpiry;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.CliException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Converts the tab-separated pages of one node to the records of the admin API. It requests the
/// paths that all releases serve.
///
/// @param nodeId the node that must respond; null to accept any node
record TabSeparatedPages(
        EndpointHttp http, ListenerPages listeners, String endpoint, @Nullable Integer nodeId) {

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

    private <T> List<T> read(TsvFormat<T> format, String target) {
        var lines = lines(target);
        if (nodeId != null && lines.size() > 1 && lines.getFirst().startsWith("node\t")) {
            var responding = lines.get(1).split("\t", 2)[0];
            if (!responding.equals(nodeId.toString())) {
                throw CliException.failure(
                        "Node %s has no admin endpoint: node %s uses its port. Set a different admin.listen for each node on a machine."
                                .formatted(nodeId, responding));
            }
        }
        return format.read(lines);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    List<Client> clients() {
        return read(PageFormats.CLIENTS, "/clients");
    }

    List<Denial> denials() {
        return read(PageFormats.denials(true), "/denials");
    }

    List<TopicSegment> segments(String topic) {
        return read(PageFormats.SEGMENTS, "/segments?topic=" + encode(topic));
    }

    List<Rebalance> rebalances(String group) {
        return read(PageFormats.rebalances(true), "/groups?group=" + encode(group));
    }

    List<OffsetSnapshot> offsetHistory(String group) {
        return read(PageFormats.OFFSET_HISTORY, "/past?group=" + encode(group));
    }

    List<GroupOffset> sharePartitions(String group) {
        return read(
                PageFormats.SHARE_PARTITIONS,
                "/groups/%s/share-partitions".formatted(encode(group)));
    }

    Optional<OffsetExpiry> offsetExpiry(String group) {
        return read(PageFormats.expiringOffsets(true), "/expiring").stream()
                .filter(expiry -> expiry.group().equals(group))
                .findFirst();
    }
}
