package io.moldau.broker.group;

import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.LeaverOutcome;
import io.moldau.broker.group.GroupAnswer.Left;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.consumer.GenerationMember;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.broker.group.consumer.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;

/// Processes classic protocol requests for a consumer group, which can have classic members during
/// an online migration. Must be called on the coordinator shard's serial executor.
///
/// There is no group-wide join phase and no leader. Each member rejoins when its heartbeat returns
/// `REBALANCE_IN_PROGRESS`, and receives the partitions of its target assignment that no other
/// member owns.
final class ClassicCalls {
    private final GroupTable table;
    private final ConsumerCalls consumers;
    private final Supplier<Topics> topics;

    ClassicCalls(GroupTable table, ConsumerCalls consumers, Supplier<Topics> topics) {
        this.table = table;
        this.consumers = consumers;
        this.topics = topics;
    }

    void step(GroupSlot slot, ConsumerHost host, GroupEvent event) {
        switch (event) {
            case GroupEvent.Join join -> onJoin(slot, host, join);
            case GroupEvent.Sync sync -> onSync(slot, host, sync);
            case GroupEvent.Heartbeat beat -> onHeartbeat(slot, host, beat);
            case GroupEvent.Leave leave -> onLeave(slot, host, leave);
            // These events apply only to classic groups.
            case GroupEvent.Tick _, GroupEvent.Resign _, GroupEvent.GiveWay _ -> {}
            case GroupEvent.Saved _, GroupEvent.NotSaved _ -> {}
        }
        consumers.follow(slot, host);
    }

    /// Sends the response once the members in `about` are saved, so that it remains valid after a
    /// coordinator failover.
    private void answer(
            GroupSlot slot,
            ConsumerHost host,
            Caller caller,
            Set<String> about,
            GroupAnswer answer) {
        var call = (Call<?>) caller;
        var _ =
                host.whenSaved(about, answer)
                        .whenComplete((saved, failure) -> {
                            if (failure == null) {
                                table.answer(slot, call, saved);
                            } else {
                                call.fail(failure);
                            }
                        });
    }

    // ---- JoinGroup ----

    private void onJoin(GroupSlot slot, ConsumerHost host, GroupEvent.Join join) {
        var subscription =
                join.protocols().isEmpty()
                        ? Optional.<ConsumerProtocolSubscription>empty()
                        : Subscriptions.read(join.protocols().getFirst().metadata());
        var error = refusal(host, join, subscription);
        if (error != Errors.NONE) {
            answer(slot, host, join.caller(), Set.of(), Joined.refused(error, join.memberId()));
            return;
        }
        boolean isNew = join.memberId().isEmpty();
        if (isNew && join.idRoundTrip() && join.instanceId().isEmpty()) {
            var required = Joined.refused(Errors.MEMBER_ID_REQUIRED, join.newMemberId());
            answer(slot, host, join.caller(), Set.of(), required);
            return;
        }
        var memberId = isNew ? join.newMemberId() : join.memberId();
        var told =
                host.group.heartbeat(
                        report(join, memberId, subscription.orElseThrow()),
                        null,
                        topics.get(),
                        table.consumerSettings(slot.id()),
                        table.nowMs());
        answer(
                slot,
                host,
                join.caller(),
                Set.of(memberId),
                told.error() == Errors.NONE
                        ? joined(join, memberId, told.memberEpoch())
                        : Joined.refused(told.error(), join.memberId()));
    }

