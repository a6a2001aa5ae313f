package io.moldau.broker.admin;

import io.moldau.broker.group.UpcomingOffsetExpiry;
import java.util.List;
import java.util.function.Supplier;

/// Renders the groups that this node coordinates and whose offsets expire soon, as tab-separated
/// values.
public final class ExpiringOffsetsPage {

    private ExpiringOffsetsPage() {}

    /// Returns the route `/expiring-offsets`.
    public static Route route(int nodeId, Supplier<List<UpcomingOffsetExpiry>> expiring) {
        return Route.localOnly(
                        "/expiring-offsets",
                        request ->
                                AdminResponse.tabSeparated(
                                        of(nodeId, expiring.get(), request.usesAlias())))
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
