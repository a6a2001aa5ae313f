package io.moldau.broker.admin;

import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import java.util.List;
import java.util.Locale;

/// Renders a group's rebalance history on this node as tab-separated values, for `moldau groups
/// explain`. There is one line per reason, oldest first.
final class RebalanceHistoryPage {
    private static final String HEADER =
            String.join(
                    "\t",
                    "node",
                    "atMs",
                    "epoch",
                    "members",
                    "stoodStillMs",
                    "movedCount",
                    "moved",
                    "moreCauses",
                    "kind",
                    "member",
                    "client",
                    "why",
                    "advice");

    private RebalanceHistoryPage() {}

    static String of(int nodeId, List<RebalanceEvent> history) {
        var page = new StringBuilder(HEADER).append('\n');
        for (var event : history) {
            var reasons =
                    event.reasons().isEmpty()
                            ? List.of(
                                    RebalanceReason.of(
                                            RebalanceReason.Kind.OTHER, "no reason was given"))
                            : event.reasons();
            for (var reason : reasons) {
                line(
                        page,
                        nodeId,
                        event.atMs(),
                        event.epoch(),
                        event.memberCount(),
                        event.pausedMs(),
                        event.moved().count(),
                        String.join(" ", event.moved().names()),
                        event.omittedReasons(),
                        reason.kind().name().toLowerCase(Locale.ROOT),
                        reason.memberId(),
                        reason.clientId(),
                        reason.text(),
                        reason.kind().advice());
            }
        }
        return page.toString();
    }

    /// Replaces control characters, so that a name chosen by a client cannot forge a field or a
    /// line.
    private static void line(StringBuilder page, Object... fields) {
        for (int i = 0; i < fields.length; i++) {
            page.append(i == 0 ? "" : "\t")
                    .append(String.valueOf(fields[i]).replaceAll("\\p{Cntrl}", " "));
        }
        page.append('\n');
    }
}
