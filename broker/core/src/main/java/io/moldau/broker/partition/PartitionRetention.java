package io.moldau.broker.partition;

import io.moldau.broker.partition.append.LinkWriteCheck;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.RewindLimit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Rolls and flushes a replica's log, and deletes the segments that neither consumers nor the
/// object store still need. Confined to the partition's shard thread.
@NullMarked
record PartitionRetention(
        ReplicaContext context,
        Replica replica,
        Supplier<ClusterImage> image,
        LinkWriteCheck linkCheck,
        PartitionTier tier,
        RecordDeleter recordDeleter,
        DeletionLimit deletionLimit) {

    /// Returns true if segments were deleted.
    boolean apply(PartitionLog log, boolean mayRoll) {
        long nowMs = context.clock().wallMs();
        long deletableEnd = Math.min(deletableEnd(log), rewindLimit());
        recordDeleter.followTieredStart();
        replica.followLeaderStart();
        boolean deletedSegments =
                mayRoll
                        ? log.maintain(nowMs, deletableEnd)
                        : log.applyRetention(nowMs, deletableEnd);
        deletionLimit.raiseTo(new LogTiering(log).localExpiredEnd(), tier.state(), log);
        if (deletedSegments) {
            replica.onLogStartAdvanced();
        }
        if (log.flushDue() || log.hasOldRecoveryPoint()) {
            replica.logHandle().startFlush();
        }
        return deletedSegments;
    }

    /// A linked topic follows the source's log start offset instead of its own retention, unless
    /// its records stay in the object store.
    private long deletableEnd(PartitionLog log) {
        return linkCheck.isCopy() && tier.state() == null
                ? 0
                : Math.min(replica.highWatermark(), deletionLimit.offset(tier.state(), log));
    }

    /// Returns how far a follower may advance its log start toward that of the leader.
    long allowedStart(long leaderStartOffset) {
        var log = replica.logHandle().log();
        deletionLimit.raiseTo(leaderStartOffset, tier.state(), log);
        return Math.min(leaderStartOffset, deletionLimit.offset(tier.state(), log));
    }

    /// See [io.moldau.broker.storage.ManagedLog#rewindLimit].
    long rewindLimit() {
        if (replica.view().truncation() != null) {
            return 0;
        }
        var links = image.get().links();
        return links.pairLink() == null
                ? Long.MAX_VALUE
                : RewindLimit.of(links, context.name().topic(), context.name().partition());
    }
}
