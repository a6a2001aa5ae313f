package io.moldau.broker.admin.check;

import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.text.NameLists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Reports how long the nodes' syncs take, the slowest first. A node that is much slower than the
/// others is impaired, which fails another check; this one also finds disks that are all slow.
@NullMarked
final class SyncCheck {
    private static final double WARNING_MS = 50;

    private record Measured(int node, double syncMs) {
        String text() {
            return "%s ms on node %s".formatted(syncMs, node);
        }
    }

    private SyncCheck() {}

    /// @param reports by node id
    static List<Finding> compare(Map<Integer, NodeFindings> reports) {
        var findings = new ArrayList<Finding>();
        var measured = new ArrayList<Measured>();
        reports.forEach((node, report) -> {
            var syncMs = report.syncMs();
            if (syncMs == null) {
                findings.add(
                        Check.SYNCS
                                .unchecked(
                                        "The time of a sync is unknown: the node runs an earlier version, or its disk does not respond.",
                                        "Upgrade the node or check its disk, and repeat the check.")
                                .onNode(node));
            } else {
                measured.add(new Measured(node, syncMs));
            }
        });
        if (!measured.isEmpty()) {
            measured.sort(Comparator.comparingDouble(Measured::syncMs).reversed());
            var message =
                    "A sync takes %s."
                            .formatted(
                                    NameLists.abbreviate(
                                            measured.stream().map(Measured::text).toList()));
            findings.add(
                    measured.getFirst().syncMs() < WARNING_MS
                            ? Check.SYNCS.ok(message)
                            : Check.SYNCS.warning(
                                    message,
                                    "Writes with acks=all wait for these syncs: use faster disks, or remove other load from them."));
        }
        return findings;
    }
}
