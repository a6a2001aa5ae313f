package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replica.PartitionView;
import io.moldau.broker.replica.Peers;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.NodeEpochs;
import io.moldau.broker.replication.stream.LedPartition;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.LogStore;
import io.moldau.broker.storage.Recovery;
import io.moldau.broker.traffic.Traffic;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Manages the partitions that have a replica on this node. It tracks the metadata image, and
/// creates each assigned partition before it makes the image visible to requests.
public final class Partitions {
    /// The leader epoch of a request that does not specify one.
    private static final int NO_EPOCH = -1;

    private static final long FORGET_WAITERS_EVERY_MS = 5_000;

    private final int nodeId;
    private final Shards shards;
    private final LogStore store;
    private final Function<String, LogConfig> configOf;
    private final ToIntBiFunction<String, ClusterImage> minInsyncReplicasIn;
    private final Clock clock;
    private final Map<TopicPartition, Partition> partitions = new ConcurrentHashMap<>();
    private final EarlyReads earlyReads = new EarlyReads();
    private final Traffic traffic = new Traffic();
    private volatile Peers peers = Peers.NONE;
    private volatile ReplicationQuotas quotas = ReplicationQuotas.NONE;
    private volatile ClusterImage image;
    private int recoveryThreads;

    /// @param configOf returns the log config for a topic name
    /// @param minInsyncReplicasIn returns a topic's `min.insync.replicas` from the same image that
    ///     names the leader, because a stale leader must not use a newer value
    public Partitions(
            int nodeId,
            Shards shards,
            LogStore store,
            Clock clock,
            Function<String, LogConfig> configOf,
            ToIntBiFunction<String, ClusterImage> minInsyncReplicasIn) {
        this.nodeId = nodeId;
        this.shards = shards;
        this.store = store;
        this.configOf = configOf;
        this.minInsyncReplicasIn = minInsyncReplicasIn;
        this.clock = clock;
    }

    /// Initializes the partitions from the image that the node starts with; see
    /// [LogStore#reconcile].
    public void start(ClusterImage first) {
        store.reconcile(nodeId, first);
        var recovery =
                recoveryThreads == 0
                        ? Recovery.NONE
                        : Recovery.of(store, clock, recoveryThreads, configOf);
        store.recoverWith(recovery);
        first.topics().forEach(topic -> follow(topic, first));
        image = first;
        recovery.begin(partitions);
        for (var shard : shards.all()) {
            shard.repeat(() -> FORGET_WAITERS_EVERY_MS, () -> forgetWaiters(shard));
        }
    }

    private void forgetWaiters(Shard shard) {
        partitions.values().stream()
                .filter(partition -> partition.shard().equals(shard))
                .forEach(Partition::forgetDoneWaiters);
    }

    /// Sets the number of threads per data directory that recover logs after an unclean shutdown.
    /// Must be called before [#start]. By default, each log is recovered on first use.
    public void recoverWith(int threads) {
        recoveryThreads = threads;
    }

    Clock clock() {
        return clock;
    }

    /// Notifies the partitions in a data directory that its health or free space level has changed.
    /// May be called from any thread.
    public void onDisk(DataDir directory) {
        for (var partition : partitions.values()) {
            if (directory.equals(store.directoryOf(partition.name()))) {
                partition.shard().offer(() -> partition.onDisk(directory));
            }
        }
    }

    private boolean isKeptHere(PartitionImage partition) {
        return partition.replicas().contains(nodeId);
    }

    /// Sets the quotas for out-of-sync replicas. Must be called before [Replication] starts.
    public void bound(ReplicationQuotas newQuotas) {
        quotas = newQuotas;
    }

    ReplicationQuotas quotas() {
        return quotas;
    }

    /// Connects the partitions to the other nodes, so that they can become leaders and followers.
    void meet(Peers newPeers) {
        peers = newPeers;
        partitions
                .values()
                .forEach(partition -> partition.shard().execute(partition.replica()::meetPeers));
    }

