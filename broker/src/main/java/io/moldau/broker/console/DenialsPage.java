package io.moldau.broker.console;

import io.moldau.broker.access.Denial;
import io.moldau.broker.access.Denials;
import java.util.List;

/// Renders this node's recent authorization failures as tab-separated values, newest first.
final class DenialsPage {
    private static final String HEAD =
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

    private DenialsPage() {}

    static String of(int nodeId, List<Denial> denials) {
        var page = new StringBuilder(HEAD).append('\n');
        for (var denial : denials) {
            var question = denial.question();
            page.append(nodeId)
                    .append('\t')
                    .append(denial.lastAtMs())
                    .append('\t')
                    .append(denial.count());
            field(page, question.principal());
            field(page, question.host());
            field(page, denial.clientId());
            field(page, denial.request().name);
            field(page, question.operation().name());
            field(page, question.resource().type().name());
            field(page, question.resource().name());
            field(page, Denials.reason(denial.verdict()));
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
