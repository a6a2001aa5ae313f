package io.moldau.broker.group;

import io.moldau.broker.coordinator.Seats;
import io.moldau.broker.coordinator.Strand;
import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.ConsumerGroupView;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.group.consumer.RegexQuery;
import io.moldau.broker.group.consumer.ResolvedRegex;
import io.moldau.broker.group.consumer.Topics;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.TopicPartitions;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Runs the groups that this node coordinates, schedules their timers and saves their state.
///
/// A group belongs to the [GroupTable] that its id hashes to. The tasks of one coordinator shard
/// run serially: on the calling thread if the shard is idle, otherwise on the thread that is
/// already running its tasks. State is made durable through [MetadataStore] before a response
/// depends on it. Methods may be called from any thread, futures complete on any thread, and no
/// task blocks.
///
/// A request for a group that another node coordinates fails with [NotCoordinatorException]. A node
/// becomes the coordinator as soon as it applies the metadata that makes it the leader of the
/// group's partition. Unlike in Kafka there is no loading phase, because the groups are already in
/// the metadata image.
public final class GroupCoordinator implements ImageListener, AutoCloseable {
    private final Shards shards;
    private final MetadataStore store;
    private volatile GroupSettings settings;
    private final Clock clock;
    private final Seats seats;
    private final ExpiryNews expiryNews = new ExpiryNews();
    private final List<GroupTable> tables;
    private volatile Topics topics;
    private volatile boolean closing;

    /// @param self this node's id
    /// @param shards may be shared; this class does not close them
    public GroupCoordinator(
            int self, Shards shards, MetadataStore store, GroupSettings settings, Clock clock) {
        this.shards = shards;
        this.store = store;
        this.settings = settings;
        this.clock = clock;
        this.seats = Seats.ofGroups(self, store);
        this.topics = Topics.of(store.image());
        var steadyMs = steadyMs(clock);
        this.tables =
                shards.all().stream()
                        .map(shard ->
                                new GroupTable(
                                        new Strand(shard),
                                        seats,
                                        store,
                                        settings,
                                        () -> topics,
                                        steadyMs))
                        .toList();
    }

    /// Returns a monotonic millisecond clock that starts at the current wall-clock time.
    private static LongSupplier steadyMs(Clock clock) {
        long startMs = clock.wallMs();
        long startNanos = clock.monotonicNanos();
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }

    /// Loads the groups that this node coordinates and starts the periodic offset expiry. Call it
    /// once the store contains the node's current registration, so that leaderships of the previous
    /// incarnation are not used. Until then the node coordinates no group.
    public void start() {
        topics = Topics.of(store.image());
        seats.open();
        follow();
        for (var table : tables) {
            table.strand().repeat(settings::offsetsRetentionCheckIntervalMs, () -> sweep(table));
        }
    }

    /// Applies new settings to existing and future groups.
    public void obey(GroupSettings changed) {
        settings = changed;
        tables.forEach(table -> table.strand().executeLater(() -> table.obey(changed)));
    }

    /// Must be called for every image. Loads and unloads groups when the leadership of
    /// `__consumer_offsets` partitions changes.
    @Override
    public void published(ClusterImage before, ClusterImage after) {
        topics = topics.after(before, after);
        if (seats.changed(before, after)) {
            follow();
        }
    }

    private void follow() {
        var image = store.image();
        var byTable = new HashMap<GroupTable, List<String>>();
        Consumer<String> add =
                groupId ->
                        byTable.computeIfAbsent(table(groupId), _ -> new ArrayList<>())
                                .add(groupId);
        for (var groupId : image.groupIds()) {
            var group = image.group(groupId);
            if (group != null && !group.members().isEmpty() && seats.isHere(groupId)) {
                add.accept(groupId);
            }
        }
        for (var group : image.consumerGroups().values()) {
            if (!group.members().isEmpty() && seats.isHere(group.groupId())) {
                add.accept(group.groupId());
            }
        }
        for (var table : tables) {
            var withMembers = byTable.getOrDefault(table, List.of());
            table.strand().executeLater(() -> table.slots().follow(withMembers));
        }
    }

    /// Returns true if this node coordinates the group, which is sufficient to read its offsets.
    public boolean coordinates(String groupId) {
        return !closing && seats.isHere(groupId);
    }

