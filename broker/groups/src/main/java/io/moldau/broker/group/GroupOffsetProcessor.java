package io.moldau.broker.group;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.classic.ClassicGroupEntry;
import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.HeartbeatGroup;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicPartitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits, deletes and expires the offsets of one coordinator shard's groups. Must be called on
/// its serial executor.
final class GroupOffsetProcessor {
    private static final Logger LOGGER = LoggerFactory.getLogger(GroupOffsetProcessor.class);

    private final GroupContext context;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final CommandWriter<GroupEntry> commandWriter;
    private final CoordinatorOwnership ownership;
    private final MetadataStore store;
    private final Supplier<GroupCoordinatorSettings> settings;

    GroupOffsetProcessor(
            GroupContext context,
            CoordinatorOwnership ownership,
            Supplier<GroupCoordinatorSettings> settings) {
        this.context = context;
        this.runtime = context.runtime();
        this.commandWriter = context.commandWriter();
        this.ownership = ownership;
        this.store = context.store();
        this.settings = settings;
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
        var entry = runtime.get(commit.group());
        Errors error;
        if (generation >= 0 && !context.exists(entry)) {
            error = supportsMemberEpochs ? Errors.GROUP_ID_NOT_FOUND : Errors.ILLEGAL_GENERATION;
        } else if (!supportsMemberEpochs && entry.group().usesMemberEpochs(memberId)) {
            error = Errors.UNSUPPORTED_VERSION;
        } else {
            error =
                    entry.group()
                            .validateCommit(
                                    commit, memberId, instanceId, generation, context.nowMs());
        }
        if (error != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return reject(entry, error);
        }
        retain(entry);
        return commandWriter.submitWithoutHandoff(entry, withCoordinatorEpoch(entry, commit));
    }

    /// See [ClassicGroupEntry#retain]. A group that is not stored is loaded as a classic group.
    static void retain(GroupEntry entry) {
        if (entry instanceof ClassicGroupEntry classic) {
            classic.retain();
        }
    }

    /// See [GroupCoordinator#commitInTransaction].
    CompletableFuture<Outcome> commitInTransaction(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            Function<CommitOffsets, @Nullable MetadataCommand> toCommand) {
        var entry = runtime.get(commit.group());
        // In a classic group, every negative generation means that there is none.
        boolean hasNoGeneration =
                entry.group() instanceof HeartbeatGroup ? generation == -1 : generation < 0;
        boolean hasNoMember = hasNoGeneration && memberId.isEmpty() && instanceId.isEmpty();
        var error = Errors.NONE;
        if (!hasNoMember) {
            error =
                    generation >= 0 && !context.exists(entry)
                            ? Errors.GROUP_ID_NOT_FOUND
                            : entry.group()
                                    .validateTransactionalCommit(
                                            commit,
                                            memberId,
                                            instanceId,
                                            generation,
                                            context.nowMs());
        }
        var command =
                error == Errors.NONE ? toCommand.apply(withCoordinatorEpoch(entry, commit)) : null;
        if (command == null) {
            runtime.unloadOrSchedule(entry);
            return reject(
                    entry, error == Errors.NONE ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error);
        }
        return commandWriter.submitWithoutHandoff(entry, command);
    }

    private static CommitOffsets withCoordinatorEpoch(GroupEntry entry, CommitOffsets commit) {
        return new CommitOffsets(
                commit.group(),
                commit.commitTimestampMs(),
                commit.expireTimestampMs(),
                commit.topics(),
                entry.coordinatorEpoch());
    }

    /// Processes OffsetDelete. Topics that the group subscribes to are rejected.
    ///
    /// @return the errors by topic, or a top-level error under the key `""`
    CompletableFuture<Map<String, Errors>> delete(String groupId, List<TopicPartitions> topics) {
        var entry = runtime.get(groupId);
        var error =
                context.hasStateToDelete(entry)
                        ? entry.group().validateOffsetDelete()
                        : Errors.GROUP_ID_NOT_FOUND;
        if (error != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(Map.of("", error));
        }
        var errors = new HashMap<String, Errors>();
        var allowed = new ArrayList<TopicPartitions>();
        for (var topic : topics) {
            if (entry.group().isSubscribedTo(topic.topic())) {
                errors.put(topic.topic(), Errors.GROUP_SUBSCRIBED_TO_TOPIC);
            } else {
                errors.put(topic.topic(), Errors.NONE);
                allowed.add(topic);
            }
        }
        if (allowed.isEmpty()) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(errors);
        }
        return commandWriter
                .submit(entry, new DeleteOffsets(groupId, allowed, entry.coordinatorEpoch()))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var rejection, _)
                                ? Map.of("", rejection)
                                : errors);
    }

    /// Expires the offsets that are due, and removes an empty group that has no others.
    void expire(String groupId, long wallMs) {
        if (!ownership.owns(groupId) || !OffsetExpiry.isEnabled(store.image())) {
            return;
        }
        var entry = runtime.get(groupId);
        if (!entry.isInSyncWithStore()) {
            // A commit in flight may renew an offset that appears expired. Also, offsets must not
            // be deleted while the store still contains the members that committed them.
            return;
        }
        // A deletion would drop pending offsets too. They are read first: a transaction that
        // commits in between is then seen in at least one of the two.
        var pending = store.image().transactions().unstablePartitions(groupId);
        var committed = store.offsets().all(groupId);
        var stable = new HashMap<>(committed);
        stable.entrySet()
                .removeIf(offset ->
                        pending.contains(
                                new PartitionId(
                                        offset.getValue().topicId(), offset.getKey().partition())));
        var current = settings.get();
        var expired =
                OffsetExpiry.expired(entry.group(), stable, current.offsetsRetentionMs(), wallMs);
        boolean keepsOffsets =
                current.keepsExpiredOffsets()
                        && store.image().supports(FeatureLevel.EXPIRED_OFFSETS);
        int count = expired.stream().mapToInt(topic -> topic.partitions().size()).sum();
        if (count == committed.size()
                && pending.isEmpty()
                && entry.group().isIdle()
                && entry.group().expires()
                && context.exists(entry)) {
            var writer = context.stateWriter();
            CommandWriter.logFailure(
                    entry, keepsOffsets ? writer.expire(entry) : writer.delete(entry));
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("offsets", count)
                    .log("group expired");
        } else if (count > 0) {
            int epoch = entry.coordinatorEpoch();
            MetadataCommand command =
                    keepsOffsets
                            ? new ExpireOffsets(groupId, expired, false, epoch)
                            : new DeleteOffsets(groupId, expired, epoch);
            CommandWriter.logFailure(entry, commandWriter.submit(entry, command));
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("offsets", count)
                    .log("offsets expired");
        }
        runtime.unloadOrSchedule(entry);
    }

    /// Rejects a commit without submitting it. An error that fences the member requires an
    /// ownership check first.
    private CompletableFuture<Outcome> reject(GroupEntry entry, Errors error) {
        return Group.fencesMember(error) || error == Errors.GROUP_ID_NOT_FOUND
                ? runtime.ifStillCoordinator(entry, rejection(error))
                        .exceptionally(_ -> rejection(Errors.NOT_COORDINATOR))
                : CompletableFuture.completedFuture(rejection(error));
    }

    private static Outcome rejection(Errors error) {
        return new Outcome.Rejected(error, error.message());
    }
}