    /// Applies a metadata change. Runs on the thread that applies metadata, and does not block.
    public void onPublished(ClusterImage before, ClusterImage after) {
        store.onMetadata(after);
        after.topicChangesSince(before)
                .forEach(change -> {
                    if (change.before() != null
                            && (change.after() == null
                                    || !change.before().id().equals(change.after().id()))) {
                        forget(change.before());
                    }
                    if (change.after() != null) {
                        follow(change.after(), after);
                    }
                });
        boolean nodesDiffer = nodesDiffer(before, after);
        if (nodesDiffer || !after.configChangesSince(before).isEmpty()) {
            tellLeaders(after, nodesDiffer);
        }
        // Publish the image last, so that a request that sees it finds each partition in its new
        // role.
        image = after;
        earlyReads.look(after);
        if (nodesDiffer) {
            peers.onNodesChanged(before, after);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    private static boolean nodesDiffer(ClusterImage before, ClusterImage after) {
        return before.nodes() != after.nodes();
    }

    private void follow(TopicImage topic, ClusterImage in) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            var assigned = topic.partitions().get(i);
            var name = new TopicPartition(topic.name(), i);
            var known = partitions.get(name);
            if (!isKeptHere(assigned)) {
                drop(name);
            } else if (known == null) {
                add(name, topic.id(), viewOf(name, assigned, in));
            } else if (!assigned.equals(known.leadership())) {
                known.follow(viewOf(name, assigned, in));
            }
        }
    }

    private PartitionView viewOf(TopicPartition name, PartitionImage assigned, ClusterImage in) {
        return new PartitionView(
                assigned, epochsIn(in), minInsyncReplicasIn.applyAsInt(name.topic(), in));
    }

    /// Returns the node epochs for ISR changes. This node keeps its epoch during controlled
    /// shutdown, so that it can still add its successor to the ISR.
    private NodeEpochs epochsIn(ClusterImage in) {
        return id -> {
            var node = in.node(id);
            return node != null && (node.eligible() || id == nodeId)
                    ? node.nodeEpoch()
                    : NodeEpochs.NOT_ELIGIBLE;
        };
    }

    private void add(TopicPartition name, Uuid topicId, PartitionView view) {
        var shard = shards.of(name.hashCode());
        var context = new ReplicaContext(nodeId, name, topicId, shard, clock, () -> peers);
        var partition =
                new Partition(
                        context,
                        store,
                        traffic.of(name.topic()),
                        () -> configOf.apply(name.topic()),
                        this::image,
                        view);
        partitions.put(name, partition);
        if (store.directoryOf(name) == null) {
            shard.execute(partition::create);
        }
        if (view.image().replicas().size() > 1) {
            partition.follow(view);
        }
    }

    /// Updates the partitions that this node leads when ISR eligibility or `min.insync.replicas`
    /// may have changed.
    private void tellLeaders(ClusterImage after, boolean nodesDiffer) {
        for (var partition : partitions.values()) {
            var now = partition.leadership();
            if (now.leader() == nodeId && now.replicas().size() > 1) {
                var view = viewOf(partition.name(), now, after);
                if (nodesDiffer || view.minIsr() != partition.replica().view().minIsr()) {
                    partition.follow(view);
                }
            }
        }
    }

