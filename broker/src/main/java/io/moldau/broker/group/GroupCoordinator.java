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

/// Gives every group a thread, a clock and a durable home.
///
/// A group belongs to the table that its id hashes to, whose tasks run one after the other: on the
/// calling thread where nothing else is under way, else on the one that is at it. What a group
/// decides is made durable through [MetadataStore] before anybody is told. May be called from any
/// thread, and answers come on any; no task waits for anything.
///
/// A call for a group that another node coordinates fails with [NotCoordinatorException]. A node
/// takes groups over as soon as it has applied that it leads their partition: they are in its
/// image, so there is nothing to load.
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
    /// @param shards may be shared; not closed by this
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

    /// Milliseconds that began at the wall's time and never go back.
    private static LongSupplier steadyMs(Clock clock) {
        long startMs = clock.wallMs();
        long startNanos = clock.monotonicNanos();
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }

    /// Takes over the groups that this node coordinates, and begins to look for expired offsets.
    /// Call it once the store shows the node's own registration: what it had led in a life before
    /// is not its own any more. Until then every group is coordinated elsewhere.
    public void start() {
        topics = Topics.of(store.image());
        seats.open();
        follow();
        for (var table : tables) {
            table.strand().repeat(settings::offsetsRetentionCheckIntervalMs, () -> sweep(table));
        }
    }

    /// Goes by other settings, with the groups that it has as with those to come.
    public void obey(GroupSettings changed) {
        settings = changed;
        tables.forEach(table -> table.strand().executeLater(() -> table.obey(changed)));
    }

    /// To be told of every image: groups come and go with the partitions of `__consumer_offsets`
    /// that this node leads.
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

    /// Whether this node coordinates the group; reading its offsets needs no more than that.
    public boolean coordinates(String groupId) {
        return !closing && seats.isHere(groupId);
    }

    /// One task per group, so that what members ask for comes in between.
    private void sweep(GroupTable table) {
        long wallMs = clock.wallMs();
        var groupIds = storedGroups();
        groupIds.addAll(table.loadedIds());
        groupIds.addAll(expiryNews.groups()); // Some may be gone altogether.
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

    /// Groups that lose offsets soon, as they are now; only those are looked at that were found
    /// when expired offsets were looked for.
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

    /// Looks for expired offsets now.
    void expireOffsets() {
        tables.forEach(table -> table.strand().executeLater(() -> sweep(table)));
    }

    /// Hands a member's call to its group.
    ///
    /// @param type the kind of answer that the event has
    /// @param event made with the caller that the answer is for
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

    /// Whether all nodes of the cluster know of groups of KIP-848.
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

    /// @return empty for a group that nobody knows, or whose members speak the classic protocol
    public CompletableFuture<Optional<ConsumerGroupView>> describeConsumers(String groupId) {
        return fromGroup(
                groupId,
                table -> CompletableFuture.completedFuture(table.consumers().describe(groupId)));
    }

    /// Whether a member of KIP-848 may read its group's offsets.
    public CompletableFuture<Errors> admitFetch(
            String groupId, @Nullable String memberId, int memberEpoch) {
        return fromGroup(
                groupId,
                table ->
                        CompletableFuture.completedFuture(
                                table.consumers().admitFetch(groupId, memberId, memberEpoch)));
    }

    /// Commits offsets in a member's name, or in nobody's with generation -1.
    ///
    /// @param supportsMemberEpochs whether the request version is that of KIP-848 or later
    /// @return once it is durable; refused if the member may not commit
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

    /// Has offsets committed together with a transaction, in a member's name or in nobody's: the
    /// producer's epoch fences it as well.
    ///
    /// @param form the command that says so, of the commit as its coordinator sends it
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

    /// @return the error by topic, or the one that holds for the whole call under `""`
    public CompletableFuture<Map<String, Errors>> deleteOffsets(
            String groupId, List<TopicPartitions> topics) {
        return fromGroup(groupId, table -> table.offsets().delete(groupId, topics));
    }

    public CompletableFuture<Errors> delete(String groupId) {
        return fromGroup(groupId, table -> table.delete(groupId));
    }

    /// @return empty for a group that nobody knows
    public CompletableFuture<Optional<GroupView>> describe(String groupId) {
        return fromGroup(
                groupId, table -> CompletableFuture.completedFuture(table.describe(groupId)));
    }

    /// What befell a group while this node coordinated it, oldest first; the last times only.
    public CompletableFuture<List<Episode>> storyOf(String groupId) {
        var table = table(groupId);
        return CompletableFuture.supplyAsync(() -> table.storyOf(groupId), table.strand());
    }

    /// All groups of this node that have members, saved state or offsets.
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

    /// A group that is not in memory has no members.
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
        return new CoordinatorNotAvailableException("The broker is stopping.");
    }

    /// Answers every call that waits; call it before the shards are closed.
    @Override
    public void close() {
        closing = true;
        tables.forEach(table -> table.strand().execute(table.slots()::resign));
    }
}
