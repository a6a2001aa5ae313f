package io.moldau.broker.group;

import io.moldau.broker.coordinator.Commands;
import io.moldau.broker.coordinator.Seats;
import io.moldau.broker.coordinator.Slots;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.TopicPartitions;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits, deletes and expires the offsets of one coordinator shard's groups. Must be called on
/// its serial executor.
final class OffsetCalls {
    private static final Logger LOGGER = LoggerFactory.getLogger(OffsetCalls.class);

    private final GroupTable table;
    private final Slots<GroupSlot> slots;
    private final Commands<GroupSlot> commands;
    private final Seats seats;
    private final MetadataStore store;

    OffsetCalls(
            GroupTable table,
            Slots<GroupSlot> slots,
            Commands<GroupSlot> commands,
            Seats seats,
            MetadataStore store) {
        this.table = table;
        this.slots = slots;
        this.commands = commands;
        this.seats = seats;
        this.store = store;
    }

    /// Validates and submits an offset commit.
    ///
    /// @param supportsMemberEpochs see [GroupCoordinator#commit]
    CompletableFuture<Outcome> commit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            boolean supportsMemberEpochs) {
        var slot = slots.get(commit.group());
        Errors error;
        if (generation >= 0 && !table.exists(slot)) {
            error = supportsMemberEpochs ? Errors.GROUP_ID_NOT_FOUND : Errors.ILLEGAL_GENERATION;
        } else if (!supportsMemberEpochs
                && slot.group instanceof ConsumerHost host
                && host.group.offsetFencing().usesMemberEpochs(memberId)) {
            error = Errors.UNSUPPORTED_VERSION;
        } else {
            error = slot.group.admitCommit(commit, memberId, instanceId, generation, table.nowMs());
        }
        if (error != Errors.NONE) {
            slots.settle(slot);
            return refused(slot, error);
        }
        return commands.pass(slot, inNameOf(slot, commit));
    }

    /// See [GroupCoordinator#commitInTransaction].
    CompletableFuture<Outcome> commitInTransaction(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            Function<CommitOffsets, MetadataCommand> form) {
        var slot = slots.get(commit.group());
        boolean inNobodysName = generation < 0 && memberId.isEmpty() && instanceId.isEmpty();
        var error = Errors.NONE;
        if (!inNobodysName) {
            error =
                    generation >= 0 && !table.exists(slot)
                            ? Errors.GROUP_ID_NOT_FOUND
                            : slot.group.admitTransactionalCommit(
                                    commit, memberId, instanceId, generation, table.nowMs());
        }
        if (error != Errors.NONE) {
            slots.settle(slot);
            return refused(slot, error);
        }
        return commands.pass(slot, form.apply(inNameOf(slot, commit)));
    }

    private static CommitOffsets inNameOf(GroupSlot slot, CommitOffsets commit) {
        return new CommitOffsets(
                commit.group(),
                commit.commitTimestampMs(),
                commit.expireTimestampMs(),
                commit.topics(),
                slot.coordinatorEpoch());
    }

    /// Processes OffsetDelete. Topics that the group subscribes to are rejected.
    ///
    /// @return the errors by topic, or a top-level error under the key `""`
    CompletableFuture<Map<String, Errors>> delete(String groupId, List<TopicPartitions> topics) {
        var slot = slots.get(groupId);
        var error = table.exists(slot) ? slot.group.admitOffsetDelete() : Errors.GROUP_ID_NOT_FOUND;
        if (error != Errors.NONE) {
            slots.settle(slot);
            return CompletableFuture.completedFuture(Map.of("", error));
        }
        var errors = new HashMap<String, Errors>();
        var allowed = new ArrayList<TopicPartitions>();
        for (var topic : topics) {
            if (slot.group.reads(topic.topic())) {
                errors.put(topic.topic(), Errors.GROUP_SUBSCRIBED_TO_TOPIC);
            } else {
                errors.put(topic.topic(), Errors.NONE);
                allowed.add(topic);
            }
        }
        if (allowed.isEmpty()) {
            slots.settle(slot);
            return CompletableFuture.completedFuture(errors);
        }
        return commands.submit(slot, new DeleteOffsets(groupId, allowed, slot.coordinatorEpoch()))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Refused(var refusal, _)
                                ? Map.of("", refusal)
                                : errors);
    }

    /// Deletes expired offsets, and deletes an empty group that has no offsets left.
    void expire(String groupId, long wallMs) {
        if (!seats.isHere(groupId)) {
            return;
        }
        var slot = slots.get(groupId);
        if (!slot.storeIsLevel()) {
            // A commit in flight may renew an offset that appears expired. Also, offsets must not
            // be deleted while the store still contains the members that committed them.
            return;
        }
        // A deletion would drop pending offsets too. They are read first: a transaction that
        // commits in between is then seen in at least one of the two.
        var pending = store.image().transactions().unstable(groupId);
        var committed = store.offsets().all(groupId);
        var stable = new HashMap<>(committed);
        stable.entrySet()
                .removeIf(offset ->
                        pending.contains(
                                new PartitionId(
                                        offset.getValue().topicId(), offset.getKey().partition())));
        var expired =
                OffsetExpiry.expired(
                        slot.group, stable, table.settings().offsetsRetentionMs(), wallMs);
        int count = expired.stream().mapToInt(topic -> topic.partitions().size()).sum();
        if (count == committed.size()
                && pending.isEmpty()
                && slot.group.isIdle()
                && table.exists(slot)) {
            Commands.watch(slot, table.delete(slot));
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("offsets", count)
                    .log("group expired");
        } else if (count > 0) {
            Commands.watch(
                    slot,
                    commands.submit(
                            slot, new DeleteOffsets(groupId, expired, slot.coordinatorEpoch())));
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("offsets", count)
                    .log("offsets expired");
        }
        slots.settle(slot);
    }

    /// Rejects a commit without submitting it. An error that fences the member requires an
    /// ownership check first.
    private CompletableFuture<Outcome> refused(GroupSlot slot, Errors error) {
        return GroupAnswer.sendsAway(error) || error == Errors.GROUP_ID_NOT_FOUND
                ? slots.whenHeld(slot, refusal(error))
                        .exceptionally(_ -> refusal(Errors.NOT_COORDINATOR))
                : CompletableFuture.completedFuture(refusal(error));
    }

    private static Outcome refusal(Errors error) {
        return new Outcome.Refused(error, error.message());
    }
}
