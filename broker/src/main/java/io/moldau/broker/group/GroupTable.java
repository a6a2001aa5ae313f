package io.moldau.broker.group;

import io.moldau.broker.coordinator.Seats;
import io.moldau.broker.coordinator.Serial;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.Topics;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Timer;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;

/// The groups of one shard that this node coordinates: gives each its events, carries out its
/// effects and keeps its timer.
///
/// Every method but [#execute] is called by a task of its own, and those run one after the other.
/// In memory are the groups that have members, and those that something is under way for; the
/// others are in the store and come back when somebody asks for them.
final class GroupTable implements Executor {
    private final Shard shard;
    private final Serial serial;
    private final Seats seats;
    private final MetadataStore store;
    private GroupSettings settings;
    private final LongSupplier nowMs;
    private final Commands commands;
    private final Chronicler chronicler = new Chronicler();
    private final OffsetCalls offsets;
    private final ConsumerCalls consumers;
    private final ClassicCalls classics;
    private final Map<String, GroupSlot> slots = new HashMap<>();

    GroupTable(
            Shard shard,
            Seats seats,
            MetadataStore store,
            GroupSettings settings,
            Supplier<Topics> topics,
            LongSupplier nowMs) {
        this.shard = shard;
        this.seats = seats;
        this.serial = new Serial(shard);
        this.store = store;
        this.settings = settings;
        this.nowMs = nowMs;
        this.commands = new Commands(this, store);
        this.offsets = new OffsetCalls(this, commands, seats, store);
        this.consumers = new ConsumerCalls(this, commands, seats, chronicler, topics);
        this.classics = new ClassicCalls(this, consumers, topics);
    }

    /// Runs `task` here and now if nothing else runs, or else after what does.
    @Override
    public void execute(Runnable task) {
        serial.execute(task);
    }

    /// Runs `task` later, on the shard's thread: for callers that have better things to do.
    void executeLater(Runnable task) {
        shard.execute(() -> serial.execute(task));
    }

    Timer schedule(long delayMs, Runnable task) {
        return shard.schedule(delayMs, () -> serial.execute(task));
    }

    void repeat(LongSupplier pauseMs, Runnable task) {
        shard.repeat(pauseMs, () -> serial.execute(task));
    }

    void obey(GroupSettings changed) {
        settings = changed;
        slots.values().forEach(slot -> slot.group.obey(changed));
    }

    // ---- members ----

    /// Hands an event to a group of the classic protocol.
    void step(String groupId, GroupEvent event) {
        var slot = event instanceof GroupEvent.Join ? slotToJoin(groupId) : slot(groupId);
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
        settle(slot);
    }

    /// A node that has been succeeded, and has not heard of it, does not know who has joined since:
    /// before anybody is sent away it makes sure that it is the coordinator.
    void answer(GroupSlot slot, Call<?> caller, GroupAnswer answer) {
        if (!answer.sendsAway()) {
            caller.complete(answer);
            return;
        }
        Commands.watch(
                slot,
                seats.stillHolds(slot.groupId(), slot.coordinatorEpoch)
                        .thenAccept(isHere -> {
                            if (isHere) {
                                caller.complete(answer);
                            } else {
                                caller.fail(GroupSlot.elsewhere(slot.groupId()));
                            }
                        }));
    }

    private void save(GroupSlot slot, ClassicGroup group, GroupEffect.Save save) {
        var before = store.image().group(slot.groupId());
        chronicler.assigned(before, save.group(), nowMs.getAsLong());
        Commands.watch(
                slot,
                commands.change(slot, new SaveGroup(save.group(), slot.coordinatorEpoch))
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
        var slot = slot(groupId);
        if (!exists(slot)) {
            settle(slot);
            return CompletableFuture.completedFuture(Errors.GROUP_ID_NOT_FOUND);
        }
        return delete(slot);
    }

    CompletableFuture<Errors> delete(GroupSlot slot) {
        var error = slot.group.delete();
        if (error != Errors.NONE) {
            settle(slot);
            return CompletableFuture.completedFuture(error);
        }
        return commands.change(slot, new DeleteGroup(slot.groupId(), slot.coordinatorEpoch))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Refused(var refusal, _) ? refusal : Errors.NONE);
    }

    Optional<GroupView> describe(String groupId) {
        return read(
                groupId, slot -> exists(slot) ? Optional.of(slot.group.view()) : Optional.empty());
    }

    <T> T read(String groupId, Function<GroupSlot, T> what) {
        var slot = slot(groupId);
        var read = what.apply(slot);
        settle(slot);
        return read;
    }

