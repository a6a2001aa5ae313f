package io.moldau.broker.group;

import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.group.classic.Caller;
import io.moldau.broker.group.classic.ClassicGroupType;
import io.moldau.broker.group.classic.FutureCaller;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.classic.GroupResponse;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupType;
import io.moldau.broker.group.common.GroupTypes;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.consumer.ConsumerGroupProcessor;
import io.moldau.broker.group.consumer.ConsumerGroupType;
import io.moldau.broker.group.consumer.ConsumerGroupView;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.broker.group.consumer.RegexQuery;
import io.moldau.broker.group.consumer.ResolvedRegex;
import io.moldau.broker.group.consumer.TopicsSnapshot;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.share.ShareGroupType;
import io.moldau.broker.group.streams.StreamsGroupType;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicPartitions;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Runs the groups that this node coordinates, schedules their timers and saves their state.
///
/// A group belongs to the [GroupCoordinatorShard] that its id hashes to. The tasks of one
/// coordinator shard run serially: on the calling thread if the shard is idle, otherwise on the
/// thread that is already running its tasks. State is made durable through [MetadataStore] before a
/// response depends on it. Methods may be called from any thread, futures complete on any thread,
/// and no task blocks.
///
/// A request for a group that another node coordinates fails with [NotCoordinatorException]. A node
/// becomes the coordinator as soon as it applies the metadata that makes it the leader of the
/// group's partition. Unlike in Kafka there is no loading phase, because the groups are already in
/// the metadata image.
public final class GroupCoordinator implements ImageListener, AutoCloseable {
    private final Shards shards;
    private final MetadataStore store;
    private volatile GroupCoordinatorSettings settings;
    private final CoordinatorOwnership ownership;
    private final OffsetExpiryChecker expiry;
    private final ConsumerGroupType consumerType;
    private final GroupTypes types;
    private final List<GroupCoordinatorShard> groupShards;
    private final AtomicReference<TopicsSnapshot> topics;

    /// @param nodeId this node's id
    /// @param shards may be shared; this class does not close them
    public GroupCoordinator(
            int nodeId,
            Shards shards,
            MetadataStore store,
            GroupCoordinatorSettings settings,
            Clock clock) {
        this.shards = shards;
        this.store = store;
        this.settings = settings;
        this.ownership = CoordinatorOwnership.ofGroups(nodeId, store);
        this.expiry =
                new OffsetExpiryChecker(
                        store,
                        ownership,
                        this::groupShardOf,
                        () -> this.settings.offsetsRetentionMs(),
                        clock);
        this.topics = new AtomicReference<>(TopicsSnapshot.of(store.image()));
        var classicType = new ClassicGroupType(() -> this.settings.classic());
        this.consumerType =
                new ConsumerGroupType(() -> this.settings.consumers(), topics::get, classicType);
        this.types =
                new GroupTypes(
                        List.of(
                                classicType,
                                new ShareGroupType(),
                                consumerType,
                                new StreamsGroupType(classicType)),
                        classicType);
        var monotonicClockMs = monotonicClockMs(clock);
        this.groupShards =
                shards.all().stream()
                        .map(shard ->
                                new GroupCoordinatorShard(
                                        new SerialExecutor(shard),
                                        ownership,
                                        store,
                                        types,
                                        () -> this.settings,
                                        monotonicClockMs,
                                        clock::wallMs))
                        .toList();
    }

    /// Returns a monotonic millisecond clock that starts at the current wall-clock time.
    private static LongSupplier monotonicClockMs(Clock clock) {
        long startMs = clock.wallMs();
        long startNanos = clock.monotonicNanos();
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }

    /// Loads the groups that this node coordinates and starts the periodic offset expiry. Call it
    /// once the store contains the node's current registration, so that leaderships of the previous
    /// incarnation are not used. Until then the node coordinates no group.
    public void start() {
        // A plain write could overwrite the snapshot of an image that is published meanwhile.
        // Groups
        // would then miss its topics until the next topic change.
        topics.updateAndGet(_ -> TopicsSnapshot.of(store.image()));
        ownership.open();
        updateOwnership();
        groupShards
                .getFirst()
                .executor()
                .repeat(settings::offsetsRetentionCheckIntervalMs, this::expireOffsets);
    }

