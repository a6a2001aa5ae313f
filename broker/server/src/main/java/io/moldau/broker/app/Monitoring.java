package io.moldau.broker.app;

import io.moldau.broker.admin.ConsoleFiles;
import io.moldau.broker.admin.MetricsPage;
import io.moldau.broker.admin.Route;
import io.moldau.broker.admin.resource.ProblemFinder;
import io.moldau.broker.config.definition.MetricsSettings;
import io.moldau.broker.metrics.NodeMetrics;
import io.moldau.broker.metrics.OtlpCollector;
import io.moldau.broker.metrics.OtlpExporter;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;

/// Publishes the metrics, routes and problems of the subsystems.
record Monitoring(List<Subsystem> subsystems) {

    void start(NodeContext node, AdminEndpoint admin, AdminApi api) {
        node.components().add(admin.serve(api));
        var collector = OtlpCollector.of(node.config());
        if (collector.isPresent()) {
            var instanceId = node.nodeId() + "@" + node.quorum().image().clusterId();
            int intervalMs = node.config().getInt(MetricsSettings.OTEL_METRIC_EXPORT_INTERVAL);
            node.components()
                    .add(OtlpExporter.start(newMetrics(), instanceId, collector.get(), intervalMs));
        }
    }

    List<Route> routes() {
        var routes = new ArrayList<Route>();
        subsystems.forEach(subsystem -> routes.addAll(subsystem.routes()));
        routes.add(MetricsPage.route(newMetrics()));
        routes.addAll(ConsoleFiles.routes());
        return routes;
    }

    ProblemFinder problems(Clock clock) {
        return new ProblemFinder(
                subsystems.stream().flatMap(subsystem -> subsystem.problems().stream()).toList(),
                clock);
    }

    /// Returns metrics for one reader.
    NodeMetrics newMetrics() {
        return new NodeMetrics(() ->
                subsystems.stream().flatMap(subsystem -> subsystem.metrics().stream()).toList());
    }
}
