package io.moldau.chaos.sim.group;

import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.metadata.PartitionId;
import java.util.function.BiConsumer;

/// The poll loop of a member that has a member epoch and receives its assignment in heartbeat
/// responses. The consumer and streams protocols use the same epochs to join and to leave.
abstract class SimHeartbeatMember extends SimConsumerGroupMember {
    int epoch = ConsumerHeartbeat.JOINING;
    private boolean heartbeatInFlight;

    SimHeartbeatMember(
            SimGroup<?> group,
            BiConsumer<SimConsumerGroupMember, PartitionId> onAcquired,
            GroupMemberContext context) {
        super(group, onAcquired, context);
    }

    /// Does the work of one poll.
    ///
    /// @param revokes whether the member first revokes what is no longer assigned to it
    abstract void process(boolean revokes);

    /// Sends a heartbeat. The response must call [#onHeartbeatCompleted()].
    abstract void sendHeartbeat();

    /// @param leaveEpoch the member epoch that indicates a permanent or a temporary leave
    abstract void sendLeaveHeartbeat(int leaveEpoch);

    /// The member generates its own ID (KIP-1082).
    @Override
    String memberId() {
        return processName();
    }

    @Override
    int generation() {
        return epoch;
    }

    @Override
    boolean usesMemberEpochs() {
        return true;
    }

    @Override
    void poll() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = random.chance(0.5);
        if (commitsFirst) {
            commit();
        }
        process(random.chance(0.7));
        if (!heartbeatInFlight) {
            heartbeatInFlight = true;
            sendHeartbeat();
        }
        if (!commitsFirst) {
            commit();
        }
        fetchOffsetsIfNeeded();
    }

    void onHeartbeatCompleted() {
        heartbeatInFlight = false;
    }

    @Override
    public void onDisconnected() {
        super.onDisconnected();
        heartbeatInFlight = false;
    }

    @Override
    void sendLeave() {
        boolean isTemporary = instanceId().isPresent() && random.chance(0.7);
        sendLeaveHeartbeat(
                isTemporary ? ConsumerHeartbeat.LEAVING_TEMPORARILY : ConsumerHeartbeat.LEAVING);
    }
}
