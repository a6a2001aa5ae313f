package io.moldau.broker.tiering;

import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.MoveStart;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Submits the commands of tiered storage. A rejection fails the future with an `ApiException`.
public record LogCommands(MetadataStore metadata, SegmentReader reader) {
    CompletableFuture<Outcome> submit(TieredLog log, int leaderEpoch, LogChange.Builder change) {
        return submit(
                TieringChange.newBuilder()
                        .setLog(
                                change.setTopicId(log.getTopicId())
                                        .setGeneration(log.getGeneration())
                                        .setPartition(log.getPartition())
                                        .setLeaderEpoch(leaderEpoch)));
    }

    CompletableFuture<Outcome> submit(TieringChange.Builder change) {
        return submit(metadata, Role.NONE, change);
    }

    public static CompletableFuture<Outcome> submit(
            MetadataStore metadata, Role role, TieringChange.Builder change) {
        return metadata.submit(role, new ChangeTiering(change.build()))
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Rejected(var error, var message)) {
                        throw error.exception(message);
                    }
                    return outcome;
                });
    }

    /// Returns the change that moves the start offset. Blocks unless `offset` is at least the log's
    /// end offset.
    LogChange.Builder moveStart(TieredLog log, long offset) throws IOException {
        if (offset >= log.getEndOffset()) {
            return dropUpTo(offset);
        }
        var oldest = reader.segmentAt(log, offset);
        int epoch = SegmentHistory.epochAt(reader.epochs(log), offset);
        return LogChange.newBuilder()
                .setMoveStart(
                        MoveStart.newBuilder().setOffset(offset).setOldest(oldest).setEpoch(epoch));
    }

    /// Returns the change that moves the start offset past all segments.
    static LogChange.Builder dropUpTo(long offset) {
        return LogChange.newBuilder().setMoveStart(MoveStart.newBuilder().setOffset(offset));
    }
}
