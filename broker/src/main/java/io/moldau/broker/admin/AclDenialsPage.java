package io.moldau.broker.admin;

import io.moldau.broker.access.AuthorizationDenial;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.admin.route.ApiRoutes;
import java.util.List;

/// Renders this node's recent authorization failures as tab-separated values, newest first.
public final class AclDenialsPage {

    private AclDenialsPage() {}

    /// Returns the route `/acl-denials`.
    public static Route route(int nodeId, RecentDenials denials) {
        return Route.of(
                        "/acl-denials",
                        Route.Access.LOCAL_DIAGNOSTIC,
                        () -> ApiRoutes.DENIALS.permission(),
                        request ->
                                AdminResponse.tabSeparated(
                                        of(nodeId, denials.latest(), request.usesAlias())))
                .withAlias("/denials");
    }

    private static String of(
            int nodeId, List<AuthorizationDenial> denials, boolean oldColumnNames) {
        var page =
                new TsvWriter(
                        "node",
                        "lastAtMs",
                        oldColumnNames ? "times" : "count",
                        "principal",
                        "host",
                        "clientId",
                        "request",
                        "operation",
                        "resource",
                        "name",
                        oldColumnNames ? "why" : "reason");
        for (var denial : denials) {
            var request = denial.authorizationRequest();
            page.row(
                    nodeId,
                    denial.lastAtMs(),
                    denial.count(),
                    request.principal(),
                    request.host(),
                    denial.clientId(),
                    denial.apiKey().name,
                    request.operation().name(),
                    request.resource().type().name(),
                    request.resource().name(),
                    RecentDenials.reason(denial.result()));
        }
        return page.text();
    }
}
