package io.moldau.broker.admin;

import io.moldau.broker.access.AuthorizationDenial;
import io.moldau.broker.access.RecentDenials;
import java.util.List;

/// Renders this node's recent authorization failures as tab-separated values, newest first.
final class AclDenialsPage {
    private static final String HEADER =
            String.join(
                    "\t",
                    "node",
                    "lastAtMs",
                    "times",
                    "principal",
                    "host",
                    "clientId",
                    "request",
                    "operation",
                    "resource",
                    "name",
                    "why");

    private AclDenialsPage() {}

    static String of(int nodeId, List<AuthorizationDenial> denials) {
        var page = new StringBuilder(HEADER).append('\n');
        for (var denial : denials) {
            var request = denial.authorizationRequest();
            page.append(nodeId)
                    .append('\t')
                    .append(denial.lastAtMs())
                    .append('\t')
                    .append(denial.count());
            field(page, request.principal());
            field(page, request.host());
            field(page, denial.clientId());
            field(page, denial.apiKey().name);
            field(page, request.operation().name());
            field(page, request.resource().type().name());
            field(page, request.resource().name());
            field(page, RecentDenials.reason(denial.result()));
            page.append('\n');
        }
        return page.toString();
    }

    /// Replaces control characters, so that a name chosen by a client cannot forge a field or a
    /// line.
    private static void field(StringBuilder page, String text) {
        page.append('\t').append(text.replaceAll("\\p{Cntrl}", " "));
    }
}
