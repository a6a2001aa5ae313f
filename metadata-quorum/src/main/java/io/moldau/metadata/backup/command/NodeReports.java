package io.moldau.metadata.backup.command;

import io.moldau.proto.backup.NodeReport;
import java.util.List;
import java.util.TreeMap;

/// Updates the progress of the nodes in a backup or a restore.
final class NodeReports {
    private NodeReports() {}

    /// A delayed report never replaces the one with which the same process has completed its part.
    static List<NodeReport> with(List<NodeReport> reports, NodeReport report) {
        var byNode = new TreeMap<Integer, NodeReport>();
        reports.forEach(each -> byNode.put(each.getNodeId(), each));
        byNode.merge(
                report.getNodeId(),
                report,
                (before, next) ->
                        before.getNodeEpoch() > next.getNodeEpoch()
                                        || (before.getNodeEpoch() == next.getNodeEpoch()
                                                && before.getComplete())
                                ? before
                                : next);
        return List.copyOf(byNode.values());
    }
}