    /// Submits one task per group, so that requests can run in between.
    private void sweep(GroupTable table) {
        long wallMs = clock.wallMs();
        var groupIds = storedGroups();
        groupIds.addAll(table.loadedIds());
        groupIds.addAll(expiryNews.groups()); // Some of these may have been deleted.
        for (var groupId : groupIds) {
            if (table.equals(table(groupId))) {
                table.strand()
                        .executeLater(() -> {
                            table.offsets().expire(groupId, wallMs);
                            var _ = expiry(table, groupId, wallMs);
                        });
            }
        }
    }

    private Optional<Expiry> expiry(GroupTable table, String groupId, long wallMs) {
        var committed = store.offsets().all(groupId);
        long retentionMs = settings.offsetsRetentionMs();
        var soon =
                seats.isHere(groupId)
                        ? table.read(
                                groupId,
                                slot ->
                                        OffsetExpiry.soon(
                                                slot.group, committed, retentionMs, wallMs))
                        : Optional.<Expiry>empty();
        soon.ifPresentOrElse(expiryNews::tell, () -> expiryNews.forget(groupId));
        return soon;
    }

    /// Returns the groups whose offsets will expire soon, with current values. Only groups that the
    /// periodic expiry check has detected are examined.
    public CompletableFuture<List<Expiry>> expiring() {
        long wallMs = clock.wallMs();
        var found =
                expiryNews.groups().stream()
                        .map(groupId -> {
                            var table = table(groupId);
                            return CompletableFuture.supplyAsync(
                                    () -> expiry(table, groupId, wallMs), table.strand());
                        })
                        .toList();
        return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenApply(_ -> found.stream().flatMap(each -> each.join().stream()).toList());
    }

    /// Starts an offset expiry check immediately.
    void expireOffsets() {
        tables.forEach(table -> table.strand().executeLater(() -> sweep(table)));
    }

    /// Passes a classic protocol request to its group.
    ///
    /// @param type the type of the response to the event
    /// @param event creates the event from the caller that receives the response
    public <A extends GroupAnswer> CompletableFuture<A> ask(
            String groupId, Class<A> type, Function<Caller, GroupEvent> event) {
        var call = new Call<>(type);
        return fromGroup(
                groupId,
                table -> {
                    table.step(groupId, event.apply(call));
                    return call.answer();
                });
    }

    /// Returns true if the cluster's feature level supports consumer groups (KIP-848).
    public boolean servesConsumerGroups() {
        return store.image().featureLevel() >= ClusterImage.CONSUMER_GROUPS_LEVEL;
    }

    public boolean isAboutToServeConsumerGroups() {
        return store.image().isAboutToReach(ClusterImage.CONSUMER_GROUPS_LEVEL);
    }

    /// Processes a ConsumerGroupHeartbeat on a node without an authorizer.
    public CompletableFuture<Answer> heartbeat(String groupId, Heartbeat beat) {
        return heartbeat(groupId, beat, TopicAuthorizer.ALLOW_ALL);
    }

    /// Processes a ConsumerGroupHeartbeat. If the member's regular expression must be resolved, the
    /// group serves other requests until the authorizer has decided.
    public CompletableFuture<Answer> heartbeat(
            String groupId, Heartbeat beat, TopicAuthorizer authorizer) {
        return fromGroup(
                groupId,
                table ->
                        table.consumers()
                                .regexQuery(groupId, beat, authorizer)
                                .map(query -> resolveAndHeartbeat(groupId, beat, query, authorizer))
                                .orElseGet(() -> table.consumers().heartbeat(groupId, beat, null)));
    }

    private CompletableFuture<Answer> resolveAndHeartbeat(
            String groupId, Heartbeat beat, RegexQuery query, TopicAuthorizer authorizer) {
        return authorizer
                .describable(query.matches())
                .handle((allowed, failure) ->
                        failure == null ? new ResolvedRegex(query, allowed) : null)
                .thenCompose(resolved ->
                        fromGroup(
                                groupId,
                                table -> table.consumers().heartbeat(groupId, beat, resolved)));
    }

    /// @return empty if the group does not exist or is a classic group
    public CompletableFuture<Optional<ConsumerGroupView>> describeConsumers(String groupId) {
        return fromGroup(
                groupId,
                table -> CompletableFuture.completedFuture(table.consumers().describe(groupId)));
    }

    /// Validates the member id and epoch of an OffsetFetch request.
    public CompletableFuture<Errors> admitFetch(
            String groupId, @Nullable String memberId, int memberEpoch) {
        return fromGroup(
                groupId,
                table ->
                        CompletableFuture.completedFuture(
                                table.consumers().admitFetch(groupId, memberId, memberEpoch)));
    }

