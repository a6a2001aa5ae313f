package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.pair.WriteGate;
import io.moldau.broker.partition.append.AppendScheduler;
import io.moldau.broker.replica.LogRemoval;
import io.moldau.broker.replica.PartitionView;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicationPeers;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.stream.LeaderPartition;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.storage.LogRecoveryManager;
import io.moldau.broker.storage.LogRemovals;
import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.validation.RecordValidation;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.tier.TieredLogs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Manages the partitions that have a replica on this node. It tracks the metadata image, and
/// creates each assigned partition before it makes the image visible to requests.
public final class ReplicaManager {
    /// The leader epoch of a request that does not specify one.
    private static final int NO_EPOCH = -1;

    private final int nodeId;
    private final Shards shards;
    private final LogManager logManager;
    private final Function<String, LogConfig> configOf;
    private final ToIntBiFunction<TopicPartition, ClusterImage> minInsyncReplicasIn;
    private final Clock clock;
    private final AppendScheduler appendScheduler;
    private final Map<TopicPartition, Partition> partitions = new ConcurrentHashMap<>();

    /// Held while metadata changes the partitions, so that none is replaced meanwhile.
    private final Object membership = new Object();

    private final PendingDeletions deletions;
    private final WriteGate writeGate;
    private final FetchesAwaitingEpoch awaitingEpoch = new FetchesAwaitingEpoch();
    private final PartitionIndex index = new PartitionIndex();
    private final NodeTraffic traffic = new NodeTraffic();
    private volatile ReplicationPeers peers = ReplicationPeers.NONE;
    private volatile ReplicationQuotas quotas = ReplicationQuotas.NONE;
    private volatile @Nullable Set<PartitionId> remainingLeaderships;
    private volatile OffsetsTopicCopy offsetsTopic = OffsetsTopicCopy.NONE;
    private volatile @Nullable RemoteLogs remoteLogs;
    private volatile ClusterImage image = ClusterImage.empty();
    private volatile @Nullable Supplier<RecordValidation> validationFactory;
    private volatile @Nullable RecordValidation validation;
    private int recoveryThreads;
    private @Nullable SyncedTopicsTracker syncedTopics;

    /// For a node whose cluster is never part of a pair.
    public ReplicaManager(
            int nodeId,
            Shards shards,
            LogManager logManager,
            Clock clock,
            Function<String, LogConfig> configOf,
            ToIntBiFunction<TopicPartition, ClusterImage> minInsyncReplicasIn) {
        this(
                nodeId,
                shards,
                logManager,
                clock,
                configOf,
                minInsyncReplicasIn,
                new WriteGate(clock));
    }

    /// @param configOf returns the log config for a topic name
    /// @param minInsyncReplicasIn returns a partition's `min.insync.replicas` from the same image
    ///   that names the leader, because a stale leader must not use a newer value
    public ReplicaManager(
            int nodeId,
            Shards shards,
            LogManager logManager,
            Clock clock,
            Function<String, LogConfig> configOf,
            ToIntBiFunction<TopicPartition, ClusterImage> minInsyncReplicasIn,
            WriteGate writeGate) {
        this.nodeId = nodeId;
        this.shards = shards;
        this.logManager = logManager;
        this.deletions = new PendingDeletions(logManager);
        this.configOf = configOf;
        this.minInsyncReplicasIn = minInsyncReplicasIn;
        this.clock = clock;
        this.writeGate = writeGate;
        this.appendScheduler = new AppendScheduler(shards.all().size(), clock);
    }

    /// Initializes the partitions from the image that the node starts with; see
    /// [LogManager#reconcile].
    public void start(ClusterImage initialImage) {
        logManager.reconcile(nodeId, initialImage);
        if (syncedTopics != null) {
            syncedTopics.load(initialImage);
        }
        var recovery =
                recoveryThreads == 0
                        ? LogRecoveryManager.NONE
                        : LogRecoveryManager.of(logManager, clock, recoveryThreads, configOf);
        logManager.setRecovery(recovery);
        initialImage.topics().forEach(topic -> applyTopic(topic, initialImage));
        image = initialImage;
        recovery.start(partitions);
    }

    /// Sets the number of threads per data directory that recover logs after an unclean shutdown.
    /// Must be called before [#start]. By default, each log is recovered on first use.
    public void setRecoveryThreads(int threads) {
        recoveryThreads = threads;
    }

    /// Makes the logs keep the [SyncedTopicsFile] true. Must be called before [#start].
    ///
    /// @param stored the content of that file
    public SyncedTopicsTracker trackSyncedTopics(RestartFiles files, SyncedTopics stored) {
        syncedTopics =
                new SyncedTopicsTracker(
                        this, files, stored, () -> configOf.apply("").acknowledgesFromPageCache());
        return syncedTopics;
    }

