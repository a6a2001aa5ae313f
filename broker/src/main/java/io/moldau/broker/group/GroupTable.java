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

/// The groups that share one serial executor. It passes events to the groups and performs their
/// effects.
///
/// Must be called on [#strand()]. A group stays loaded while it has members or commands in flight.
/// Other groups exist only in the store and are loaded on demand.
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

    /// May be called from any thread.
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

    /// Passes a classic protocol event to a group of either type.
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
                        chronicler.onJoinCompleted(group.groupId(), rebalanced, nowMs.getAsLong());
            }
        }
        slots.settle(slot);
    }

    /// Sends a response. One that fences the member is sent only after this node has confirmed that
    /// it is still the coordinator.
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

    // ---- administration ----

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

    /// Describes the groups whose state in memory may be newer than in the store.
    List<GroupView> loaded() {
        return slots.all().stream()
                .filter(slot -> slot.hasCommandsInFlight() || !slot.group.isIdle())
                .map(slot -> slot.group.view())
                .toList();
    }

    /// Returns the ids of all loaded groups, including idle ones that an offset commit has loaded.
    Set<String> loadedIds() {
        return slots.all().stream().map(GroupSlot::id).collect(Collectors.toSet());
    }

    // ---- runtime callbacks ----

    /// Loads a group. Its members keep their generation, and their sessions restart.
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

    // ---- group types ----

    /// Returns the group for a JoinGroup request. An empty consumer group is converted to a classic
    /// group, but only once its empty state is saved; otherwise reloading the group would restore
    /// the members that have left.
    private GroupSlot slotToJoin(String groupId) {
        var slot = slots.get(groupId);
        return slot.group instanceof ConsumerHost host && host.isEmpty() && slot.isSaved()
                ? replace(slot, classicSuccessor(host))
                : slot;
    }

    /// Replaces a group with one of the other type.
    GroupSlot replace(GroupSlot slot, Group successor) {
        return slots.replace(slot, new GroupSlot(successor, slot.coordinatorEpoch()));
    }

    /// Creates an empty classic group whose generation continues from the consumer group's epoch.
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

    /// A group with members is never unloaded by its coordinator, so loading one means that the
    /// coordinator has changed.
    private void noteTakeover(String groupId, int epoch, int memberCount) {
        if (memberCount > 0) {
            chronicler.tookOver(groupId, epoch, memberCount, nowMs.getAsLong());
        }
    }

    /// Returns true if the group has or had members, or has committed or pending offsets.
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
