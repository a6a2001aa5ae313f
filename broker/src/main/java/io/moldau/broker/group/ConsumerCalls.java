package io.moldau.broker.group;

import io.moldau.broker.coordinator.Commands;
import io.moldau.broker.coordinator.Slots;
import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupView;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.group.consumer.RegexQuery;
import io.moldau.broker.group.consumer.ResolvedRegex;
import io.moldau.broker.group.consumer.Topics;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Processes consumer protocol (KIP-848) requests for the groups of one coordinator shard. Must be
/// called on its serial executor.
final class ConsumerCalls {
    private final GroupTable table;
    private final Slots<GroupSlot> slots;
    private final GroupSaves saves;
    private final Chronicler chronicler;
    private final Supplier<Topics> topics;

    ConsumerCalls(
            GroupTable table,
            Slots<GroupSlot> slots,
            GroupSaves saves,
            Chronicler chronicler,
            Supplier<Topics> topics) {
        this.table = table;
        this.slots = slots;
        this.saves = saves;
        this.chronicler = chronicler;
        this.topics = topics;
    }

    /// Removes the members that have timed out.
    void expire(GroupSlot slot, ConsumerHost host) {
        host.group.expire(table.nowMs());
        follow(slot, host);
    }

    /// Records new rebalances, then downgrades the group or saves its changes. Must be called after
    /// every step.
    void follow(GroupSlot slot, ConsumerHost host) {
        chronicler.tell(slot.id(), host.group.takeEpisodes());
        if (slots.holds(slot) && isToBecomeClassic(slot, host)) {
            becomeClassic(slot, host);
        } else {
            saves.saveMembers(slot, host);
            slots.settle(slot);
        }
    }

    // ---- migration ----

    private boolean isToBecomeClassic(GroupSlot slot, ConsumerHost host) {
        return host.group.classics().areAmongThemselves()
                && table.consumerSettings(slot.id()).migration().allowsDowngrade();
    }

    /// Converts the group to a classic group after its last consumer protocol member has left.
    private void becomeClassic(GroupSlot slot, ConsumerHost host) {
        var known = host.group.view();
        var image = Migration.downgraded(known, topics.get(), table.nowMs());
        var generations =
                known.members().stream()
                        .map(ConsumerGroupView.Member::known)
                        .collect(Collectors.toMap(m -> m.memberId(), m -> m.epoch()));
        var classic = ClassicGroup.movedOver(image, generations, table.settings(), table.nowMs());
        var successor = table.replace(slot, classic);
        var untold = host.untold().take();
        Commands.watch(
                successor,
                saves.save(successor, image)
                        .thenAccept(outcome -> {
                            switch (outcome) {
                                case Outcome.Accepted _ -> untold.tell(_ -> true);
                                case Outcome.Refused(var error, _)
                                        when error == Errors.COORDINATOR_NOT_AVAILABLE ->
                                        untold.failUnknown();
                                case Outcome.Refused _ ->
                                        untold.fail(GroupSlot.elsewhere(slot.id()));
                            }
                        }));
        slots.settle(successor);
    }

    /// Processes a ConsumerGroupHeartbeat for a classic group. A group that does not exist is
    /// represented as an empty classic group.
    private CompletableFuture<Answer> onClassic(
            GroupSlot slot,
            ClassicGroup classic,
            Heartbeat beat,
            @Nullable ResolvedRegex resolved) {
        var groupId = slot.id();
        if (classic.isDead()) {
            return CompletableFuture.completedFuture(ConsumerHost.isBeingDeleted(groupId));
        }
        var settings = table.consumerSettings(groupId);
        if (beat.memberEpoch() != Heartbeat.JOINING) {
            boolean isOfConsumers = Migration.mayUpgrade(classic, settings);
            var answer = ConsumerHost.isToJoin(groupId, isOfConsumers && table.exists(slot));
            slots.settle(slot);
            return slots.whenHeld(slot, answer);
        }
        var obstacle = Migration.upgradeObstacle(classic, settings);
        if (obstacle.isPresent()) {
            return slots.whenHeld(slot, ConsumerHost.cannotUpgrade(groupId, obstacle.get()));
        }
        return upgrade(slot, classic, beat, resolved);
    }

