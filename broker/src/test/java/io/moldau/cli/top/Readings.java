package io.moldau.cli.top;

import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Builds two scrapes of a fictitious cluster, two seconds apart.
final class Readings {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<NodeReading> before = new ArrayList<>();
    private final List<NodeReading> now = new ArrayList<>();

    /// @param before the node's metrics in the first scrape, with ' for double quotes
    Readings node(int id, String before, String now) {
        this.before.add(reading(id, page(before)));
        this.now.add(reading(id, page(now)));
        return this;
    }

    /// Adds a node whose metrics are the same in both scrapes.
    Readings node(int id, String always) {
        return node(id, always, always);
    }

    Readings deadNode(int id) {
        var dead = new NodeReading(id, address(id), false, null, null);
        before.add(dead);
        now.add(dead);
        return this;
    }

    Readings silentNode(int id, String refusal) {
        var silent = new NodeReading(id, address(id), true, null, refusal);
        before.add(silent);
        now.add(silent);
        return this;
    }

    static MetricsPage page(String lines) {
        return MetricsPage.parse(lines.replace('\'', '"').lines().toList());
    }

    private static NodeReading reading(int id, MetricsPage page) {
        return new NodeReading(id, address(id), true, page, null);
    }

    private static String address(int id) {
        return "node%s:9092".formatted(id);
    }

    Snapshot snapshot() {
        var time = LocalTime.of(6, 28, 30);
        return Snapshot.between(
                new Reading(0, time.minusSeconds(2), before), new Reading(PAUSE_NANOS, time, now));
    }

    /// Returns the row of a section that has this name.
    static Map<String, Object> row(Snapshot snapshot, Section section, Object name) {
        return snapshot.sheet(section).asObjects().stream()
                .filter(row -> row.containsValue(name))
                .findFirst()
                .orElseThrow();
    }
}
