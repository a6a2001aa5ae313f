package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.group.UpcomingOffsetExpiry;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.resource.ResourceType;

/// Renders the groups that this node coordinates and whose offsets expire soon, as tab-separated
/// values.
public final class ExpiringOffsetsPage {

    private ExpiringOffsetsPage() {}

    /// Returns the route `/expiring-offsets`.
    public static Route route(int nodeId, Supplier<List<UpcomingOffsetExpiry>> expiring) {
        return Route.of(
                        "/expiring-offsets",
                        Route.Access.LOCAL_DIAGNOSTIC,
                        () -> ApiRoutes.GROUPS.permission(),
                        request -> {
                            var visible =
                                    request.names()
                                            .describable(
                                                    ResourceType.GROUP,
                                                    expiring.get(),
                                                    UpcomingOffsetExpiry::groupId);
                            return AdminResponse.tabSeparated(
                                    of(nodeId, visible, request.usesAlias()));
                        })
                .withAlias("/expiring");
    }

    private static String of(
            int nodeId, List<UpcomingOffsetExpiry> expiring, boolean oldColumnNames) {
        var page =
                new TsvWriter(
                        "node", "offsets", oldColumnNames ? "leftMs" : "expiresInMs", "group");
        for (var expiry : expiring) {
            page.row(nodeId, expiry.offsets(), expiry.expiresInMs(), expiry.groupId());
        }
        return page.text();
    }
}