    private void forget(TopicImage topic) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            drop(new TopicPartition(topic.name(), i));
        }
        traffic.forget(topic.name());
    }

    private void drop(TopicPartition name) {
        var partition = partitions.remove(name);
        if (partition != null) {
            store.recovery().forget(name);
            partition.shard().execute(partition::delete);
        }
    }

    /// Looks up a partition for a follower's stream. Returns null if it has no replica on this
    /// node.
    @Nullable LedPartition led(Uuid topicId, int index) {
        var topic = image.topic(topicId);
        var partition =
                topic == null ? null : partitions.get(new TopicPartition(topic.name(), index));
        return partition != null && partition.topicId().equals(topicId)
                ? partition.replica().leaderSide()
                : null;
    }

    /// Returns the partition if this node is its leader, otherwise null.
    @Nullable Partition ledHere(TopicPartition name) {
        var partition = partitions.get(name);
        return partition != null && partition.leadership().leader() == nodeId ? partition : null;
    }

    Shards shards() {
        return shards;
    }

    /// Looks up a partition for a client request that requires the leader.
    ///
    /// @param currentLeaderEpoch the epoch in the request, or -1 if absent
    public Lookup leading(TopicPartition name, int currentLeaderEpoch) {
        return find(name, currentLeaderEpoch, false);
    }

    /// Looks up a partition for a fetch that any replica may serve.
    public Lookup keeping(TopicPartition name, int currentLeaderEpoch) {
        return find(name, currentLeaderEpoch, true);
    }

    private Lookup find(TopicPartition name, int currentLeaderEpoch, boolean anyReplica) {
        var topic = image.topic(name.topic());
        if (topic == null
                || name.partition() < 0
                || name.partition() >= topic.partitions().size()) {
            return Lookup.NotHere.because(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        var known = topic.partitions().get(name.partition());
        var partition = partitions.get(name);
        if ((known.leader() != nodeId && !anyReplica) || partition == null) {
            return new Lookup.NotHere(
                    Errors.NOT_LEADER_OR_FOLLOWER, known.leader(), known.leaderEpoch());
        }
        if (currentLeaderEpoch != NO_EPOCH && currentLeaderEpoch < known.leaderEpoch()) {
            return new Lookup.NotHere(
                    Errors.FENCED_LEADER_EPOCH, known.leader(), known.leaderEpoch());
        }
        if (currentLeaderEpoch > known.leaderEpoch()) {
            return Lookup.NotHere.because(Errors.UNKNOWN_LEADER_EPOCH);
        }
        return new Lookup.Found(partition);
    }

    /// Waits briefly for a leader epoch that this node has not applied yet. The client may have
    /// learned it from a node that is ahead of this one.
    public CompletableFuture<Boolean> awaitEpoch(TopicPartition name, int leaderEpoch) {
        var known =
                earlyReads.await(
                        name,
                        leaderEpoch,
                        peers.settings().earlyWaitMs(),
                        shards.of(name.hashCode()));
        earlyReads.look(image); // The epoch may have just arrived.
        return known;
    }

    /// Looks up a partition by topic id for a request that requires the leader. An unknown id
    /// results in `UNKNOWN_TOPIC_ID`.
    public Lookup leading(Uuid topicId, int partition, int currentLeaderEpoch) {
        var topic = image.topic(topicId);
        return topic == null
                ? Lookup.NotHere.because(Errors.UNKNOWN_TOPIC_ID)
                : leading(new TopicPartition(topic.name(), partition), currentLeaderEpoch);
    }

    /// Looks up a partition by topic id for a fetch that any replica may serve.
    public Lookup keeping(Uuid topicId, int partition, int currentLeaderEpoch) {
        var topic = image.topic(topicId);
        return topic == null
                ? Lookup.NotHere.because(Errors.UNKNOWN_TOPIC_ID)
                : keeping(new TopicPartition(topic.name(), partition), currentLeaderEpoch);
    }

    /// Applies the topic's changed configs to its open logs.
    public void reconfigure(String topic) {
        for (var partition : partitions.values()) {
            if (partition.name().topic().equals(topic)) {
                reconfigure(partition);
            }
        }
    }

    private void reconfigure(Partition partition) {
        partition.shard().execute(partition::reconfigure);
    }

    /// Applies changed broker configs to all open logs.
    public void reconfigureAll() {
        partitions.values().forEach(this::reconfigure);
    }

    public Collection<Partition> all() {
        return partitions.values();
    }

    /// Returns this node's produce and fetch counters.
    public Traffic traffic() {
        return traffic;
    }

    public LogStore store() {
        return store;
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
        var followed = image;
        return newest.differsFrom(followed) ? followed.appliedIndex() : newest.appliedIndex();
    }
}
