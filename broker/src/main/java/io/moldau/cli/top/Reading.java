package io.moldau.cli.top;

import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of scraping all nodes at one time.
public record Reading(long atNanos, LocalTime time, List<NodeReading> nodes) {
    List<MetricsPage> pages() {
        return nodes.stream().map(NodeReading::page).filter(page -> page != null).toList();
    }

    Optional<MetricsPage> page(int nodeId) {
        return nodes.stream()
                .filter(node -> node.id() == nodeId)
                .findFirst()
                .map(NodeReading::page);
    }

    /// Merges the series of a metric that one node reports for each label set, such as a
    /// partition's leader. During a leader change two nodes may report a series; the larger value
    /// is used.
    Map<Map<String, String>, Double> all(String name) {
        var rows = new HashMap<Map<String, String>, Double>();
        pages().forEach(page -> page.all(name).forEach((row, v) -> rows.merge(row, v, Math::max)));
        return rows;
    }

    double sum(String name) {
        return pages().stream().mapToDouble(page -> page.sum(name)).sum();
    }
}
