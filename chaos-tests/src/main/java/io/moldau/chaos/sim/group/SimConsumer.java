package io.moldau.chaos.sim.group;

import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.metadata.PartitionId;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.Errors;

/// A member that uses the consumer protocol (KIP-848). It sends heartbeats, consumes its assigned
/// partitions from the committed offsets, commits, and revokes partitions after a random delay. It
/// trusts the coordinator's responses.
///
/// An instance represents one process, and is replaced after a crash.
final class SimConsumer extends SimReader {
    private final Reports reports;
    private int epoch = Heartbeat.JOINING;

    private boolean beating;

    SimConsumer(
            SimGroup<?> group,
            BiConsumer<SimReader, PartitionId> onTaken,
            Optional<String> instance,
            String process,
            Luck luck) {
        super(group, onTaken, instance, process, luck);
        reports = new Reports(group, this);
    }

    // ---- accessors ----

    /// The member generates its own ID (KIP-1082).
    @Override
    String memberId() {
        return process();
    }

    @Override
    int generation() {
        return epoch;
    }

    // ---- poll loop ----

    @Override
    void act() {
        // A member that resumes after a pause may commit before it learns of a rebalance.
        boolean commitsFirst = luck.chance(0.5);
        if (commitsFirst) {
            commit();
        }
        if (luck.chance(0.7)) {
            letGo();
        }
        beat();
        if (!commitsFirst) {
            commit();
        }
        read();
    }

    @Override
    public void onDisconnected() {
        super.onDisconnected();
        beating = false;
        reports.tellAllAgain();
    }

    @Override
    void sayGoodbye() {
        boolean comesBack = instance().isPresent() && luck.chance(0.7);
        reports.leave(comesBack ? Heartbeat.AWAY : Heartbeat.LEAVING);
    }

    // ---- heartbeats and assignment ----

    private void beat() {
        if (!beating) {
            beating = true;
            reports.beat(
                    owned(),
                    answer -> {
                        beating = false;
                        onAnswer(answer);
                    });
        }
    }

    private void onAnswer(Answer answer) {
        if (answer.error() == Errors.NONE) {
            epoch = answer.memberEpoch();
            answer.assignment().ifPresent(this::take);
        } else {
            onError(answer.error());
        }
    }

    /// Revokes all partitions and rejoins with the next heartbeat.
    private void beginAnew() {
        note("is fenced in epoch", epoch);
        epoch = Heartbeat.JOINING;
        putDownAll();
        reports.tellAllAgain();
    }

    @Override
    void onError(Errors error) {
        switch (error) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> contact.close();
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> beginAnew();
            // These errors are fatal for Kafka's clients. The application then starts a new
            // process.
            case FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND -> crash();
            case UNRELEASED_INSTANCE_ID -> reports.tellAllAgain();
            default -> throw group.unexpected(process(), error);
        }
    }
}
