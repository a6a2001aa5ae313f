package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.metrics.NodeMetrics;

/// Serves the node's metrics in the Prometheus text format or as OpenMetrics.
public final class MetricsPage {
    private MetricsPage() {}

    /// Returns the route `/metrics`.
    ///
    /// @param metrics must have no other reader
    public static Route route(NodeMetrics metrics) {
        return Route.of(
                        "/metrics",
                        Route.Access.METRICS,
                        () -> ApiRoutes.NODE_METRICS.permission(),
                        request -> {
                            var scrape = metrics.scrape(request.accept());
                            return new AdminResponse(
                                    200, scrape.contentType(), scrape.body(), scrape.length());
                        })
                .expensive();
    }
}