    /// The groups that the store does not know as well.
    List<GroupView> loaded() {
        return slots.values().stream()
                .filter(slot -> slot.inFlight.get() > 0 || !slot.group.isIdle())
                .map(slot -> slot.group.view())
                .toList();
    }

    /// The groups in memory, those included that only the last commit left there.
    Set<String> loadedIds() {
        return Set.copyOf(slots.keySet());
    }

    /// Lets go of groups that others coordinate by now, and brings those to life that have members
    /// and have come here, so that their sessions can expire. Their members go on in the same
    /// generation, with sessions that begin anew.
    ///
    /// @param withMembers groups of this table
    void follow(List<String> withMembers) {
        List.copyOf(slots.values()).forEach(this::resignIfElsewhere);
        for (var groupId : withMembers) {
            if (seats.isHere(groupId)) {
                settle(slot(groupId));
            }
        }
    }

    /// False for one that was let go of.
    boolean holds(GroupSlot slot) {
        return slot.equals(slots.get(slot.groupId()));
    }

    private void resignIfElsewhere(GroupSlot slot) {
        if (slot.coordinatorEpoch != seats.epochOf(slot.groupId())) {
            resign(slot);
        }
    }

    /// Sends everybody who waits away.
    void resign() {
        List.copyOf(slots.values()).forEach(this::resign);
    }

    private void resign(GroupSlot slot) {
        slots.remove(slot.groupId(), slot);
        switch (slot.group) {
            case ClassicGroup group -> step(slot, group, new GroupEvent.Resign());
            case ConsumerHost host -> {
                slot.cancelTimer();
                host.untold().fail(GroupSlot.elsewhere(slot.groupId()));
            }
        }
    }

    // ---- slots ----

    /// The group as this node coordinates it now.
    ///
    /// @throws NotCoordinatorException another node does
    GroupSlot slot(String groupId) {
        var known = slots.get(groupId);
        if (known != null) {
            resignIfElsewhere(known);
        }
        int epoch = seats.epochOf(groupId);
        if (epoch == Seats.NOT_HERE) {
            throw GroupSlot.elsewhere(groupId);
        }
        return slots.computeIfAbsent(groupId, id -> new GroupSlot(saved(id), epoch));
    }

    /// Likewise, for somebody of the classic protocol who joins: a group without members becomes
    /// one of that kind. Not before the store knows that it has none, or they would be back when
    /// the group is read again.
    private GroupSlot slotToJoin(String groupId) {
        var slot = slot(groupId);
        return slot.group instanceof ConsumerHost host && host.isEmpty() && slot.isSaved()
                ? replace(slot, classicSuccessor(host))
                : slot;
    }

    /// Puts a group of the other kind in the place of one.
    GroupSlot replace(GroupSlot slot, Group successor) {
        slot.cancelTimer();
        var fresh = new GroupSlot(successor, slot.coordinatorEpoch);
        slots.put(slot.groupId(), fresh);
        return fresh;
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
        return new ConsumerHost(group, store::image);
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

    /// Somebody is or was a member, or offsets are committed.
    boolean exists(GroupSlot slot) {
        var groupId = slot.groupId();
        return slot.group.generation() > 0
                || !slot.group.isIdle()
                || slot.inFlight.get() > 0
                || store.image().group(groupId) != null
                || store.image().consumerGroup(groupId) != null
                || !store.offsets().all(groupId).isEmpty();
    }

    /// After every step: lets go of a group that the store knows as well, and otherwise sees to it
    /// that it is woken in time.
    void settle(GroupSlot slot) {
        boolean over = slot.group.isDead();
        if (over || (slot.storeIsLevel() && slot.group.isIdle())) {
            slot.cancelTimer();
            if (slot.storeIsLevel()) {
                slots.remove(slot.groupId(), slot);
            }
        } else if (slot.group.wakeAtMs() < slot.timerAtMs) {
            slot.cancelTimer();
            slot.timerAtMs = slot.group.wakeAtMs();
            long delayMs = Math.max(0, slot.timerAtMs - nowMs.getAsLong());
            slot.timer = schedule(delayMs, () -> onTimer(slot));
        }
    }

    private void onTimer(GroupSlot slot) {
        slot.timer = null;
        slot.timerAtMs = Long.MAX_VALUE;
        switch (slot.group) {
            case ClassicGroup group -> step(slot, group, new GroupEvent.Tick());
            case ConsumerHost host -> consumers.expire(slot, host);
        }
    }
}
