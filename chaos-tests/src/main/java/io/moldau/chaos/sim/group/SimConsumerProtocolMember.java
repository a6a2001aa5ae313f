package io.moldau.chaos.sim.group;

import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.metadata.PartitionId;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.Errors;

/// A member that uses the consumer protocol (KIP-848). It sends heartbeats, consumes its assigned
/// partitions from the committed offsets, commits, and revokes partitions after a random delay. It
/// trusts the coordinator's responses.
///
/// An instance represents one process, and is replaced after a crash.
final class SimConsumerProtocolMember extends SimHeartbeatMember {
    private final ConsumerHeartbeatSender heartbeats;

    SimConsumerProtocolMember(
            SimGroup<?> group,
            BiConsumer<SimConsumerGroupMember, PartitionId> onAcquired,
            GroupMemberContext context) {
        super(group, onAcquired, context);
        heartbeats = new ConsumerHeartbeatSender(group, this);
    }

    // ---- poll loop ----

    @Override
    void process(boolean revokes) {
        if (revokes) {
            revokeUnassigned();
        }
    }

    @Override
    public void onDisconnected() {
        super.onDisconnected();
        heartbeats.resetSentFields();
    }

    @Override
    void sendLeaveHeartbeat(int leaveEpoch) {
        heartbeats.leave(leaveEpoch);
    }

    // ---- heartbeats and assignment ----

    @Override
    void sendHeartbeat() {
        heartbeats.heartbeat(owned(), this::onHeartbeatResponse);
    }

    private void onHeartbeatResponse(ConsumerHeartbeatResult response) {
        onHeartbeatCompleted();
        if (response.error() == Errors.NONE) {
            epoch = response.memberEpoch();
            response.assignment().ifPresent(this::onAssignment);
        } else {
            onError(response.error());
        }
    }

    /// Revokes all partitions and rejoins with the next heartbeat.
    private void onFenced() {
        trace("is fenced in epoch", epoch);
        epoch = ConsumerHeartbeat.JOINING;
        revokeAll();
        heartbeats.resetSentFields();
    }

    @Override
    void onError(Errors error) {
        switch (error) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> connector.close();
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> onFenced();
            // These errors are fatal for Kafka's clients. The application then starts a new
            // process.
            case FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND -> crash();
            case UNRELEASED_INSTANCE_ID -> heartbeats.resetSentFields();
            default -> throw group.unexpected(processName(), error);
        }
    }
}