    /// Converts a classic group to a consumer group, which continues to serve the classic members.
    ///
    /// @param joins the heartbeat of the joining member that triggers the upgrade
    private CompletableFuture<Answer> upgrade(
            GroupSlot slot,
            ClassicGroup classic,
            Heartbeat joins,
            @Nullable ResolvedRegex resolved) {
        var upgraded = Migration.upgraded(classic, topics.get(), table.nowMs());
        var settings = table.consumerSettings(slot.id());
        var group = ConsumerGroup.movedOver(upgraded, settings, table.nowMs());
        var answer = group.heartbeat(joins, resolved, topics.get(), settings, table.nowMs());
        if (answer.error() != Errors.NONE) {
            slots.settle(slot);
            return CompletableFuture.completedFuture(answer); // A rejected join upgrades nothing.
        }
        var host = table.host(group);
        var successor = table.replace(slot, host);
        table.step(slot, classic, new GroupEvent.GiveWay());
        var told = host.whenSaved(List.of(joins.memberId()), answer);
        follow(successor, host);
        return told;
    }

    // ---- members ----

    /// The query to resolve before `beat` is processed; empty if the member has no regular
    /// expression or its last result still applies.
    Optional<RegexQuery> regexQuery(String groupId, Heartbeat beat, TopicAuthorizer authorizer) {
        if (beat.memberEpoch() < Heartbeat.JOINING) {
            return Optional.empty();
        }
        return table.read(
                groupId,
                slot -> {
                    var regex =
                            slot.group instanceof ConsumerHost host
                                    ? host.group.regexOf(beat)
                                    : beat.regexOr(Optional.empty());
                    return regex.map(text ->
                                    new RegexQuery(
                                            text,
                                            topics.get(),
                                            authorizer.principal(),
                                            authorizer.aclVersion()))
                            .filter(query ->
                                    !(slot.group instanceof ConsumerHost host
                                            && host.group.hasResolved(beat.memberId(), query)));
                });
    }

    /// Processes a ConsumerGroupHeartbeat.
    CompletableFuture<Answer> heartbeat(
            String groupId, Heartbeat beat, @Nullable ResolvedRegex resolved) {
        var slot = slots.get(groupId);
        if (slot.group instanceof ClassicGroup classic) {
            return onClassic(slot, classic, beat, resolved);
        }
        var host = (ConsumerHost) slot.group;
        if (host.isDead()) {
            return CompletableFuture.completedFuture(ConsumerHost.isBeingDeleted(groupId));
        }
        var answer =
                host.group.heartbeat(
                        beat,
                        resolved,
                        topics.get(),
                        table.consumerSettings(groupId),
                        table.nowMs());
        // The quorum rejects the saves of a deposed coordinator. A response that assigns partitions
        // without a save needs an explicit ownership check instead.
        boolean givesAgain = gives(answer, beat) && host.group.isSaved(beat.memberId());
        var told =
                GroupAnswer.sendsAway(answer.error()) || givesAgain
                        ? slots.whenHeld(slot, answer)
                        : host.whenSaved(List.of(beat.memberId()), answer);
        follow(slot, host);
        return told;
    }

    /// Returns true if the response assigns a partition that is not among the owned partitions in
    /// the heartbeat.
    private static boolean gives(Answer answer, Heartbeat beat) {
        var assigned = answer.assignment().orElse(Set.of());
        return !beat.owned().orElse(assigned).containsAll(assigned);
    }

    /// Returns empty if the group does not exist or is a classic group.
    Optional<ConsumerGroupView> describe(String groupId) {
        var slot = slots.get(groupId);
        var view =
                slot.group instanceof ConsumerHost host
                        ? Optional.of(host.group.view())
                        : Optional.<ConsumerGroupView>empty();
        slots.settle(slot);
        return view;
    }

    /// Validates the member id and epoch of an OffsetFetch request.
    Errors admitFetch(String groupId, @Nullable String memberId, int memberEpoch) {
        var slot = slots.get(groupId);
        var error =
                slot.group instanceof ConsumerHost host
                        ? host.group.offsetFencing().validateFetch(memberId, memberEpoch)
                        : Errors.NONE;
        slots.settle(slot);
        return error;
    }
}
