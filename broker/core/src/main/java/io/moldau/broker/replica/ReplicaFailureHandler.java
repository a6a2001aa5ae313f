package io.moldau.broker.replica;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.metadata.PartitionImage;
import java.util.function.Supplier;

/// Handles a replica whose log has failed, is corrupt or is on a full disk. The replica leaves the
/// ISR immediately, and resigns leadership if another replica is eligible. Confined to the
/// partition's shard thread.
///
/// The request is repeated on every tick for as long as it would have an effect, because an
/// eligible replica may come back only after the disk has failed.
final class ReplicaFailureHandler {
    private static final int NONE = -1;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final Supplier<PartitionView> view;
    private boolean failed;
    private int failedEpoch = NONE;

    /// The last leader epoch in which this replica may have acknowledged records that it no longer
    /// has.
    private int suspectEpoch = NONE;

    /// The leader epoch in which this replica first tried to resign because its disk was full, or
    /// [#NONE] while the disk has space.
    private int diskFullEpoch = NONE;

    /// @param view supplies the latest metadata
    ReplicaFailureHandler(
            ReplicaContext context, ReplicaLogHandle logHandle, Supplier<PartitionView> view) {
        this.context = context;
        this.logHandle = logHandle;
        this.view = view;
    }

    /// Called when the log has failed.
    ///
    /// @param mayHaveLostRecords whether acknowledged records may have been lost
    void onFailed(ReplicaRole role, boolean mayHaveLostRecords) {
        failed = true;
        if (mayHaveLostRecords) {
            markSuspect();
        }
        if (role.isLeader()) {
            failedEpoch = role.leaderEpoch();
        }
    }

    /// Called when the log has corrupt records, which may have been acknowledged.
    void onCorrupted() {
        markSuspect();
        var image = view.get().image();
        if (image.leader() == context.nodeId()) {
            failedEpoch = image.leaderEpoch();
        }
    }

    private void markSuspect() {
        suspectEpoch = Math.max(suspectEpoch, view.get().image().leaderEpoch());
    }

    /// Called when the log is usable again and the replica has become a leader or follower.
    void onUsable() {
        failed = false;
        suspectEpoch = NONE;
        logHandle.onCorruptionReported();
    }

    /// Returns true if this replica must stay offline. It must not resume leadership in the epoch
    /// in which its log failed: recovery may have changed the log, and followers cannot detect
    /// divergence within one epoch. A follower whose log is corrupt or has lost records must leave
    /// the ISR and ELR before it truncates or replicates again.
    boolean mustStayOffline(PartitionImage image) {
        return image.leader() == context.nodeId()
                ? image.leaderEpoch() == failedEpoch || hasUnreportedLoss(image)
                : isDiskFull() || (isSuspect() && isInIsrOrElr(image));
    }

    /// Returns true if the leader may still rely on this replica's acknowledgements of lost
    /// records, and could add the replica to the ISR because of them. Acknowledgements do not carry
    /// over to the next leader epoch.
    boolean mayHaveStaleAcks(PartitionImage image) {
        return image.leader() != context.nodeId()
                && image.leader() != PartitionImage.NO_LEADER
                && image.leaderEpoch() <= suspectEpoch;
    }

    /// Returns true if this replica may have been elected on the strength of records that it no
    /// longer has. Either it was a follower when it detected the loss, or its report was rejected
    /// because the leader epoch had changed. After an accepted report, it is elected only if no
    /// other replica is in the ISR or ELR.
    private boolean hasUnreportedLoss(PartitionImage image) {
        boolean hasOtherCandidates = image.isr().size() > 1 || !image.elr().isEmpty();
        return suspectEpoch > failedEpoch || (suspectEpoch != NONE && hasOtherCandidates);
    }

    /// Returns true while a failure restricts the roles that this replica may take.
    boolean hasPendingFailure() {
        return failed || suspectEpoch != NONE;
    }

    /// Returns false if [#tick] has nothing to do until the log or its disk changes its state.
    boolean needsTicks() {
        return failed || isSuspect() || isDiskFull() || diskFullEpoch != NONE;
    }

    private boolean isSuspect() {
        return suspectEpoch != NONE || logHandle.corruption() != null;
    }

    private boolean isInIsrOrElr(PartitionImage image) {
        return image.isr().contains(context.nodeId()) || image.elr().contains(context.nodeId());
    }

    private boolean isDiskFull() {
        return logHandle.diskSpaceLevel() == DiskSpaceLevel.CRITICAL;
    }

    /// Asks the quorum to remove this replica from the ISR, if that is needed.
    void tick(ReplicaRole role) {
        if (!isDiskFull()) {
            diskFullEpoch = NONE;
        }
        if (role instanceof ReplicaRole.SoleReplica || !(failed || isSuspect() || isDiskFull())) {
            return;
        }
        var image = view.get().image();
        boolean mayBeAddedToIsr = mayHaveStaleAcks(image) && !logHandle.hasFailed();
        if (!isInIsrOrElr(image) && !mayBeAddedToIsr) {
            return;
        }
        boolean isLeader = image.leader() == context.nodeId();
        if (isLeader && isReelectedWithFullDisk(image)) {
            return;
        }
        if (isLeader && hasUnreportedLoss(image)) {
            failedEpoch = image.leaderEpoch();
        }
        boolean needsNewEpoch = isLeader && image.leaderEpoch() == failedEpoch;
        context.peers()
                .leaveIsr(
                        context.topicId(), context.name().partition(), isSuspect(), needsNewEpoch);
    }

    /// Returns true if this replica is the leader again after it tried to resign because of a full
    /// disk, which means that the other replicas have no more space. It then stays the leader.
    /// Otherwise leadership would move back and forth as fast as the quorum commits.
    private boolean isReelectedWithFullDisk(PartitionImage image) {
        if (failed || isSuspect()) {
            return false;
        }
        if (diskFullEpoch == NONE) {
            diskFullEpoch = image.leaderEpoch();
        }
        return image.leaderEpoch() > diskFullEpoch;
    }
}