    private LogConfig configOf(TopicPartition name, Uuid topicId) {
        var config = configOf.apply(name.topic());
        return syncedTopics == null ? config : syncedTopics.admit(name, topicId, config);
    }

    public AppendScheduler appendScheduler() {
        return appendScheduler;
    }

    /// See [Shard#workers()].
    public Executor workers() {
        return shards.all().getFirst().workers();
    }

    public Clock clock() {
        return clock;
    }

    /// Notifies the partitions in a data directory that its health or free space level has changed.
    /// May be called from any thread.
    public void onDiskStateChanged(DataDir directory) {
        for (var partition : partitions.values()) {
            if (directory.equals(logManager.directoryOf(partition.name()))) {
                partition.shard().offer(() -> partition.onDiskStateChanged(directory));
            }
        }
    }

    private boolean isLocalReplica(PartitionImage partition) {
        return partition.replicas().contains(nodeId);
    }

    /// Sets the quotas for out-of-sync replicas. Must be called before [ReplicationService] starts.
    public void setQuotas(ReplicationQuotas newQuotas) {
        quotas = newQuotas;
    }

    /// Gives the partitions of tiered topics access to the object store.
    public void setRemoteLogs(RemoteLogs logs) {
        remoteLogs = logs;
    }

    /// @param factory is called on the first use
    public void setValidation(Supplier<RecordValidation> factory) {
        validationFactory = factory;
    }

    /// Returns what validates produced records against the schema registry.
    public RecordValidation validation() {
        var existing = validation;
        return existing != null ? existing : createValidation();
    }

    private synchronized RecordValidation createValidation() {
        if (validation == null) {
            validation = Objects.requireNonNull(validationFactory).get();
        }
        return validation;
    }

    public void setOffsetsTopic(OffsetsTopicCopy copy) {
        offsetsTopic = copy;
    }

    public OffsetsTopicCopy offsetsTopic() {
        return offsetsTopic;
    }

    ReplicationQuotas quotas() {
        return quotas;
    }

    /// Connects the partitions to the other nodes, so that they can become leaders and followers.
    void setPeers(ReplicationPeers newPeers) {
        peers = newPeers;
        partitions
                .values()
                .forEach(partition ->
                        partition.shard().execute(partition.replica()::onPeersAvailable));
    }

