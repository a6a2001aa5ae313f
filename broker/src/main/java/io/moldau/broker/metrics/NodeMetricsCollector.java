package io.moldau.broker.metrics;

import io.moldau.broker.security.CertificateValidity;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;

/// Collects the metrics that are created for each scrape: those with Kafka's names, and those per
/// partition, topic, request type and group. Not thread-safe.
final class NodeMetricsCollector {
    private final NodeStats node;
    private final SeriesLimit seriesLimit = new SeriesLimit();
    private final RequestMetrics requests = new RequestMetrics();
    private final ProcessMetrics process = new ProcessMetrics();
    private final QuorumMetrics quorum;

    NodeMetricsCollector(NodeStats node) {
        this.node = node;
        this.quorum = new QuorumMetrics(node, System.nanoTime());
    }

    void collect(MetricSink sink) {
        long nowNanos = System.nanoTime();
        PartitionMetrics.add(node, node.partitions(), sink, seriesLimit);
        GroupMetrics.add(node.lags(), node.groupMembers(), sink, seriesLimit);
        GroupMetrics.add(node.expiringOffsets(), sink, seriesLimit);
        TrafficMetrics.add(node.traffic(), sink, seriesLimit);
        ClientTelemetryMetrics.add(node.clientMetrics(), sink, seriesLimit);
        requests.add(node.requestTimes().snapshot(), nowNanos, sink);
        ClusterMetrics.add(node, sink);
        quorum.add(node, nowNanos, sink);
        process.add(node, nowNanos, sink);
        sink.gauges(
                "kafka_server_socket_server_metrics_connection_count",
                "Open client connections",
                MetricRows.of(
                        node.connections().entrySet(),
                        listener -> List.of("listener", listener.getKey())),
                Map.Entry::getValue);
        sink.gauge(
                "moldau_connections_max",
                "Maximum number of client connections: max.connections, or fewer if file"
                        + " descriptors limit them",
                node.connectionsMax());
        sink.gauges(
                "moldau_certificate_days_left",
                "Days until the listener's certificate expires",
                MetricRows.of(
                        node.certificates(), validity -> List.of("listener", validity.port())),
                CertificateValidity::daysLeft);
        sink.gauge(
                "moldau_cluster_port_unprotected",
                "1 if the port between nodes accepts unauthenticated connections although the"
                        + " settings require authentication",
                node.isPeerPortUnprotected() ? 1 : 0);
        sink.info(
                "kafka_exporter_build",
                "Placeholder for dashboards that use this kafka_exporter metric to discover nodes",
                new InfoDataPointSnapshot(Labels.EMPTY));
        seriesLimit.report(sink);
    }
}
