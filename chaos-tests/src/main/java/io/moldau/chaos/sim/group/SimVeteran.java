package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.JoinedMember;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.Errors;

/// A classic protocol member of a group that migrates between the protocols. It rejoins when the
/// coordinator requests it, computes the assignment if it is the leader, and consumes its assigned
/// partitions.
///
/// An eager member revokes all partitions before it joins. A cooperative member (KIP-429) keeps
/// consuming, reports its owned partitions, and rejoins after it has revoked those that are no
/// longer assigned. Static members are always eager: if one crashed before revoking, its
/// replacement would have nothing to revoke, and no member would trigger the second rebalance.
final class SimVeteran extends SimReader {
    private enum Stage {
        OUTSIDE,
        JOINING,
        SYNCING,
        INSIDE
    }

    private final Requests requests;
    private final Shares shares;
    private final boolean isEager;
    private Stage stage = Stage.OUTSIDE;
    private String memberId = "";
    private int generation = -1;

    /// Counts the join attempts. Responses that belong to an earlier attempt are ignored.
    private int attempt;

    private boolean beating;

    SimVeteran(
            SimGroup<?> group,
            BiConsumer<SimReader, PartitionId> onTaken,
            boolean isEager,
            Optional<String> instance,
            String process,
            Luck luck) {
        super(group, onTaken, instance, process, luck);
        requests = new Requests(group, this);
        shares = new Shares(cluster);
        this.isEager = isEager;
    }

    @Override
    String memberId() {
        return memberId;
    }

    @Override
    int generation() {
        return generation;
    }

    @Override
    boolean isSettledSince(long ms) {
        return stage == Stage.INSIDE && super.isSettledSince(ms);
    }

    // ---- poll loop ----

    @Override
    void act() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = luck.chance(0.5);
        if (commitsFirst) {
            commitIfInside();
        }
        switch (stage) {
            case OUTSIDE -> join();
            case JOINING -> {}
            case SYNCING -> beat();
            case INSIDE -> {
                if (luck.chance(0.7) && letGo()) {
                    rejoin();
                } else {
                    beat();
                }
            }
        }
        if (!commitsFirst) {
            commitIfInside();
        }
        read();
    }

    /// Like Kafka's clients, the member does not commit during a rebalance, even if it keeps
    /// consuming.
    private void commitIfInside() {
        if (stage == Stage.INSIDE) {
            commit();
        }
    }

    @Override
    public void onDisconnected() {
        super.onDisconnected();
        beating = false;
        if (stage == Stage.JOINING || stage == Stage.SYNCING) {
            rejoin();
        }
    }

    @Override
    void sayGoodbye() {
        requests.leave();
    }

    private void beat() {
        if (!beating) {
            beating = true;
            int mine = attempt;
            requests.beat(error -> {
                beating = false;
                if (mine == attempt) {
                    onError(error);
                }
            });
        }
    }

    // ---- joining ----

    private void join() {
        stage = Stage.JOINING;
        if (isEager || instance().isPresent()) {
            putDownAll();
        }
        note("joins", generation);
        int mine = ++attempt;
        requests.join(
                List.of(shares.subscription(owned())),
                joined -> {
                    if (mine == attempt) {
                        onJoined(joined);
                    }
                });
    }

    private void onJoined(Joined joined) {
        if (joined.error() == Errors.MEMBER_ID_REQUIRED) {
            memberId = joined.memberId();
            join();
        } else if (joined.error() != Errors.NONE) {
            onError(joined.error());
        } else {
            memberId = joined.memberId();
            generation = joined.generation();
            stage = Stage.SYNCING;
            int mine = attempt;
            requests.sync(
                    isToAssign(joined.members()) ? shares.of(joined.members()) : Map.of(),
                    synced -> {
                        if (mine == attempt) {
                            onSynced(synced);
                        }
                    });
        }
    }

    private static boolean isToAssign(List<JoinedMember> members) {
        return !members.isEmpty();
    }

    private void onSynced(Synced synced) {
        if (synced.error() == Errors.NONE) {
            stage = Stage.INSIDE;
            take(shares.read(synced.assignment()));
        } else {
            onError(synced.error());
        }
    }

    private void rejoin() {
        attempt++;
        stage = Stage.OUTSIDE;
    }

    @Override
    void onError(Errors error) {
        switch (error) {
            case NONE -> {}
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> contact.close();
            case FENCED_INSTANCE_ID -> crash();
            case REBALANCE_IN_PROGRESS -> rejoin();
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION -> {
                note("is fenced in generation", generation);
                memberId = error == Errors.UNKNOWN_MEMBER_ID ? "" : memberId;
                putDownAll();
                rejoin();
            }
            default -> throw group.unexpected(process(), error);
        }
    }
}
