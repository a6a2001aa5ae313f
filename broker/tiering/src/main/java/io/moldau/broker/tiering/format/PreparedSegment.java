package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;

/// Verified local records that are about to become an object.
public record PreparedSegment(RemoteSegment segment, SegmentIndex index) {
    /// What an index says about its upload.
    ///
    /// @param pendingPredecessors the segments before it that are still being uploaded or committed
    public record Header(String topic, int leaderEpoch, long nonce, int pendingPredecessors) {}

    /// Returns the command that commits the object.
    public CommitSegment commit() {
        return CommitSegment.newBuilder()
                .setSegment(segment)
                .setFirstEpoch(SegmentHistory.epochAt(index, segment.getStartOffset()))
                .build();
    }
}
