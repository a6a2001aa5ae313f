package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// Renders a group's rebalance history on this node as tab-separated values, for `moldau groups
/// explain`. There is one line per reason, oldest first.
public final class RebalanceHistoryPage {

    private RebalanceHistoryPage() {}

    /// Returns the route `/groups/{group}/rebalances`, which is also served as `/groups?group=ID`.
    ///
    /// @param history the rebalances by group id while this node was the coordinator, oldest first
    public static Route route(int nodeId, Function<String, List<RebalanceEvent>> history) {
        return Route.of(
                        "/groups/{group}/rebalances",
                        Route.Access.LOCAL_DIAGNOSTIC,
                        () -> ApiRoutes.REBALANCES.permission(),
                        request ->
                                AdminResponse.tabSeparated(
                                        of(
                                                nodeId,
                                                history.apply(request.parameter("group")),
                                                request.names(),
                                                request.usesAlias())))
                .withAlias("/groups");
    }

    private static String of(
            int nodeId, List<RebalanceEvent> history, NameFilter names, boolean oldColumnNames) {
        var page =
                new TsvWriter(
                        "node",
                        "atMs",
                        "epoch",
                        "members",
                        oldColumnNames ? "stoodStillMs" : "pausedMs",
                        "movedCount",
                        "moved",
                        "moreCauses",
                        "kind",
                        "member",
                        "client",
                        oldColumnNames ? "why" : "reason",
                        "advice");
        for (var event : history) {
            var reasons =
                    event.reasons().isEmpty()
                            ? List.of(
                                    RebalanceReason.of(
                                            RebalanceReason.Kind.OTHER, "no reason was given"))
                            : event.reasons();
            var moved = String.join(" ", names.visiblePartitions(event.moved().names()));
            for (var reason : reasons) {
                page.row(
                        nodeId,
                        event.atMs(),
                        event.epoch(),
                        event.memberCount(),
                        event.pausedMs(),
                        event.moved().count(),
                        moved,
                        event.omittedReasons(),
                        reason.kind().name().toLowerCase(Locale.ROOT),
                        reason.memberId(),
                        reason.clientId(),
                        names.visibleRebalanceReason(reason.text()),
                        reason.kind().advice());
            }
        }
        return page.text();
    }
}