    /// Commits offsets for a member, or with generation -1 for a client that is not a member.
    ///
    /// @param supportsMemberEpochs whether the request version is that of KIP-848 or later
    /// @return completes once the commit is durable, or with a rejection if the member may not
    ///     commit
    public CompletableFuture<Outcome> commit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            boolean supportsMemberEpochs) {
        return fromGroup(
                commit.group(),
                table ->
                        table.offsets()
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
    /// @param form wraps the commit, which by then carries the coordinator epoch, in the
    ///     transaction's command
    public CompletableFuture<Outcome> commitInTransaction(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            Function<CommitOffsets, MetadataCommand> form) {
        return fromGroup(
                commit.group(),
                table ->
                        table.offsets()
                                .commitInTransaction(
                                        commit, memberId, instanceId, generation, form));
    }

    /// @return the errors by topic, or a top-level error under the key `""`
    public CompletableFuture<Map<String, Errors>> deleteOffsets(
            String groupId, List<TopicPartitions> topics) {
        return fromGroup(groupId, table -> table.offsets().delete(groupId, topics));
    }

    public CompletableFuture<Errors> delete(String groupId) {
        return fromGroup(groupId, table -> table.delete(groupId));
    }

    /// @return empty if the group does not exist
    public CompletableFuture<Optional<GroupView>> describe(String groupId) {
        return fromGroup(
                groupId, table -> CompletableFuture.completedFuture(table.describe(groupId)));
    }

    /// Returns the most recent rebalances of the group while this node was its coordinator, oldest
    /// first.
    public CompletableFuture<List<Episode>> storyOf(String groupId) {
        var table = table(groupId);
        return CompletableFuture.supplyAsync(() -> table.storyOf(groupId), table.strand());
    }

    /// Lists the groups of this coordinator that have members, saved state or offsets.
    public CompletableFuture<Collection<GroupView>> list() {
        var perShard =
                tables.stream()
                        .map(t -> CompletableFuture.supplyAsync(t::loaded, t.strand()))
                        .toList();
        return CompletableFuture.allOf(perShard.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var views = new HashMap<String, GroupView>();
                    storedGroups().forEach(id -> views.put(id, stored(id)));
                    perShard.stream()
                            .flatMap(loaded -> loaded.join().stream())
                            .forEach(view -> views.put(view.groupId(), view));
                    return views.values();
                });
    }

    public GroupSettings settings() {
        return settings;
    }

    /// Counts the members of the groups that this node coordinates.
    public CompletableFuture<GroupUsage> usage() {
        var total = CompletableFuture.completedFuture(GroupUsage.NONE);
        for (var table : tables) {
            var part =
                    CompletableFuture.supplyAsync(
                            () -> GroupUsage.of(table.slots().all(), store.image()),
                            table.strand());
            total = total.thenCombine(part, GroupUsage::plus);
        }
        return total;
    }

    private Set<String> storedGroups() {
        var ids = new HashSet<>(store.image().groupIds());
        ids.addAll(store.image().consumerGroups().keySet());
        ids.addAll(store.image().transactions().groupsWithPendingOffsets());
        ids.addAll(store.offsets().groups());
        ids.removeIf(id -> !seats.isHere(id));
        return ids;
    }

    /// Describes a group that is not loaded, and therefore has no members.
    private GroupView stored(String groupId) {
        if (store.image().consumerGroup(groupId) != null) {
            return GroupView.stored(groupId, ConsumerHost.TYPE, Subscriptions.CONSUMER);
        }
        var saved = store.image().group(groupId);
        return GroupView.stored(
                groupId, ClassicGroup.TYPE, saved == null ? "" : saved.protocolType());
    }

    private GroupTable table(String groupId) {
        return tables.get(shards.all().indexOf(shards.of(groupId.hashCode())));
    }

    private <T> CompletableFuture<T> fromGroup(
            String groupId, Function<GroupTable, CompletableFuture<T>> task) {
        var table = table(groupId);
        var done = CompletableFuture.<Void>completedFuture(null);
        try {
            return done.thenComposeAsync(
                    _ -> closing ? CompletableFuture.failedFuture(stopping()) : task.apply(table),
                    table.strand());
        } catch (RejectedExecutionException shardClosed) {
            return CompletableFuture.failedFuture(stopping());
        }
    }

    private static CoordinatorNotAvailableException stopping() {
        return new CoordinatorNotAvailableException("The broker is shutting down.");
    }

    /// Fails all pending requests. Must be called before the shards are closed.
    @Override
    public void close() {
        closing = true;
        tables.forEach(table -> table.strand().execute(table.slots()::resign));
    }
}
