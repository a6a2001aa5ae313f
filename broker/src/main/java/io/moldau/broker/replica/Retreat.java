package io.moldau.broker.replica;

import io.moldau.broker.disk.Room;
import io.moldau.metadata.PartitionImage;
import java.util.function.Supplier;

/// Handles a replica whose log has failed, is corrupt or is on a full disk. The replica leaves the
/// ISR immediately, and resigns leadership if another replica is eligible. Confined to the
/// partition's shard thread.
///
/// The request is repeated on every tick for as long as it would have an effect, because an
/// eligible replica may come back only after the disk has failed.
final class Retreat {
    private static final int NONE = -1;

    private final ReplicaContext context;
    private final LogKeeper keeper;
    private final Supplier<PartitionView> view;
    private boolean failed;
    private int failedEpoch = NONE;

    /// The last leader epoch in which this replica may have acknowledged records that it no longer
    /// has.
    private int doubtfulEpoch = NONE;

    /// The leader epoch in which this replica first tried to resign because its disk was full, or
    /// [#NONE] while the disk has space.
    private int crowdedEpoch = NONE;

    /// @param view supplies the latest metadata
    Retreat(ReplicaContext context, LogKeeper keeper, Supplier<PartitionView> view) {
        this.context = context;
        this.keeper = keeper;
        this.view = view;
    }

    /// Called when the log has failed.
    ///
    /// @param mayHaveLost whether acknowledged records may have been lost
    void onFailed(Role role, boolean mayHaveLost) {
        failed = true;
        if (mayHaveLost) {
            doubt();
        }
        if (role.leads()) {
            failedEpoch = role.leaderEpoch();
        }
    }

    /// Called when the log has corrupt records, which may have been acknowledged.
    void onDamaged() {
        doubt();
        var image = view.get().image();
        if (image.leader() == context.nodeId()) {
            failedEpoch = image.leaderEpoch();
        }
    }

    private void doubt() {
        doubtfulEpoch = Math.max(doubtfulEpoch, view.get().image().leaderEpoch());
    }

    /// Called when the log is usable again and the replica has become a leader or follower.
    void onUsable() {
        failed = false;
        doubtfulEpoch = NONE;
        keeper.onDamageKnown();
    }

    /// Returns true if this replica must stay offline. It must not resume leadership in the epoch
    /// in which its log failed: recovery may have changed the log, and followers cannot detect
    /// divergence within one epoch. A follower whose log is corrupt or has lost records must leave
    /// the ISR and ELR before it truncates or replicates again.
    boolean forbids(PartitionImage image) {
        return image.leader() == context.nodeId()
                ? image.leaderEpoch() == failedEpoch || isUnheard()
                : isFull() || (isDoubtful() && counts(image));
    }

    /// Returns true if the leader may still rely on this replica's acknowledgements of lost
    /// records, and could add the replica to the ISR because of them. Acknowledgements do not carry
    /// over to the next leader epoch.
    boolean isBelieved(PartitionImage image) {
        return image.leader() != context.nodeId()
                && image.leader() != PartitionImage.NO_LEADER
                && image.leaderEpoch() <= doubtfulEpoch;
    }

    /// Returns true if this replica may have been elected on the strength of records that it no
    /// longer has. It was a follower when it detected the loss, and was elected before the quorum
    /// learned of it.
    private boolean isUnheard() {
        return doubtfulEpoch > failedEpoch;
    }

    private boolean isDoubtful() {
        return doubtfulEpoch != NONE || keeper.damage() != null;
    }

    private boolean counts(PartitionImage image) {
        return image.isr().contains(context.nodeId()) || image.elr().contains(context.nodeId());
    }

    private boolean isFull() {
        return keeper.room() == Room.CRITICAL;
    }

    /// Asks the quorum to remove this replica from the ISR, if that is needed.
    void tick(Role role) {
        if (!isFull()) {
            crowdedEpoch = NONE;
        }
        if (role instanceof Role.Lone || !(failed || isDoubtful() || isFull())) {
            return;
        }
        var image = view.get().image();
        boolean mayBeNamed = isBelieved(image) && !keeper.hasFailed();
        if (!counts(image) && !mayBeNamed) {
            return;
        }
        boolean leads = image.leader() == context.nodeId();
        if (leads && isBackForWantOfOthers(image)) {
            return;
        }
        if (leads && isUnheard()) {
            failedEpoch = image.leaderEpoch();
        }
        boolean renewing = leads && image.leaderEpoch() == failedEpoch;
        context.peers()
                .giveUp(context.topicId(), context.name().partition(), isDoubtful(), renewing);
    }

    /// Returns true if this replica is the leader again after it tried to resign because of a full
    /// disk, which means that the other replicas have no more space. It then stays the leader.
    /// Otherwise leadership would move back and forth as fast as the quorum commits.
    private boolean isBackForWantOfOthers(PartitionImage image) {
        if (failed || isDoubtful()) {
            return false;
        }
        if (crowdedEpoch == NONE) {
            crowdedEpoch = image.leaderEpoch();
        }
        return image.leaderEpoch() > crowdedEpoch;
    }
}