    private Errors refusal(
            ConsumerHost host,
            GroupEvent.Join join,
            Optional<ConsumerProtocolSubscription> subscription) {
        var settings = table.settings();
        if (join.sessionTimeoutMs() < settings.minSessionTimeoutMs()
                || join.sessionTimeoutMs() > settings.maxSessionTimeoutMs()) {
            return Errors.INVALID_SESSION_TIMEOUT;
        }
        if (host.isDead() || host.isEmpty()) { // It will be a classic group shortly.
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var names = join.protocols().stream().map(GroupEvent.Protocol::name).toList();
        if (settings.consumers().migration() == MigrationPolicy.DISABLED
                || !join.protocolType().equals(Subscriptions.CONSUMER)
                || subscription.isEmpty()
                || !host.group.classics().fits(names)) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (join.memberId().isEmpty()) {
            return Errors.NONE;
        }
        var owned = Migration.owned(subscription.get(), topics.get());
        return host.group.classics().admit(join.memberId(), join.instanceId(), owned);
    }

    /// Converts a JoinGroup request to a joining heartbeat with all fields set.
    private Heartbeat report(
            GroupEvent.Join join, String memberId, ConsumerProtocolSubscription subscription) {
        return new Heartbeat(
                memberId,
                Heartbeat.JOINING,
                join.instanceId(),
                Optional.ofNullable(subscription.rackId()),
                join.rebalanceTimeoutMs(),
                Optional.of(List.copyOf(subscription.topics())),
                Optional.of(""),
                Optional.empty(),
                Optional.of(Migration.owned(subscription, topics.get())),
                join.clientId(),
                join.clientHost(),
                Optional.of(Migration.classic(join.sessionTimeoutMs(), join.protocols())));
    }

    private static Joined joined(GroupEvent.Join join, String memberId, int generation) {
        return new Joined(
                Errors.NONE,
                memberId,
                generation,
                Optional.of(Subscriptions.CONSUMER),
                Optional.of(join.protocols().getFirst().name()),
                "",
                false,
                List.of());
    }

    // ---- SyncGroup, Heartbeat and LeaveGroup ----

    private void onSync(GroupSlot slot, ConsumerHost host, GroupEvent.Sync sync) {
        var who = new GenerationMember(sync.memberId(), sync.instanceId(), sync.generation());
        var error =
                host.group.classics().check(who) == Errors.NONE && !hasProtocolOfJoin(host, sync)
                        ? Errors.INCONSISTENT_GROUP_PROTOCOL
                        : host.group.classicSync(who, table.nowMs());
        answer(
                slot,
                host,
                sync.caller(),
                Set.of(sync.memberId()),
                error == Errors.NONE ? synced(host, sync) : Synced.refused(error));
    }

    private static boolean hasProtocolOfJoin(ConsumerHost host, GroupEvent.Sync sync) {
        var joined = host.group.classics().get(sync.memberId()).orElseThrow();
        return sync.protocolType().map(Subscriptions.CONSUMER::equals).orElse(true)
                && sync.protocolName()
                        .map(name ->
                                joined.protocols().stream()
                                        .anyMatch(each -> each.name().equals(name)))
                        .orElse(true);
    }

    private Synced synced(ConsumerHost host, GroupEvent.Sync sync) {
        var said = host.group.classics().get(sync.memberId()).orElseThrow();
        var metadata = said.protocols().getFirst().metadata();
        return new Synced(
                Errors.NONE,
                Optional.of(Subscriptions.CONSUMER),
                sync.protocolName(),
                Assignments.write(host.group.assigned(sync.memberId()), metadata, topics.get()));
    }

    private void onHeartbeat(GroupSlot slot, ConsumerHost host, GroupEvent.Heartbeat beat) {
        var who = new GenerationMember(beat.memberId(), beat.instanceId(), beat.generation());
        var error =
                host.group.classicHeartbeat(
                        who, topics.get(), table.consumerSettings(slot.id()), table.nowMs());
        answer(slot, host, beat.caller(), Set.of(), new Alive(error));
    }

    private void onLeave(GroupSlot slot, ConsumerHost host, GroupEvent.Leave leave) {
        var outcomes = host.group.inOneEpoch(topics.get(), () -> remove(host, leave));
        answer(slot, host, leave.caller(), host.group.unsaved(), new Left(outcomes));
    }

    private List<LeaverOutcome> remove(ConsumerHost host, GroupEvent.Leave leave) {
        var outcomes = new ArrayList<LeaverOutcome>();
        for (var leaver : leave.leavers()) {
            var error =
                    host.group.takeOut(
                            leaver.memberId(),
                            leaver.instanceId(),
                            LeaveRules.kindOf(leaver),
                            LeaveRules.told(leaver),
                            table.nowMs());
            outcomes.add(new LeaverOutcome(leaver.memberId(), leaver.instanceId(), error));
        }
        return outcomes;
    }
}
