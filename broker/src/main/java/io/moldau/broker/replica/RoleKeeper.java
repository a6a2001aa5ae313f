package io.moldau.broker.replica;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.disk.Room;
import io.moldau.metadata.PartitionImage;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the role of one replica and performs the transitions between roles. Confined to the
/// partition's shard thread.
final class RoleKeeper implements RoleOwner {
    private static final Logger LOGGER = LoggerFactory.getLogger(RoleKeeper.class);
    private static final int NO_EPOCH = -1;
    private static final long SOON_MS = 60;

    private final ReplicaContext context;
    private final LogKeeper keeper;
    private final HighWatermark highWatermark;
    private final ReplicaListener listener;
    private final LeaderSide leaderSide;
    private final Retreat retreat;
    private volatile PartitionView view;
    private Role role;
    private @Nullable PartitionView taking;
    private boolean ended;

    RoleKeeper(
            ReplicaContext context,
            LogKeeper keeper,
            HighWatermark highWatermark,
            ReplicaListener listener,
            PartitionView view) {
        this.context = context;
        this.keeper = keeper;
        this.highWatermark = highWatermark;
        this.listener = listener;
        this.view = view;
        this.leaderSide = new LeaderSide(context, keeper, this::role);
        this.retreat = new Retreat(context, keeper, this::view);
        this.role = isLoneLeader(view.image()) ? lone(view.image()) : new Role.Offline(NO_EPOCH);
    }

    private Role lone(PartitionImage image) {
        return new Role.Lone(image.leaderEpoch(), keeper, highWatermark);
    }

    /// May be called from any thread.
    @Override
    public PartitionView view() {
        return view;
    }

    /// Stores new metadata, which [#take()] applies later. May be called from any thread.
    void onNews(PartitionView next) {
        view = next;
    }

    Role role() {
        return role;
    }

    LeaderSide leaderSide() {
        return leaderSide;
    }

    /// Returns true if the replica was removed from this node.
    boolean isEnded() {
        return ended;
    }

    /// Returns the latest leader epoch in which any leader can have written to the log that is
    /// being opened.
    int newestEpoch() {
        if (taking != null) {
            return taking.image().leaderEpoch();
        }
        return role.leads() ? role.leaderEpoch() : view.image().leaderEpoch();
    }

    /// Transitions to the role that the latest metadata assigns, or updates the current role if it
    /// continues.
    void take() {
        if (ended) {
            return;
        }
        var next = view;
        var last = role;
        check(
                next.image().leaderEpoch() >= last.leaderEpoch(),
                "leader epoch %s is lower than the previous epoch %s",
                next.image().leaderEpoch(),
                last.leaderEpoch());
        if (goesOn(last, next.image())) {
            last.onMetadata(next);
        } else {
            last.end();
            taking = next;
            try {
                role = roleIn(next.image());
            } finally {
                taking = null;
            }
            if (!(role instanceof Role.Offline)) {
                retreat.onUsable();
            }
            tell(last);
            role.begin(next);
            listener.onRoleBegun();
        }
        leaderSide.onRole();
        retreat.tick(role);
    }

    private void tell(Role last) {
        if (keeper.isOpen()) {
            keeper.log().standAlone(standsAlone());
        }
        listener.onRoleTaken(last.leads());
    }

    /// Returns true if no other replica can lead: this is the only replica, or it leads despite
    /// corruption.
    boolean standsAlone() {
        return role instanceof Role.Lone || (role.leads() && keeper.damage() != null);
    }

    private boolean goesOn(Role last, PartitionImage image) {
        return switch (last) {
            case Role.Offline _ -> false;
            case Role.Lone(var epoch, _, _) -> isLoneLeader(image) && image.leaderEpoch() == epoch;
            case LeaderRole leader ->
                    image.leader() == context.nodeId()
                            && image.leaderEpoch() == leader.leaderEpoch()
                            && !isLoneLeader(image);
            case FollowerRole follower -> image.leader() == follower.leaderId();
        };
    }

