package io.moldau.broker.metrics;

import io.moldau.broker.security.CertificateTerm;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;

/// Collects the metrics that are created for each scrape: those with Kafka's names, and those per
/// partition, topic, request type and group. Not thread-safe.
final class NodeCollector {
    private final NodeFigures node;
    private final LeftOut leftOut = new LeftOut();
    private final RequestMetrics requests = new RequestMetrics();
    private final ProcessMetrics process = new ProcessMetrics();
    private final QuorumMetrics quorum;

    NodeCollector(NodeFigures node) {
        this.node = node;
        this.quorum = new QuorumMetrics(node, System.nanoTime());
    }

    void collect(Families into) {
        long nowNanos = System.nanoTime();
        PartitionMetrics.add(node, node.partitions(), into, leftOut);
        GroupMetrics.add(node.lags(), node.groupMembers(), into, leftOut);
        GroupMetrics.add(node.expiring(), into, leftOut);
        TrafficMetrics.add(node.traffic(), into, leftOut);
        PushedMetrics.add(node.pushed(), into, leftOut);
        requests.add(node.requestTimes().read(), nowNanos, into);
        ClusterMetrics.add(node, into);
        quorum.add(node, nowNanos, into);
        process.add(node, nowNanos, into);
        into.gauges(
                "kafka_server_socket_server_metrics_connection_count",
                "Open client connections",
                Rows.of(
                        node.connections().entrySet(),
                        listener -> List.of("listener", listener.getKey())),
                Map.Entry::getValue);
        into.gauge(
                "moldau_connections_max",
                "Maximum number of client connections: max.connections, or fewer if file descriptors limit them",
                node.connectionsMax());
        into.gauges(
                "moldau_certificate_days_left",
                "Days until the listener's certificate expires",
                Rows.of(node.certificates(), term -> List.of("listener", term.port())),
                CertificateTerm::daysLeft);
        into.gauge(
                "moldau_cluster_port_unprotected",
                "1 if the port between nodes accepts unauthenticated connections although the settings require authentication",
                node.isPeerPortUnprotected() ? 1 : 0);
        into.info(
                "kafka_exporter_build",
                "Placeholder for dashboards that use this kafka_exporter metric to discover nodes",
                new InfoDataPointSnapshot(Labels.EMPTY));
        leftOut.tell(into);
    }
}