    /// Applies a metadata change. Runs on the thread that applies metadata, and does not block.
    public void onPublished(ClusterImage before, ClusterImage after) {
        logManager.onMetadata(after);
        boolean nodesDiffer = nodesDiffer(before, after);
        synchronized (membership) {
            after.topicChangesSince(before)
                    .forEach(change -> {
                        if (change.before() != null
                                && (change.after() == null
                                        || !change.before().id().equals(change.after().id()))) {
                            removeTopic(change.before(), after);
                        }
                        if (change.after() != null) {
                            applyTopic(change.after(), after);
                        }
                    });
            after.trash()
                    .topics()
                    .forEachDifference(
                            before.trash().topics(), (id, _, _) -> forgetIfGone(id, after));
            updateTiers(before.tieredLogs(), after);
            updateTruncations(before, after);
            updateLeaders(before, after);
        }
        // Publish the image last, so that a request that sees it finds each partition in its new
        // role.
        image = after;
        awaitingEpoch.onImage(after);
        if (syncedTopics != null && before.featureLevel() != after.featureLevel()) {
            syncedTopics.requestUpdate();
        }
        if (nodesDiffer) {
            peers.onNodesChanged(before, after);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    private static boolean nodesDiffer(ClusterImage before, ClusterImage after) {
        return before.nodes() != after.nodes();
    }

    private void updateTiers(TieredLogs before, ClusterImage after) {
        after.tieredLogs()
                .topics()
                .forEachDifference(
                        before.topics(), (id, _, _) -> updateTiers(after.topic(id), after));
    }

    private void updateTiers(@Nullable TopicImage topic, ClusterImage source) {
        for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
            var assigned = topic.partitions().get(i);
            var partition =
                    isLocalReplica(assigned)
                            ? partitions.get(new TopicPartition(topic.name(), i))
                            : null;
            if (partition != null
                    && !Objects.equals(
                            partition.replica().view().tier(),
                            source.tieredLogs().log(topic.id(), i))) {
                partition.applyMetadata(viewOf(partition.name(), assigned, source));
            }
        }
    }

    /// A truncation begins with a new leader epoch, but ends without a change of the partition.
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    private void updateTruncations(ClusterImage before, ClusterImage after) {
        if (before.links().rewinds() == after.links().rewinds()) {
            return;
        }
        for (var partition : partitions.values()) {
            var view = partition.replica().view();
            if (view.truncation() != null
                    && after.links()
                                    .truncationOf(
                                            partition.topicId(),
                                            partition.name().partition(),
                                            nodeId)
                            == null) {
                partition.applyMetadata(viewOf(partition.name(), view.image(), after));
            }
        }
    }

    private void applyTopic(TopicImage topic, ClusterImage source) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            var assigned = topic.partitions().get(i);
            var name = new TopicPartition(topic.name(), i);
            var existing = partitions.get(name);
            if (!isLocalReplica(assigned)) {
                if (existing != null) {
                    removePartition(
                            name,
                            LogRemovals.ofMoved(nodeId, existing.leadership(), assigned, source));
                }
            } else if (existing == null) {
                addPartition(name, topic.id(), viewOf(name, assigned, source));
            } else if (!assigned.equals(existing.leadership())) {
                existing.applyMetadata(viewOf(name, assigned, source));
            }
        }
    }

    private PartitionView viewOf(
            TopicPartition name, PartitionImage assigned, ClusterImage source) {
        int minIsr = minInsyncReplicasIn.applyAsInt(name, source);
        if (assigned.reassigning() && !PartitionRules.countsAddingReplicas(source)) {
            minIsr = Math.min(minIsr, assigned.originalReplicaCount());
        }
        var topic = source.topic(name.topic());
        boolean isBalancerMove =
                topic != null
                        && assigned.reassigning()
                        && source.balancer()
                                .moves()
                                .containsKey(new PartitionId(topic.id(), name.partition()));
        return new PartitionView(
                assigned,
                ImageNodeEpochs.of(nodeId, name, source),
                minIsr,
                isBalancerMove,
                topic == null ? null : source.tieredLogs().log(topic.id(), name.partition()),
                source.links().copiedEpochEnd(name.topic()),
                topic == null
                        ? null
                        : source.links().truncationOf(topic.id(), name.partition(), nodeId));
    }

    private void addPartition(TopicPartition name, Uuid topicId, PartitionView view) {
        boolean isNew = logManager.directoryOf(name) == null || deletions.has(name);
        var shard = selectShard(name, topicId);
        var previous = deletions.awaitedBy(name, topicId);
        var partition = newPartition(name, topicId, shard, view);
        if (previous != null) {
            partition.replica().logHandle().awaitPredecessor(previous);
        }
        boolean isReplicated = view.image().replicas().size() > 1;
        boolean defersRole = isNew && isReplicated && view.image().leaderEpoch() == 0;
        if (defersRole) {
            partition.replica().deferRole();
        }
        partitions.put(name, partition);
        if (isNew) {
            shard.execute(partition.replica()::createLog);
        }
        if (isReplicated && !defersRole) {
            partition.applyMetadata(view);
        }
    }

    private Partition newPartition(
            TopicPartition name, Uuid topicId, Shard shard, PartitionView view) {
        var context = new ReplicaContext(nodeId, name, topicId, shard, clock, () -> peers);
        return new Partition(
                context,
                logManager,
                index.writer,
                traffic.of(name.topic()),
                () -> configOf(name, topicId),
                this::image,
                writeGate,
                () -> remoteLogs,
                view,
                this::handOver);
    }

    /// Replaces a partition whose log has moved with one on a shard of its new directory. Runs on
    /// its former shard.
    private void handOver(Partition moved) {
        var name = moved.name();
        var directory = logManager.directoryOf(name);
        synchronized (membership) {
            if (directory == null || !moved.equals(partitions.get(name)) || moved.isOffline()) {
                return;
            }
            var shard = shards.of(logManager.directories().indexOf(directory), name);
            if (!shard.equals(moved.shard())) {
                var successor = newPartition(name, moved.topicId(), shard, moved.replica().view());
                moved.handOver(successor);
                partitions.put(name, successor);
                // The notifications of these changes may have gone to the predecessor.
                reconfigure(successor);
                shard.execute(() -> successor.onDiskStateChanged(directory));
            }
        }
    }

    /// Returns a shard of the partition's directory.
    private Shard selectShard(TopicPartition name, Uuid topicId) {
        if (!shards.arePerDirectory()) {
            return shards.of(name);
        }
        var directory = deletions.assignDirectory(name, topicId);
        return shards.of(directory == null ? 0 : logManager.directories().indexOf(directory), name);
    }

    /// Returns the shards that own the partitions of a directory; none if it holds only metadata.
    public List<Shard> shardsOf(DataDir directory) {
        int index = logManager.directories().indexOf(directory);
        return index < 0 ? List.of() : shards.ofDirectory(index);
    }

    /// Updates the partitions that this node leads when ISR eligibility or `min.insync.replicas`
    /// may have changed.
    private void updateLeaders(ClusterImage before, ClusterImage after) {
        boolean nodesDiffer = nodesDiffer(before, after);
        Consumer<Partition> update = partition -> updateLeader(partition, after, nodesDiffer);
        var resources = after.configChangesSince(before);
        if (nodesDiffer
                || before.featureLevel() != after.featureLevel()
                || resources.stream().anyMatch(ConfigResource::isDefault)) {
            partitions.values().forEach(update);
            return;
        }
        for (var resource : resources) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                forEachPartition(after.topic(resource.name()), update);
            }
        }
    }

    private void updateLeader(Partition partition, ClusterImage after, boolean nodesDiffer) {
        var state = partition.leadership();
        if (state.leader() == nodeId && state.replicas().size() > 1) {
            var view = viewOf(partition.name(), state, after);
            if (nodesDiffer || view.minIsr() != partition.replica().view().minIsr()) {
                partition.applyMetadata(view);
            }
        }
    }

    /// Visits this node's replicas of a topic; none if `topic` is null.
    public void forEachPartition(@Nullable TopicImage topic, Consumer<Partition> action) {
        for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
            var partition = partitions.get(new TopicPartition(topic.name(), i));
            if (partition != null) {
                action.accept(partition);
            }
        }
    }

    private void removeTopic(TopicImage topic, ClusterImage after) {
        var removal = LogRemovals.ofMissingTopic(topic.id(), after);
        for (int i = 0; i < topic.partitions().size(); i++) {
            removePartition(new TopicPartition(topic.name(), i), removal);
        }
        traffic.remove(topic.name());
        forgetIfGone(topic.id(), after);
    }

    private void forgetIfGone(Uuid topicId, ClusterImage after) {
        if (syncedTopics != null
                && after.topic(topicId) == null
                && !after.trash().contains(topicId)) {
            syncedTopics.onDeleted(topicId);
        }
    }

    private void removePartition(TopicPartition name, LogRemoval removal) {
        var partition = partitions.remove(name);
        if (partition != null) {
            logManager.recovery().remove(name);
            deletions.start(partition, removal);
        }
    }

    /// Looks up a partition for a follower's stream. Returns null if it has no replica on this
    /// node.
    @Nullable LeaderPartition findForReplication(Uuid topicId, int index) {
        var topic = image.topic(topicId);
        var partition =
                topic == null ? null : partitions.get(new TopicPartition(topic.name(), index));
        return partition != null && partition.topicId().equals(topicId)
                ? partition.replica().followerRequests()
                : null;
    }

    /// Returns the partition if this node is its leader, otherwise null.
    public @Nullable Partition leaderPartitionOrNull(TopicPartition name) {
        var partition = partitions.get(name);
        return partition != null && partition.leadership().leader() == nodeId ? partition : null;
    }

    public Shards shards() {
        return shards;
    }

    /// Restricts clients to the partitions that this node still leads according to the controller,
    /// while the node cannot apply metadata.
    ///
    /// @param remaining `null` when the metadata is current again
    public void setRemainingLeaderships(@Nullable Set<PartitionId> remaining) {
        remainingLeaderships = remaining;
    }

    /// Returns true if the controller has moved this node's roles, but the image does not show it.
    public boolean hasStaleMetadata() {
        return remainingLeaderships != null;
    }

    /// Looks up a partition for a client request that requires the leader.
    ///
    /// @param currentLeaderEpoch the epoch in the request, or -1 if absent
    public PartitionLookup findLeader(TopicPartition name, int currentLeaderEpoch) {
        return find(name, currentLeaderEpoch, false);
    }

    /// Looks up a partition for a fetch that any replica may serve.
    public PartitionLookup findReplica(TopicPartition name, int currentLeaderEpoch) {
        return find(name, currentLeaderEpoch, true);
    }

    private PartitionLookup find(TopicPartition name, int currentLeaderEpoch, boolean anyReplica) {
        return find(image.topic(name.topic()), name, currentLeaderEpoch, anyReplica);
    }

    private PartitionLookup find(
            @Nullable TopicImage topic,
            TopicPartition name,
            int currentLeaderEpoch,
            boolean anyReplica) {
        if (topic == null
                || name.partition() < 0
                || name.partition() >= topic.partitions().size()) {
            return PartitionLookup.Unavailable.withError(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        var remaining = remainingLeaderships;
        if (remaining != null
                && !remaining.contains(new PartitionId(topic.id(), name.partition()))) {
            return PartitionLookup.Unavailable.withError(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        var state = topic.partitions().get(name.partition());
        var partition = partitions.get(name);
        if ((state.leader() != nodeId && !anyReplica) || partition == null) {
            return new PartitionLookup.Unavailable(
                    Errors.NOT_LEADER_OR_FOLLOWER, state.leader(), state.leaderEpoch());
        }
        if (currentLeaderEpoch != NO_EPOCH && currentLeaderEpoch < state.leaderEpoch()) {
            return new PartitionLookup.Unavailable(
                    Errors.FENCED_LEADER_EPOCH, state.leader(), state.leaderEpoch());
        }
        if (currentLeaderEpoch > state.leaderEpoch()) {
            return PartitionLookup.Unavailable.withError(Errors.UNKNOWN_LEADER_EPOCH);
        }
        if (partition.isBlocked()) {
            var error =
                    state.leader() == nodeId
                            ? Errors.KAFKA_STORAGE_ERROR
                            : Errors.NOT_LEADER_OR_FOLLOWER;
            return new PartitionLookup.Unavailable(error, state.leader(), state.leaderEpoch());
        }
        return new PartitionLookup.Found(partition);
    }

    /// Waits briefly for a leader epoch that this node has not applied yet. The client may have
    /// learned it from a node that is ahead of this one.
    public CompletableFuture<Boolean> awaitEpoch(TopicPartition name, int leaderEpoch) {
        var epochApplied =
                awaitingEpoch.await(
                        name, leaderEpoch, peers.settings().leadershipWaitMs(), shards.of(name));
        awaitingEpoch.onImage(image); // The epoch may have just arrived.
        return epochApplied;
    }

    /// Looks up a partition by topic id for a request that requires the leader. An unknown id
    /// results in `UNKNOWN_TOPIC_ID`.
    public PartitionLookup findLeader(Uuid topicId, int partition, int currentLeaderEpoch) {
        var topic = image.topic(topicId);
        return topic == null
                ? PartitionLookup.Unavailable.withError(Errors.UNKNOWN_TOPIC_ID)
                : find(
                        topic,
                        new TopicPartition(topic.name(), partition),
                        currentLeaderEpoch,
                        false);
    }

    /// Looks up a partition by topic id for a fetch that any replica may serve.
    public PartitionLookup findReplica(Uuid topicId, int partition, int currentLeaderEpoch) {
        var topic = image.topic(topicId);
        return topic == null
                ? PartitionLookup.Unavailable.withError(Errors.UNKNOWN_TOPIC_ID)
                : find(
                        topic,
                        new TopicPartition(topic.name(), partition),
                        currentLeaderEpoch,
                        true);
    }

    /// Applies the topic's changed configs to its open logs.
    public void reconfigure(String topic) {
        forEachPartition(image.topic(topic), this::reconfigure);
    }

    private void reconfigure(Partition partition) {
        partition.shard().execute(partition::reconfigure);
    }

    /// Applies changed broker configs to all open logs.
    public void reconfigureAll() {
        partitions.values().forEach(this::reconfigure);
        if (syncedTopics != null) {
            syncedTopics.requestUpdate();
        }
    }

    /// Returns the partition, or null if it has no replica on this node.
    public @Nullable Partition partition(TopicPartition name) {
        return partitions.get(name);
    }

    public Collection<Partition> all() {
        return partitions.values();
    }

    /// Returns this node's replicas of a topic, in partition order.
    public List<Partition> allOf(String topicName) {
        var topic = image.topic(topicName);
        return IntStream.range(0, topic == null ? 0 : topic.partitions().size())
                .mapToObj(number -> partitions.get(new TopicPartition(topicName, number)))
                .filter(Objects::nonNull)
                .toList();
    }

    public PartitionIndex index() {
        return index;
    }

    /// Returns this node's produce and fetch counters.
    public NodeTraffic traffic() {
        return traffic;
    }

    public LogManager logManager() {
        return logManager;
    }

    public int nodeId() {
        return nodeId;
    }

    public ClusterImage image() {
        return image;
    }

    /// Returns the index of the last metadata log entry that is visible to this node's clients.
    /// Entries that changed nothing become visible together with the entries before them.
    ///
    /// @param newest the latest image that this node has applied
    public long visibleIndex(ClusterImage newest) {
        var published = image;
        return newest.differsFrom(published) ? published.appliedIndex() : newest.appliedIndex();
    }
}
