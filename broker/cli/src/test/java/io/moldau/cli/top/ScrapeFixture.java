package io.moldau.cli.top;

import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.cli.admin.ProblemReader;
import io.moldau.cli.endpoint.Diagnostics.Partial;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/// Builds two scrapes of a fictitious cluster, two seconds apart.
final class ScrapeFixture {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<NodeScrape> before = new ArrayList<>();
    private final List<NodeScrape> now = new ArrayList<>();
    private final ProblemList problems = new ProblemList();
    private final Partial<ClientUsage> clients =
            new Partial<>(new ArrayList<>(), new LinkedHashSet<>());

    /// @param before the node's metrics in the first scrape, with ' for double quotes
    ScrapeFixture node(int id, String before, String now) {
        this.before.add(scrape(id, metrics(before)));
        this.now.add(scrape(id, metrics(now)));
        return this;
    }

    /// Adds a node whose metrics are the same in both scrapes.
    ScrapeFixture node(int id, String unchanged) {
        return node(id, unchanged, unchanged);
    }

    ScrapeFixture client(String clientId, String host, double threadPercent, long memoryBytes) {
        clients.items()
                .add(
                        new ClientUsage(
                                1,
                                clientId,
                                "User:app",
                                host,
                                2,
                                10.0,
                                threadPercent,
                                threadPercent / 2,
                                memoryBytes));
        return this;
    }

    ScrapeFixture missingClients(String reason) {
        clients.errors().add(reason);
        return this;
    }

    ScrapeFixture outOfSync(String topic) {
        problems.addUnderReplicated(
                new TopicPartition(topic, 0), List.of(7, 8, 9), List.of(7, 8), 1);
        return this;
    }

    ScrapeFixture fencedNode(int id) {
        var fenced = new NodeScrape(id, address(id), false, null, null);
        problems.addFenced(id);
        before.add(fenced);
        now.add(fenced);
        return this;
    }

    ScrapeFixture unreachableNode(int id, String error) {
        var unreachable = new NodeScrape(id, address(id), true, null, error);
        before.add(unreachable);
        now.add(unreachable);
        return this;
    }

    static ScrapedMetrics metrics(String lines) {
        return ScrapedMetrics.parse(lines.replace('\'', '"').lines().toList());
    }

    private static NodeScrape scrape(int id, ScrapedMetrics metrics) {
        return new NodeScrape(id, address(id), true, metrics, null);
    }

    private static String address(int id) {
        return "node%s:9092".formatted(id);
    }

    TopSnapshot snapshot() {
        var result = new ProblemReader.Result(problems.build(all -> all), "");
        var time = LocalTime.of(6, 28, 30);
        return TopSnapshot.between(
                new ClusterScrape(0, time.minusSeconds(2), before, result, clients, Map.of()),
                new ClusterScrape(INTERVAL_NANOS, time, now, result, clients, Map.of()));
    }

    /// Returns the row of a section that has this name.
    static Map<String, Object> row(TopSnapshot snapshot, TopSection section, Object name) {
        return snapshot.table(section).asObjects().stream()
                .filter(row -> row.containsValue(name))
                .findFirst()
                .orElseThrow();
    }
}
