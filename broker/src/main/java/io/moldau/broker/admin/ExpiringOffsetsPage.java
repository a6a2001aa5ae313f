package io.moldau.broker.admin;

import io.moldau.broker.group.UpcomingOffsetExpiry;
import java.util.List;

/// Renders the groups that this node coordinates and whose offsets expire soon, as tab-separated
/// values.
final class ExpiringOffsetsPage {
    private static final String HEADER = String.join("\t", "node", "offsets", "leftMs", "group");

    private ExpiringOffsetsPage() {}

    static String of(int nodeId, List<UpcomingOffsetExpiry> expiring) {
        var page = new StringBuilder(HEADER).append('\n');
        for (var expiry : expiring) {
            page.append(nodeId)
                    .append('\t')
                    .append(expiry.offsets())
                    .append('\t')
                    .append(expiry.expiresInMs())
                    .append('\t')
                    .append(expiry.groupId().replaceAll("\\p{Cntrl}", " "))
                    .append('\n');
        }
        return page.toString();
    }
}
