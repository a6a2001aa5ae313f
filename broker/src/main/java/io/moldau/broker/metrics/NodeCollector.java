package io.moldau.broker.metrics;

import io.moldau.broker.security.CertificateTerm;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;

/// All that a scrape tells under Kafka's names, and of single partitions, topics, requests and
/// groups. Used by one thread.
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
                "Clients that are connected",
                Rows.of(
                        node.connections().entrySet(),
                        listener -> List.of("listener", listener.getKey())),
                Map.Entry::getValue);
        into.gauge(
                "moldau_connections_max",
                "Clients that may be connected: max.connections, or what descriptors are there for",
                node.connectionsMax());
        into.gauges(
                "moldau_certificate_days_left",
                "Days for which others accept the certificate that is shown there",
                Rows.of(node.certificates(), term -> List.of("listener", term.port())),
                CertificateTerm::daysLeft);
        into.gauge(
                "moldau_cluster_port_unprotected",
                "1 if the port between nodes accepts anyone although the settings call for authentication",
                node.isPeerPortUnprotected() ? 1 : 0);
        into.info(
                "kafka_exporter_build",
                "There is no exporter; boards look for nodes by it",
                new InfoDataPointSnapshot(Labels.EMPTY));
        leftOut.tell(into);
    }
}
