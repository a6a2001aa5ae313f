package io.moldau.broker.group;

import io.moldau.broker.coordinator.Commands;
import io.moldau.broker.coordinator.Protocol;
import io.moldau.broker.coordinator.Seats;
import io.moldau.broker.coordinator.Slots;
import io.moldau.broker.coordinator.Strand;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.Topics;
import io.moldau.broker.group.story.Episode;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// The groups of one strand that this node coordinates: gives each its events, and carries out its
/// effects.
///
/// Called by tasks of its [#strand()]. In memory are the groups that have members, and those that
/// something is under way for; the others are in the store and come back when somebody asks for
/// them.
final class GroupTable implements Protocol<GroupSlot> {
    private final Strand strand;
    private final MetadataStore store;
    private GroupSettings settings;
    private final LongSupplier nowMs;
    private final Slots<GroupSlot> slots;
    private final GroupSaves saves;
    private final Chronicler chronicler = new Chronicler();
    private final OffsetCalls offsets;
    private final ConsumerCalls consumers;
    private final ClassicCalls classics;

    GroupTable(
            Strand strand,
            Seats seats,
            MetadataStore store,
            GroupSettings settings,
            Supplier<Topics> topics,
            LongSupplier nowMs) {
        this.strand = strand;
        this.store = store;
        this.settings = settings;
        this.nowMs = nowMs;
        this.slots = new Slots<>(this, seats, strand, nowMs);
        var commands = new Commands<>(slots, strand, store);
        this.saves = new GroupSaves(slots, commands);
        this.offsets = new OffsetCalls(this, slots, commands, seats, store);
        this.consumers = new ConsumerCalls(this, slots, saves, chronicler, topics);
        this.classics = new ClassicCalls(this, consumers, topics);
    }

    /// Any thread.
    Strand strand() {
        return strand;
    }

    Slots<GroupSlot> slots() {
        return slots;
    }

    void obey(GroupSettings changed) {
        settings = changed;
        slots.all().forEach(slot -> slot.group.obey(changed));
    }

    // ---- members ----

    /// Hands an event to a group of the classic protocol.
    void step(String groupId, GroupEvent event) {
        var slot = event instanceof GroupEvent.Join ? slotToJoin(groupId) : slots.get(groupId);
        switch (slot.group) {
            case ClassicGroup group -> step(slot, group, event);
            case ConsumerHost host -> classics.step(slot, host, event);
        }
    }

    void step(GroupSlot slot, ClassicGroup group, GroupEvent event) {
        for (var effect : group.step(event, nowMs.getAsLong())) {
            switch (effect) {
                case GroupEffect.Answer(var caller, var answer) ->
                        answer(slot, (Call<?>) caller, answer);
                case GroupEffect.Save save -> save(slot, group, save);
                case GroupEffect.Rebalanced rebalanced ->
                        chronicler.rebalanced(group.groupId(), rebalanced, nowMs.getAsLong());
            }
        }
        slots.settle(slot);
    }

    /// Only who is sure to be the coordinator sends anybody away.
    void answer(GroupSlot slot, Call<?> caller, GroupAnswer answer) {
        if (!answer.sendsAway()) {
            caller.complete(answer);
            return;
        }
        Commands.watch(
                slot,
                slots.whenHeld(slot, answer)
                        .handle((held, failure) -> {
                            if (failure == null) {
                                caller.complete(held);
                            } else {
                                caller.fail(elsewhere(slot.id()));
                            }
                            return null;
                        }));
    }

    private void save(GroupSlot slot, ClassicGroup group, GroupEffect.Save save) {
        var before = store.image().group(slot.id());
        chronicler.assigned(before, save.group(), nowMs.getAsLong());
        Commands.watch(
                slot,
                saves.save(slot, save.group())
                        .thenAccept(outcome -> step(slot, group, verdict(save.saveId(), outcome))));
    }

