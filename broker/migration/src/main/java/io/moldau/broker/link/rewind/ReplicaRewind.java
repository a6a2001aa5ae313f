package io.moldau.broker.link.rewind;

import static io.moldau.broker.link.rewind.BatchReader.await;

import io.moldau.broker.partition.RewindLog;
import io.moldau.log.layout.SavedRecords;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.ReportRewinds;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.link.TierCut;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The two steps of one replica in a rewind. Both can be repeated. Blocks.
@NullMarked
record ReplicaRewind(BatchReader reader, RewindTask task, long transactionMsMax) {
    ReportRewinds.Saved save() throws IOException {
        var state = await(reader.log().state());
        var saved =
                new RecordSaver(reader, state, task, state.startOffset(), transactionMsMax).save();
        var report = ReportRewinds.Saved.newBuilder().setRecords(recordsOf(saved));
        long truncateTo = task.getTarget().getTruncateTo();
        if (truncateTo == RewindTable.NO_TRUNCATION) {
            return report.build();
        }
        // An object lists the aborted transactions, so it cannot stay if an outcome changes.
        long changedFrom = changedFrom(saved);
        var tier = state.tier();
        if (tier != null && changedFrom < tier.getEndOffset()) {
            var cut = TierCut.newBuilder();
            if (tier.hasNewest() && changedFrom > tier.getStartOffset()) {
                await(reader.log().segmentBefore(tier, changedFrom)).ifPresent(cut::setNewest);
            }
            report.setTierCut(cut);
        }
        return report.setCompacted(mayHaveReplacedRecords(state, saved)).build();
    }

    /// Returns the number of saved records. The remote log may already have other records, so only
    /// the local ones are read.
    ///
    /// @param mayEmptyLog whether a log that compaction may have damaged can be copied again
    long truncate(boolean mayEmptyLog) throws IOException {
        var state = await(reader.log().state());
        long start = Math.max(state.startOffset(), state.localStartOffset());
        var saved = new RecordSaver(reader, state, task, start, transactionMsMax).save();
        long offset =
                mayEmptyLog && mayHaveReplacedRecords(state, saved)
                        ? 0
                        : task.getTarget().getTruncateTo();
        await(reader.log().truncate(task, offset));
        return recordsOf(saved);
    }

    /// A standby never compacts beyond the target of a promotion.
    private boolean mayHaveReplacedRecords(RewindLog.State state, Optional<SavedRecords> saved) {
        return task.getCopiesAgain()
                && saved.isPresent()
                && state.compactedEnd() > changedFrom(saved);
    }

    private long changedFrom(Optional<SavedRecords> saved) {
        return Math.min(
                task.getTarget().getTruncateTo(),
                saved.map(SavedRecords::firstOffset).orElse(Long.MAX_VALUE));
    }

    private static long recordsOf(Optional<SavedRecords> saved) {
        return saved.map(SavedRecords::records).orElse(0L);
    }
}
