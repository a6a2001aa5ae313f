package io.moldau.broker.backup.work;

import io.moldau.proto.backup.NodeReport;
import io.moldau.proto.backup.Report;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts a node's bytes in a backup or a restore, and decides when to report them. Thread-safe.
public final class NodeProgress {
    private final BackupContext context;
    private final NodeReport.Builder report = NodeReport.newBuilder();
    private long dueMs = Long.MIN_VALUE;

    public NodeProgress(BackupContext context) {
        this.context = context;
    }

    public synchronized void update(Consumer<NodeReport.Builder> change) {
        change.accept(report);
    }

    public synchronized void add(long doneBytes, long transferredBytes) {
        report.setDoneBytes(report.getDoneBytes() + doneBytes)
                .setTransferredBytes(report.getTransferredBytes() + transferredBytes);
    }

    /// Returns the report to submit, or null if `committed` has it or it is not due.
    public synchronized @Nullable Report due(
            long subject, long nodeEpoch, List<NodeReport> committed) {
        var current = report.setNodeId(context.nodeId()).setNodeEpoch(nodeEpoch).build();
        long nowMs = context.clock().monotonicMs();
        if (committed.contains(current) || (nowMs < dueMs && !current.getComplete())) {
            return null;
        }
        dueMs = nowMs + context.options().slowTickMs();
        return Report.newBuilder().setSubject(subject).setReport(current).build();
    }
}
