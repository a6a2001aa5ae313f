package io.moldau.chaos.sim.group;

import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// A classic protocol member of a group that migrates between the protocols. It rejoins when the
/// coordinator requests it, computes the assignment if it is the leader, and consumes its assigned
/// partitions.
///
/// An eager member revokes all partitions before it joins. A cooperative member (KIP-429) keeps
/// consuming, reports its owned partitions, and rejoins after it has revoked those that are no
/// longer assigned. Static members are always eager: if one crashed before revoking, its
/// replacement would have nothing to revoke, and no member would trigger the second rebalance.
final class SimClassicProtocolMember extends SimConsumerGroupMember {
    private enum Stage {
        UNJOINED,
        JOINING,
        SYNCING,
        STABLE
    }

    private final ClassicRequestSender requests;
    private final SimCooperativeAssignor assignor;
    private final boolean isEager;
    private Stage stage = Stage.UNJOINED;
    private String memberId = "";
    private int generation = -1;

    /// Counts the join attempts. Responses that belong to an earlier attempt are ignored.
    private int attempt;

    private boolean heartbeatInFlight;

    SimClassicProtocolMember(
            SimGroup<?> group,
            BiConsumer<SimConsumerGroupMember, PartitionId> onAcquired,
            boolean isEager,
            GroupMemberContext context) {
        super(group, onAcquired, context);
        requests = new ClassicRequestSender(group, this);
        assignor = new SimCooperativeAssignor(cluster);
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
    boolean isStableSince(long ms) {
        return stage == Stage.STABLE && super.isStableSince(ms);
    }

    // ---- poll loop ----

    @Override
    void poll() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = random.chance(0.5);
        if (commitsFirst) {
            commitIfStable();
        }
        switch (stage) {
            case UNJOINED -> join();
            case JOINING -> {}
            case SYNCING -> heartbeat();
            case STABLE -> {
                if (random.chance(0.7) && revokeUnassigned()) {
                    rejoin();
                } else {
                    heartbeat();
                }
            }
        }
        if (!commitsFirst) {
            commitIfStable();
        }
        fetchOffsetsIfNeeded();
    }

    /// Like Kafka's clients, the member does not commit during a rebalance, even if it keeps
    /// consuming.
    private void commitIfStable() {
        if (stage == Stage.STABLE) {
            commit();
        }
    }

    @Override
    public void onDisconnected() {
        super.onDisconnected();
        heartbeatInFlight = false;
        if (stage == Stage.JOINING || stage == Stage.SYNCING) {
            rejoin();
        }
    }

    @Override
    void sendLeave() {
        requests.leave();
    }

    private void heartbeat() {
        if (!heartbeatInFlight) {
            heartbeatInFlight = true;
            int attemptId = attempt;
            requests.heartbeat(error -> {
                heartbeatInFlight = false;
                if (attemptId == attempt) {
                    onError(error);
                }
            });
        }
    }

    // ---- joining ----

    private void join() {
        stage = Stage.JOINING;
        if (isEager || instanceId().isPresent()) {
            revokeAll();
        }
        trace("joins", generation);
        attempt++;
        requests.join(List.of(assignor.subscription(owned())), inThisAttempt(this::onJoined));
    }

    private void onJoined(JoinGroupResult joined) {
        if (joined.error() == Errors.MEMBER_ID_REQUIRED) {
            memberId = joined.memberId();
            join();
        } else if (joined.error() != Errors.NONE) {
            onError(joined.error());
        } else {
            memberId = joined.memberId();
            generation = joined.generation();
            stage = Stage.SYNCING;
            // Only the group leader receives the members.
            requests.sync(
                    joined.members().isEmpty() ? Map.of() : assignor.assign(joined.members()),
                    inThisAttempt(this::onSynced));
        }
    }

    private <T> Consumer<T> inThisAttempt(Consumer<T> callback) {
        int attemptId = attempt;
        return response -> {
            if (attemptId == attempt) {
                callback.accept(response);
            }
        };
    }

    private void onSynced(SyncGroupResult synced) {
        if (synced.error() == Errors.NONE) {
            stage = Stage.STABLE;
            onAssignment(assignor.decodeAssignment(synced.assignment()));
        } else {
            onError(synced.error());
        }
    }

    private void rejoin() {
        attempt++;
        stage = Stage.UNJOINED;
    }

    @Override
    void onError(Errors error) {
        switch (error) {
            case NONE -> {}
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> connector.close();
            case FENCED_INSTANCE_ID -> crash();
            case REBALANCE_IN_PROGRESS -> rejoin();
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION -> {
                trace("is fenced in generation", generation);
                memberId = error == Errors.UNKNOWN_MEMBER_ID ? "" : memberId;
                revokeAll();
                rejoin();
            }
            default -> throw group.unexpected(processName(), error);
        }
    }
}
