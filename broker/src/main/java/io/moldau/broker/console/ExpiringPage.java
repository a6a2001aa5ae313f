package io.moldau.broker.console;

import io.moldau.broker.group.Expiry;
import java.util.List;

/// Renders the groups that this node coordinates and whose offsets expire soon, as tab-separated
/// values.
final class ExpiringPage {
    private static final String HEAD = String.join("\t", "node", "offsets", "leftMs", "group");

    private ExpiringPage() {}

    static String of(int nodeId, List<Expiry> expiring) {
        var page = new StringBuilder(HEAD).append('\n');
        for (var expiry : expiring) {
            page.append(nodeId)
                    .append('\t')
                    .append(expiry.offsets())
                    .append('\t')
                    .append(expiry.leftMs())
                    .append('\t')
                    .append(expiry.groupId().replaceAll("\\p{Cntrl}", " "))
                    .append('\n');
        }
        return page.toString();
    }
}