    private Role roleIn(PartitionImage image) {
        if (isLoneLeader(image)) {
            return lone(image);
        }
        if (image.leader() == PartitionImage.NO_LEADER
                || !context.peers().knowThisNode()
                || retreat.forbids(image)) {
            return new Role.Offline(image.leaderEpoch());
        }
        if (image.leader() != context.nodeId() && keeper.isAwaited()) {
            return new Role.Offline(
                    image.leaderEpoch()); // No request needs the follower yet.
        }
        try {
            keeper.log(); // Corruption is known only once the log is open.
            if (retreat.forbids(image) || retreat.isBelieved(image)) {
                return new Role.Offline(image.leaderEpoch());
            }
            if (image.leader() == context.nodeId()) {
                return new LeaderRole(context, keeper, highWatermark, this, listener, image);
            }
            if (keeper.damage() != null) {
                keeper.repair(); // It is outside the ISR and ELR, and another node leads.
                highWatermark.onCut();
            }
            return new FollowerRole(context, keeper, highWatermark, this, listener, image);
        } catch (KafkaStorageException e) {
            LOGGER.atWarn().addKeyValue("partition", context).setCause(e).log("replica is offline: log is unavailable");
            return new Role.Offline(image.leaderEpoch());
        }
    }

    private boolean isLoneLeader(PartitionImage image) {
        return image.leader() == context.nodeId()
                && image.replicas().size() == 1
                && image.replicas().getFirst() == context.nodeId();
    }

    /// Called when the asynchronous open has finished. A role transition may have been waiting for
    /// it.
    void onLogAwaited() {
        keeper.guarded(role instanceof Role.Offline ? this::take : keeper::log);
    }

    /// Called when the other nodes have become available, so that this replica can lead or follow.
    void meetPeers() {
        if (role instanceof Role.Offline) {
            keeper.guarded(this::take);
        }
    }

    /// Runs the periodic checks. A replica that is offline after a disk failure retries its
    /// transition.
    void tick() {
        keeper.guarded(() -> {
            if (!(role instanceof Role.Offline)) {
                role.tick();
            } else if (view.image().leader() != PartitionImage.NO_LEADER) {
                take();
            }
            retreat.tick(role);
        });
    }

    @Override
    public void tickSoon() {
        tickIn(SOON_MS);
    }

    @Override
    public void tickIn(long delayMs) {
        context.shard().schedule(Math.max(SOON_MS, delayMs), this::tick);
    }

    /// Takes the replica offline after a log failure. A sole replica keeps its role, because it can
    /// resume without any other node once the disk is back.
    ///
    /// @param lost whether acknowledged records may have been lost
    void onLogFailed(boolean lost) {
        if (!(role instanceof Role.Lone) && !ended) {
            retreat.onFailed(role, lost);
            goOffline();
        }
    }

    /// Takes the replica offline after corruption was detected. A sole replica keeps serving the
    /// intact records.
    void onLogDamaged() {
        if (role instanceof Role.Lone) {
            keeper.onDamageKnown(); // There is no other replica to inform.
        } else if (!ended) {
            retreat.onDamaged();
            goOffline();
        }
    }

    @Override
    public void onFull() {
        onRoom(Room.CRITICAL);
    }

    /// Handles a change of the free space level. On a full disk, a follower stops replicating and a
    /// leader resigns.
    void onRoom(Room room) {
        if (ended) {
            return;
        }
        if (room == Room.CRITICAL && role instanceof FollowerRole) {
            goOffline();
        } else if (room != Room.CRITICAL && role instanceof Role.Offline) {
            keeper.guarded(this::take);
        } else {
            retreat.tick(role);
        }
    }

    private void goOffline() {
        if (taking != null) {
            return; // The transition in progress takes the failure into account.
        }
        var last = role;
        last.end();
        role = new Role.Offline(last.leaderEpoch());
        tell(last);
        retreat.tick(role);
    }

    /// Ends the current role permanently, because the replica was removed from this node.
    void end() {
        role.end();
        role = new Role.Offline(role.leaderEpoch());
        ended = true;
    }
}
