package io.moldau.chaos.report;

import io.moldau.chaos.check.RestoreCheckResult;
import java.util.List;

/// The backups of a run, and the checks of those that were restored.
///
/// @param store the name of the S3 server, or `a directory`
/// @param complete the number of complete backups
public record BackupTotals(String store, int complete, List<Restored> restores) {
    /// @param begunSeconds when the backup began, since the start of the run
    /// @param nodes the size of the restored cluster
    public record Restored(String id, long begunSeconds, int nodes, RestoreCheckResult result) {
        @Override
        public String toString() {
            return "%s, from second %s, on %s: %s records, %s transactions, %s open at the cut, %s offsets, %s"
                    .formatted(
                            id,
                            begunSeconds,
                            nodes == 1 ? "1 node" : nodes + " nodes",
                            result.records(),
                            result.transactions(),
                            result.openTransactions(),
                            result.committedOffsets(),
                            result.counts().isEmpty() ? "no anomalies" : result.counts());
        }
    }

    @Override
    public String toString() {
        return "%s complete in %s, %s restored".formatted(complete, store, restores.size());
    }
}
