package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.metrics.NodeMetrics;
import io.moldau.broker.metrics.ScrapeFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Serves the node's metrics in the Prometheus text format or as OpenMetrics.
///
/// `DESCRIBE` on the cluster shows every series, as it shows every name in DescribeLogDirs and
/// ListGroups, so a scraper needs one ACL and one authorization. Other clients get a part.
public final class MetricsPage {
    private MetricsPage() {}

    /// Returns the route `/metrics`.
    ///
    /// @param metrics must have no other reader
    public static Route route(NodeMetrics metrics) {
        var filter = new ScrapeFilter();
        return Route.of(
                        "/metrics",
                        Route.Access.METRICS,
                        () -> ApiRoutes.NODE_METRICS.permission(),
                        request -> {
                            var scrape = metrics.scrape(request.accept());
                            var names = request.names();
                            if (!names.showsFreeText()) {
                                scrape =
                                        filter.apply(
                                                scrape,
                                                topics ->
                                                        names.describable(
                                                                ResourceType.TOPIC, topics),
                                                groups ->
                                                        names.describable(
                                                                ResourceType.GROUP, groups));
                            }
                            return new AdminResponse(
                                    200, scrape.contentType(), scrape.body(), scrape.length());
                        })
                .expensive();
    }
}
