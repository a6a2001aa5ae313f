package io.moldau.cli.top;

import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Builds two scrapes of a fictitious cluster, two seconds apart.
final class ScrapeFixture {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<NodeScrape> before = new ArrayList<>();
    private final List<NodeScrape> now = new ArrayList<>();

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

    ScrapeFixture fencedNode(int id) {
        var fenced = new NodeScrape(id, address(id), false, null, null);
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
        var time = LocalTime.of(6, 28, 30);
        return TopSnapshot.between(
                new ClusterScrape(0, time.minusSeconds(2), before),
                new ClusterScrape(INTERVAL_NANOS, time, now));
    }

    /// Returns the row of a section that has this name.
    static Map<String, Object> row(TopSnapshot snapshot, TopSection section, Object name) {
        return snapshot.table(section).asObjects().stream()
                .filter(row -> row.containsValue(name))
                .findFirst()
                .orElseThrow();
    }
}
