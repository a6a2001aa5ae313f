package io.moldau.broker.tiering;

import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.TieredLog;
import org.jspecify.annotations.Nullable;

/// Collects the segments of a log's first commit, if its replicas may have different records.
/// Confined to the partition's shard thread, and valid for one leader epoch.
///
/// Replicas compact independently, so one can have a value, and another neither the value nor its
/// tombstone. After tiered storage was disabled, they can start at different offsets. A remote log
/// that one began and another continued would have the value without the tombstone, or a gap. So
/// one leader uploads all records in which they can differ, and commits them in one command.
final class FirstCommit {
    private long endOffset;
    private boolean isPlanned;

    /// The committed log with the uploaded segments that wait for the commit.
    private @Nullable TieredLog staged;

    /// Returns the offset that the commit must reach, or 0 if segments are committed one by one.
    long endOffset() {
        return endOffset;
    }

    /// Must be called when the first upload is due. May roll the local log.
    ///
    /// @param wasCompacted whether any replica may have been compacted
    void plan(Leadership leadership, PartitionLog local, boolean wasCompacted, ClusterImage image) {
        var log = leadership.log();

        if (!isPlanned
                && log.getNextNumber() == 0
                && (wasCompacted
                        || image.tieredLogs()
                                .hasDroppedObjects(log.getTopicId(), image.clusterId()))) {
            var tiering = new LogTiering(local);
            // A replica starts at most where the earlier uploads ended, which is within the active
            // segment only if an earlier leader has written to that.
            if (wasCompacted
                    || local.epochOf(tiering.activeStartOffset()).orElse(-1)
                            != leadership.epoch()) {
                local.roll();
            }
            endOffset = tiering.activeStartOffset();
        }
        isPlanned = true;
    }

    /// Returns the log that the next upload continues. No upload may be in flight.
    TieredLog resume(TieredLog committed) {
        if (committed.getNextNumber() > 0) {
            onCommitted();
        }
        if (staged == null
                || !staged.hasNewest()
                || committed.getEndOffset() > staged.getStartOffset()) {
            staged = endOffset > 0 ? committed : null;
        }
        return staged == null ? committed : staged;
    }

    /// Returns the command that is due after an upload, or null if more segments must follow.
    ///
    /// @param uploadedEnd the local records below it are uploaded
    @Nullable CommitSegment add(CommitSegment upload, long uploadedEnd) {
        if (staged == null) {
            return upload;
        }
        var all = TieredLogs.append(staged, upload);
        if (uploadedEnd < endOffset) {
            staged = all;
            return null;
        }
        var command =
                upload.toBuilder()
                        .setFirst(all.getOldest())
                        .setFirstEpoch(all.getStartEpoch())
                        .setMaxTimestampMs(all.getMaxTimestampMs());
        return (all.hasSkipped() ? command.setSkipped(all.getSkipped()) : command).build();
    }

    void onCommitted() {
        endOffset = 0;
        staged = null;
    }

    /// Makes the uploads begin again, after the quorum has rejected the commit.
    void discard() {
        staged = null;
    }
}
