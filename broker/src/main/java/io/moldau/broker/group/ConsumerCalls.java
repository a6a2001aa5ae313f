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

/// What members of KIP-848 ask of the groups of one table. Called by tasks of the table.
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

    /// Time has passed.
    void expire(GroupSlot slot, ConsumerHost host) {
        host.group.expire(table.nowMs());
        follow(slot, host);
    }

    /// After every step: saves what is new, and tells of it.
    void follow(GroupSlot slot, ConsumerHost host) {
        chronicler.tell(slot.id(), host.group.takeEpisodes());
        if (slots.holds(slot) && isToBecomeClassic(slot, host)) {
            becomeClassic(slot, host);
        } else {
            saves.saveMembers(slot, host);
            slots.settle(slot);
        }
    }

    // ---- moving over ----

    private boolean isToBecomeClassic(GroupSlot slot, ConsumerHost host) {
        return host.group.classics().areAmongThemselves()
                && table.consumerSettings(slot.id()).migration().allowsDowngrade();
    }

    /// The last member of KIP-848 is gone: the others agree among themselves again.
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

    /// Somebody of KIP-848 reports to a classic group, or to one that nobody knows.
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

    /// Members of a classic group go on in one of KIP-848, in which they are served as well.
    ///
    /// @param joins whom that is done for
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
            return CompletableFuture.completedFuture(answer); // Nobody moves for that.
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

    /// Takes the report of a member of KIP-848.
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
        // A save would be refused to a node that has been succeeded: without one it has to ask.
        boolean givesAgain = gives(answer, beat) && host.group.isSaved(beat.memberId());
        var told =
                GroupAnswer.sendsAway(answer.error()) || givesAgain
                        ? slots.whenHeld(slot, answer)
                        : host.whenSaved(List.of(beat.memberId()), answer);
        follow(slot, host);
        return told;
    }

    /// Whether the member is to begin to read something, by what it says that it reads.
    private static boolean gives(Answer answer, Heartbeat beat) {
        var assigned = answer.assignment().orElse(Set.of());
        return !beat.owned().orElse(assigned).containsAll(assigned);
    }

    /// Empty for a group that does not exist, or whose members speak the classic protocol.
    Optional<ConsumerGroupView> describe(String groupId) {
        var slot = slots.get(groupId);
        var view =
                slot.group instanceof ConsumerHost host
                        ? Optional.of(host.group.view())
                        : Optional.<ConsumerGroupView>empty();
        slots.settle(slot);
        return view;
    }

    /// Whether a member of KIP-848 may read the group's offsets.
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
