package io.moldau.broker.console;

import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Episode;
import java.util.List;
import java.util.Locale;

/// Renders a group's rebalance history on this node as tab-separated values, for
/// `moldau groups explain`. There is one line per reason, oldest first.
final class GroupPage {
    private static final String HEAD =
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

    private GroupPage() {}

    static String of(int nodeId, List<Episode> story) {
        var page = new StringBuilder(HEAD).append('\n');
        for (var episode : story) {
            var causes =
                    episode.causes().isEmpty()
                            ? List.of(Cause.of(Cause.Kind.OTHER, "no reason was given"))
                            : episode.causes();
            for (var cause : causes) {
                line(
                        page,
                        nodeId,
                        episode.atMs(),
                        episode.epoch(),
                        episode.memberCount(),
                        episode.stoodStillMs(),
                        episode.moved().count(),
                        String.join(" ", episode.moved().first()),
                        episode.moreCauses(),
                        cause.kind().name().toLowerCase(Locale.ROOT),
                        cause.memberId(),
                        cause.clientId(),
                        cause.text(),
                        cause.kind().advice());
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