    private static GroupEvent verdict(long saveId, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Refused(var error, _) -> new GroupEvent.NotSaved(saveId, error);
            case Outcome.Accepted _ -> new GroupEvent.Saved(saveId);
        };
    }

    /// What members of KIP-848 ask for.
    ConsumerCalls consumers() {
        return consumers;
    }

    OffsetCalls offsets() {
        return offsets;
    }

    GroupSettings settings() {
        return settings;
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    ConsumerGroupSettings consumerSettings(String groupId) {
        var ofGroup = store.image().configs(new ConfigResource(ConfigResource.Type.GROUP, groupId));
        return ofGroup.isEmpty() ? settings.consumers() : settings.consumers().with(ofGroup);
    }

    // ---- operators ----

    List<Episode> storyOf(String groupId) {
        return chronicler.storyOf(groupId);
    }

    CompletableFuture<Errors> delete(String groupId) {
        var slot = slots.get(groupId);
        if (!exists(slot)) {
            slots.settle(slot);
            return CompletableFuture.completedFuture(Errors.GROUP_ID_NOT_FOUND);
        }
        return delete(slot);
    }

    CompletableFuture<Errors> delete(GroupSlot slot) {
        var error = slot.group.delete();
        if (error != Errors.NONE) {
            slots.settle(slot);
            return CompletableFuture.completedFuture(error);
        }
        return saves.delete(slot)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Refused(var refusal, _) ? refusal : Errors.NONE);
    }

    Optional<GroupView> describe(String groupId) {
        return read(
                groupId, slot -> exists(slot) ? Optional.of(slot.group.view()) : Optional.empty());
    }

    <T> T read(String groupId, Function<GroupSlot, T> what) {
        var slot = slots.get(groupId);
        var read = what.apply(slot);
        slots.settle(slot);
        return read;
    }

    /// The groups that the store does not know as well.
    List<GroupView> loaded() {
        return slots.all().stream()
                .filter(slot -> slot.hasCommandsInFlight() || !slot.group.isIdle())
                .map(slot -> slot.group.view())
                .toList();
    }

    /// The groups in memory, those included that only the last commit left there.
    Set<String> loadedIds() {
        return slots.all().stream().map(GroupSlot::id).collect(Collectors.toSet());
    }

    // ---- on the runtime ----

    /// The members of a group that was another's go on in the same generation, with sessions that
    /// begin anew.
    @Override
    public GroupSlot restore(String groupId, int coordinatorEpoch) {
        return new GroupSlot(saved(groupId), coordinatorEpoch);
    }

    @Override
    public void onTime(GroupSlot slot) {
        switch (slot.group) {
            case ClassicGroup group -> step(slot, group, new GroupEvent.Tick());
            case ConsumerHost host -> consumers.expire(slot, host);
        }
    }

    @Override
    public void onResigned(GroupSlot slot) {
        switch (slot.group) {
            case ClassicGroup group -> step(slot, group, new GroupEvent.Resign());
            case ConsumerHost host -> host.untold().fail(elsewhere(slot.id()));
        }
    }

    @Override
    public RuntimeException elsewhere(String groupId) {
        return GroupSlot.elsewhere(groupId);
    }

    // ---- kinds of groups ----

    /// The group for somebody of the classic protocol who joins: one without members becomes one of
    /// that kind. Not before the store knows that it has none, or they would be back when the group
    /// is read again.
    private GroupSlot slotToJoin(String groupId) {
        var slot = slots.get(groupId);
        return slot.group instanceof ConsumerHost host && host.isEmpty() && slot.isSaved()
                ? replace(slot, classicSuccessor(host))
                : slot;
    }

    /// Puts a group of the other kind in the place of one.
    GroupSlot replace(GroupSlot slot, Group successor) {
        return slots.replace(slot, new GroupSlot(successor, slot.coordinatorEpoch()));
    }

    /// A group without members, whose generations go on from the epochs of the one before.
    private ClassicGroup classicSuccessor(ConsumerHost before) {
        var saved =
                new GroupImage(
                        before.groupId(),
                        before.generation(),
                        Subscriptions.CONSUMER,
                        null,
                        null,
                        nowMs.getAsLong(),
                        List.of());
        return ClassicGroup.restored(saved, settings, nowMs.getAsLong());
    }

    ConsumerHost host(ConsumerGroup group) {
        return new ConsumerHost(group);
    }

    private Group saved(String groupId) {
        var image = store.image();
        var consumers = image.consumerGroup(groupId);
        if (consumers != null) {
            noteTakeover(groupId, consumers.epoch(), consumers.members().size());
            var ofGroup = consumerSettings(groupId);
            return host(ConsumerGroup.restored(consumers, ofGroup, nowMs.getAsLong()));
        }
        var saved = image.group(groupId);
        if (saved == null) {
            return ClassicGroup.empty(groupId, settings, nowMs.getAsLong());
        }
        noteTakeover(groupId, saved.generation(), saved.members().size());
        return ClassicGroup.restored(saved, settings, nowMs.getAsLong());
    }

    /// Groups with members stay in memory: one that comes from the store was another's.
    private void noteTakeover(String groupId, int epoch, int memberCount) {
        if (memberCount > 0) {
            chronicler.tookOver(groupId, epoch, memberCount, nowMs.getAsLong());
        }
    }

    /// Somebody is or was a member, or offsets are committed or pending.
    boolean exists(GroupSlot slot) {
        var groupId = slot.id();
        return slot.group.generation() > 0
                || !slot.group.isIdle()
                || slot.hasCommandsInFlight()
                || store.image().group(groupId) != null
                || store.image().consumerGroup(groupId) != null
                || store.image().transactions().hasPendingOffsets(groupId)
                || !store.offsets().all(groupId).isEmpty();
    }
}