    /// Applies new settings to existing and future groups.
    public void reconfigure(GroupCoordinatorSettings changed) {
        settings = changed;
        groupShards.forEach(
                groupShard -> groupShard.executor().executeLater(groupShard::onSettingsChanged));
    }

    /// Must be called for every image. Loads and unloads groups when the leadership of
    /// `__consumer_offsets` partitions changes.
    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        topics.updateAndGet(current -> current.after(before, after));
        if (ownership.changed(before, after)) {
            updateOwnership();
        }
    }

    private void updateOwnership() {
        var byGroupShard =
                types.idsWithMembers(store.image())
                        .filter(ownership::owns)
                        .collect(Collectors.groupingBy(this::groupShardOf));
        for (var groupShard : groupShards) {
            var withMembers = byGroupShard.getOrDefault(groupShard, List.of());
            groupShard
                    .executor()
                    .executeLater(() -> groupShard.runtime().onOwnershipChanged(withMembers));
        }
    }

    /// Returns true if this node coordinates the group, which is sufficient to read its offsets.
    public boolean coordinates(String groupId) {
        return ownership.owns(groupId);
    }

    /// Returns the groups whose offsets will expire soon, with current values. Only groups that the
    /// periodic expiry check has detected are examined.
    public CompletableFuture<List<UpcomingOffsetExpiry>> expiringOffsets() {
        return expiry.upcoming();
    }

    /// The periodic task that starts an offset expiry check on every shard.
    void expireOffsets() {
        groupShards.forEach(groupShard ->
                groupShard.executor().executeLater(() -> expiry.check(groupShard, storedGroups())));
    }

    /// Passes a classic protocol request to its group.
    ///
    /// @param type the type of the response to the event
    /// @param event creates the event from the caller that receives the response
    public <A extends GroupResponse> CompletableFuture<A> handleClassicRequest(
            String groupId, Class<A> type, Function<Caller, GroupEvent> event) {
        var caller = new FutureCaller<>(type);
        return runForGroup(
                groupId,
                groupShard -> {
                    groupShard.onClassicRequest(groupId, event.apply(caller));
                    return caller.response();
                });
    }

    /// Processes a ConsumerGroupHeartbeat. If the member's regular expression must be resolved, the
    /// group serves other requests until the authorizer has decided.
    public CompletableFuture<ConsumerHeartbeatResult> heartbeat(
            String groupId, ConsumerHeartbeat heartbeat, TopicAuthorizer authorizer) {
        return runForGroup(
                groupId,
                groupShard ->
                        consumerGroups(groupShard)
                                .regexQuery(
                                        groupId, heartbeat, regex -> regexQuery(regex, authorizer))
                                .map(query ->
                                        resolveAndHeartbeat(groupId, heartbeat, query, authorizer))
                                .orElseGet(() ->
                                        consumerGroups(groupShard)
                                                .heartbeat(groupId, heartbeat, null)));
    }

    private ConsumerGroupProcessor consumerGroups(GroupCoordinatorShard groupShard) {
        return new ConsumerGroupProcessor(groupShard.context(), consumerType);
    }

    private RegexQuery regexQuery(String regex, TopicAuthorizer authorizer) {
        return new RegexQuery(regex, topics.get(), authorizer.principal(), authorizer.aclVersion());
    }

    private CompletableFuture<ConsumerHeartbeatResult> resolveAndHeartbeat(
            String groupId,
            ConsumerHeartbeat heartbeat,
            RegexQuery query,
            TopicAuthorizer authorizer) {
        return authorizer
                .describable(query.matches())
                .handle((allowed, failure) ->
                        failure == null ? new ResolvedRegex(query, allowed) : null)
                .thenCompose(resolved ->
                        runForGroup(
                                groupId,
                                groupShard ->
                                        consumerGroups(groupShard)
                                                .heartbeat(groupId, heartbeat, resolved)));
    }

    /// @return empty if the group does not exist or has another type
    public CompletableFuture<Optional<ConsumerGroupView>> describeConsumerGroup(String groupId) {
        return runForGroup(
                groupId,
                groupShard ->
                        CompletableFuture.completedFuture(
                                consumerGroups(groupShard).describe(groupId)));
    }

    /// Validates the member id and epoch of an OffsetFetch request.
    public CompletableFuture<Errors> validateOffsetFetch(
            String groupId, @Nullable String memberId, int memberEpoch) {
        return runForGroup(
                groupId,
                groupShard ->
                        CompletableFuture.completedFuture(
                                groupShard
                                        .context()
                                        .read(
                                                groupId,
                                                entry ->
                                                        entry.group()
                                                                .validateOffsetFetch(
                                                                        memberId, memberEpoch))));
    }

    /// Commits offsets for a member, or with generation -1 for a client that is not a member.
    ///
    /// @param supportsMemberEpochs whether the request version is that of KIP-848 or later
    /// @return completes once the commit is durable, or with a rejection if the member may not
    ///   commit
    public CompletableFuture<Outcome> commit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            boolean supportsMemberEpochs) {
        return runForGroup(
                commit.group(),
                groupShard ->
                        groupShard
                                .offsetProcessor()
                                .commit(
                                        commit,
                                        memberId,
                                        instanceId,
                                        generation,
                                        supportsMemberEpochs));
    }

    /// Commits offsets as part of a transaction. The member is optional; the producer epoch also
    /// fences the commit.
    ///
    /// @param toCommand wraps the commit, which by then carries the coordinator epoch, in the
    ///   transaction's command; returns null if the producer has to send the request again
    public CompletableFuture<Outcome> commitInTransaction(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            Function<CommitOffsets, @Nullable MetadataCommand> toCommand) {
        return runForGroup(
                        commit.group(),
                        groupShard ->
                                groupShard
                                        .offsetProcessor()
                                        .commitInTransaction(
                                                commit,
                                                memberId,
                                                instanceId,
                                                generation,
                                                toCommand))
                .thenApply(outcome -> {
                    // The group must outlast an abort, but a fenced producer creates none.
                    if (outcome instanceof Outcome.Accepted) {
                        retain(commit.group());
                    }
                    return outcome;
                });
    }

    /// Starts to create an empty group, unless it is stored or another node coordinates it.
    public void retain(String groupId) {
        if (!store.image().hasGroup(groupId)) {
            var _ =
                    runInContext(
                            groupId,
                            context -> {
                                var entry = context.runtime().get(groupId);
                                GroupOffsetProcessor.retain(entry);
                                context.runtime().unloadOrSchedule(entry);
                                return CompletableFuture.completedFuture(null);
                            });
        }
    }

    /// @return the errors by topic, or a top-level error under the key `""`
    public CompletableFuture<Map<String, Errors>> deleteOffsets(
            String groupId, List<TopicPartitions> topics) {
        return runForGroup(
                groupId, groupShard -> groupShard.offsetProcessor().delete(groupId, topics));
    }

    public CompletableFuture<Errors> delete(String groupId) {
        return runForGroup(groupId, groupShard -> groupShard.delete(groupId));
    }

    /// @return empty if the group does not exist
    public CompletableFuture<Optional<GroupView>> describe(String groupId) {
        return runForGroup(
                groupId,
                groupShard -> CompletableFuture.completedFuture(groupShard.describe(groupId)));
    }

    /// Returns the most recent rebalances of the group while this node was its coordinator, oldest
    /// first.
    public CompletableFuture<List<RebalanceEvent>> rebalanceHistory(String groupId) {
        var groupShard = groupShardOf(groupId);
        return CompletableFuture.supplyAsync(
                () -> groupShard.rebalanceHistory(groupId), groupShard.executor());
    }

    /// Passes each later rebalance to `listener`, after the group has submitted its new state.
    void onRebalance(BiConsumer<String, RebalanceEvent> listener) {
        for (var groupShard : groupShards) {
            groupShard
                    .context()
                    .recorder()
                    .setListener((groupId, event) ->
                            groupShard
                                    .executor()
                                    .executeLater(() -> listener.accept(groupId, event)));
        }
    }

    /// See [CoordinatorOwnership#epochOf].
    int epochOf(String groupId) {
        return ownership.epochOf(groupId);
    }

    /// Lists the groups of this coordinator that have members, saved state or offsets.
    public CompletableFuture<Collection<GroupView>> list() {
        var perShard =
                groupShards.stream()
                        .map(t -> CompletableFuture.supplyAsync(t::activeViews, t.executor()))
                        .toList();
        return CompletableFuture.allOf(perShard.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var views = new HashMap<String, GroupView>();
                    var storedIds = storedGroups();
                    var image = store.image();
                    storedIds.forEach(
                            id -> views.put(id, types.of(id, image).describeStored(id, image)));
                    perShard.stream()
                            .flatMap(loaded -> loaded.join().stream())
                            .forEach(view -> views.put(view.groupId(), view));
                    return views.values();
                });
    }

    /// Returns the rebalances of the groups of a [type][GroupView#type] on this node.
    public long rebalanceCount(String type) {
        return groupShards.stream()
                .mapToLong(shard -> shard.context().recorder().count(type))
                .sum();
    }

    public GroupCoordinatorSettings settings() {
        return settings;
    }

    /// Counts the members of the groups that this node coordinates.
    public CompletableFuture<GroupUsage> usage() {
        var total = CompletableFuture.completedFuture(GroupUsage.NONE);
        for (var groupShard : groupShards) {
            var part =
                    CompletableFuture.supplyAsync(
                            () -> GroupUsage.of(groupShard.runtime().all()), groupShard.executor());
            total = total.thenCombine(part, GroupUsage::plus);
        }
        return total;
    }

    private Set<String> storedGroups() {
        var ids = types.storedIds(store.image()).collect(Collectors.toCollection(HashSet::new));
        ids.addAll(store.image().transactions().groupsWithPendingOffsets());
        ids.addAll(store.offsets().groups());
        ids.removeIf(id -> !ownership.owns(id));
        return ids;
    }

    private GroupCoordinatorShard groupShardOf(String groupId) {
        return groupShards.get(shards.all().indexOf(shards.of(groupId.hashCode())));
    }

    /// Returns this coordinator's instance of a group type.
    public <T extends GroupType> T type(Class<T> typeClass) {
        return types.all().stream()
                .filter(typeClass::isInstance)
                .map(typeClass::cast)
                .findFirst()
                .orElseThrow();
    }

    /// Runs a request of any group type on the serial executor of the group's coordinator shard.
    public <T> CompletableFuture<T> runInContext(
            String groupId, Function<GroupContext, CompletableFuture<T>> task) {
        return runForGroup(groupId, groupShard -> task.apply(groupShard.context()));
    }

    /// Like [#runInContext], for a task that may take too long for the calling thread.
    public <T> CompletableFuture<T> runOnShard(
            String groupId, Function<GroupContext, CompletableFuture<T>> task) {
        var groupShard = groupShardOf(groupId);
        return run(groupShard.executor()::executeOnShard, () -> task.apply(groupShard.context()));
    }

    /// Applies `reader` to each loaded group, on its serial executor, and returns the present
    /// results.
    public <T> CompletableFuture<List<T>> readLoaded(Function<GroupEntry, Optional<T>> reader) {
        var all = CompletableFuture.completedFuture(List.<T>of());
        for (var groupShard : groupShards) {
            var part =
                    CompletableFuture.supplyAsync(
                            () ->
                                    groupShard.runtime().all().stream()
                                            .flatMap(entry -> reader.apply(entry).stream())
                                            .toList(),
                            groupShard.executor());
            all =
                    all.thenCombine(
                            part,
                            (left, right) -> Stream.concat(left.stream(), right.stream()).toList());
        }
        return all;
    }

    private <T> CompletableFuture<T> runForGroup(
            String groupId, Function<GroupCoordinatorShard, CompletableFuture<T>> task) {
        var groupShard = groupShardOf(groupId);
        return run(groupShard.executor(), () -> task.apply(groupShard));
    }

    private <T> CompletableFuture<T> run(Executor executor, Supplier<CompletableFuture<T>> task) {
        var done = CompletableFuture.<Void>completedFuture(null);
        try {
            return done.thenComposeAsync(
                    _ ->
                            ownership.isClosed()
                                    ? CompletableFuture.failedFuture(shuttingDown())
                                    : task.get(),
                    executor);
        } catch (RejectedExecutionException shardClosed) {
            return CompletableFuture.failedFuture(shuttingDown());
        }
    }

    private static CoordinatorNotAvailableException shuttingDown() {
        return new CoordinatorNotAvailableException("The broker is shutting down.");
    }

    /// Fails all pending requests. Must be called before the shards are closed.
    @Override
    public void close() {
        ownership.close();
        groupShards.forEach(
                groupShard -> groupShard.executor().execute(groupShard.runtime()::resign));
    }
}
