package io.moldau.cli.top;

import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.cli.admin.ProblemReader;
import io.moldau.cli.endpoint.Diagnostics.Partial;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of scraping all nodes at one time.
///
/// @param partitionCounts by topic, from the brokers' metadata; empty if the controller's metrics
///   have them
public record ClusterScrape(
        long atNanos,
        LocalTime time,
        List<NodeScrape> nodes,
        ProblemReader.Result problems,
        Partial<ClientUsage> clients,
        Map<String, Integer> partitionCounts) {
    List<ScrapedMetrics> allMetrics() {
        return nodes.stream().map(NodeScrape::metrics).filter(metrics -> metrics != null).toList();
    }

    /// Whether a node that may lead partitions has no metrics, so that a sum may lack a part.
    boolean lacksALiveNode() {
        return nodes.stream().anyMatch(node -> node.alive() && node.metrics() == null);
    }

    Optional<ScrapedMetrics> metricsOf(int nodeId) {
        return nodes.stream()
                .filter(node -> node.id() == nodeId)
                .findFirst()
                .map(NodeScrape::metrics);
    }

    /// Merges the series of a metric that one node reports for each label set, such as a
    /// partition's leader. During a leader change two nodes may report a series; the larger value
    /// is used.
    Map<Map<String, String>, Double> series(String name) {
        var merged = new HashMap<Map<String, String>, Double>();
        allMetrics()
                .forEach(metrics ->
                        metrics.series(name)
                                .forEach((labels, v) -> merged.merge(labels, v, Math::max)));
        return merged;
    }
}
