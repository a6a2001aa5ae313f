package io.moldau.broker.partition;

import io.moldau.broker.replica.ReplicationPeers;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.replica.ShardDelays;
import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.FollowerPartition;
import io.moldau.broker.replication.stream.ReplicationReceiver;
import io.moldau.broker.replication.stream.ReplicationSender;
import io.moldau.broker.shard.PeriodicScan;
import io.moldau.broker.shard.Shard;
import io.moldau.env.FailureCauses;
import io.moldau.env.HostPort;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs replication between this node's partitions and the other nodes until it is closed.
public final class ReplicationService implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicationService.class);

    private static final int REPLICAS_PER_TURN = 512;

    /// Short, because a burst of moved records competes with clients for the disk and the network.
    private static final long MOVE_BURST_MS = 50;

    private final ReplicaManager replicaManager;
    private final MetadataStore metadata;
    private final ClusterAccess cluster;
    private final ReplicationSettings settings;
    private final ReplicationQuotas quotas;
    private final ReplicationThrottle leaderThrottle;
    private final ReplicationThrottle followerThrottle;
    private final ReplicationThrottle moveThrottle;
    private final ReplicationSender sender;
    private final ReplicationReceiver receiver;
    private final ShardDelays shardDelays;
    private final LogReporter logReporter;

    /// The tasks of each shard's next tick. Each list is confined to its shard.
    private final List<List<Runnable>> nextTicks;

    private volatile boolean closed;

    private ReplicationService(
            ReplicaManager replicaManager,
            MetadataStore metadata,
            ClusterAccess cluster,
            ReplicationSettings settings) {
        this.replicaManager = replicaManager;
        this.metadata = metadata;
        this.cluster = cluster;
        this.settings = settings;
        this.logReporter =
                new LogReporter(
                        replicaManager, metadata, cluster::nodeEpoch, cluster::formerLeaderships);
        this.shardDelays =
                new ShardDelays(replicaManager.shards(), replicaManager.clock(), settings.tickMs());
        this.nextTicks =
                Stream.<List<Runnable>>generate(ArrayList::new)
                        .limit(replicaManager.shards().all().size())
                        .toList();
        this.quotas = replicaManager.quotas();
        this.leaderThrottle =
                new ReplicationThrottle(
                        quotas.leaderRate(), replicaManager.clock().monotonicNanos());
        this.followerThrottle =
                new ReplicationThrottle(
                        quotas.followerRate(), replicaManager.clock().monotonicNanos());
        this.moveThrottle =
                new ReplicationThrottle(
                        quotas.moveRate(), MOVE_BURST_MS, replicaManager.clock().monotonicNanos());
        int nodeId = replicaManager.nodeId();
        var clusterId = replicaManager.image().clusterId();
        this.sender =
                new ReplicationSender(
                        nodeId,
                        clusterId,
                        replicaManager::findForReplication,
                        ReplicationSender.WINDOW_BYTES,
                        cluster.bufferBytes());
        this.receiver =
                new ReplicationReceiver(
                        nodeId,
                        clusterId,
                        cluster::nodeEpoch,
                        this::addressOf,
                        cluster.transport());
    }

    /// @param replicaManager must have been started with an image that has the cluster id
    public static ReplicationService start(
            ReplicaManager replicaManager,
            MetadataStore metadata,
            ClusterAccess cluster,
            ReplicationSettings settings) {
        var started = new ReplicationService(replicaManager, metadata, cluster, settings);
        cluster.transport().serve(started.sender);
        replicaManager.setPeers(started.new ClusterPeers());
        for (var shard : replicaManager.shards().all()) {
            started.scheduleTick(shard, new PeriodicScan(shard, REPLICAS_PER_TURN));
        }
        return started;
    }

    private @Nullable HostPort addressOf(int nodeId) {
        var node = replicaManager.image().node(nodeId);
        return node == null ? null : node.clusterAddress();
    }

    /// The tick queues behind the shard's tasks, so that their backlog counts as its delay.
    private void scheduleTick(Shard shard, PeriodicScan scan) {
        var _ = shard.schedule(settings.tickMs(), () -> shard.offer(() -> tick(shard, scan)));
    }

    private void tick(Shard shard, PeriodicScan scan) {
        if (closed) {
            return;
        }
        shardDelays.onTick(shard);
        scheduleTick(shard, scan);
        if (shard.index() == 0) {
            receiver.closeStaleStreams();
        }
        var next = nextTicks.get(shard.index());
        if (!next.isEmpty() && !scan.isRunning()) {
            var due = List.copyOf(next);
            next.clear();
            scan.start(due.iterator(), this::tickReplica, () -> {});
        }
    }

    private void tickReplica(Runnable task) {
        if (!closed) {
            Tasks.runSafely(task, LOGGER, "replica tick failed");
        }
    }

    private final class ClusterPeers implements ReplicationPeers {
        @Override
        public void follow(int leaderId, FollowerPartition partition) {
            receiver.follow(leaderId, partition);
        }

        @Override
        public void unfollow(int leaderId, FollowerPartition partition) {
            receiver.unfollow(leaderId, partition);
        }

        @Override
        public CompletableFuture<Outcome> alterPartition(AlterPartition command) {
            return metadata.submit(command);
        }

        @Override
        public void leaveIsr(
                Uuid topicId, int index, boolean mayHaveLostRecords, boolean needsNewEpoch) {
            var image = replicaManager.image();
            var id = new PartitionId(topicId, index);
            var current = image.partition(id);
            if (current == null) {
                return;
            }
            int self = replicaManager.nodeId();
            var command =
                    new LeaveIsr(
                            self,
                            cluster.nodeEpoch(),
                            topicId,
                            index,
                            current.leaderEpoch(),
                            mayHaveLostRecords);
            var predicted = MetadataMachine.decide(command, image).image().partition(id);
            // A leader whose log is usable would win the comparison, and resign again.
            boolean leadsAgain =
                    predicted.leader() == self
                            || (current.leader() == self
                                    && predicted.isComparingLogs()
                                    && predicted.elr().isEmpty());
            boolean isEffective = !current.equals(predicted) && (needsNewEpoch || !leadsAgain);
            if (!isEffective) {
                return;
            }
            LOGGER.atInfo()
                    .addKeyValue("topicId", topicId)
                    .addKeyValue("partition", index)
                    .addKeyValue("leaderEpoch", current.leaderEpoch())
                    .log("requesting removal of the local replica from the ISR");
            var _ =
                    metadata.submit(command)
                            .exceptionally(failure -> {
                                RepetitionLimiter.atInfo(
                                                LOGGER,
                                                "request to leave the ISR failed; will retry",
                                                failure.toString())
                                        .addKeyValue("reason", FailureCauses.describe(failure))
                                        .log();
                                return null;
                            });
        }

        @Override
        public boolean electsAfterLosses(Uuid topicId) {
            return logReporter.electsAfterLosses(topicId);
        }

        @Override
        public void reportLog(ComparedPartition partition, LogRange log) {
            logReporter.report(partition, log);
        }

        @Override
        public void onInSync(PartitionId partition, Shard shard) {
            logReporter.onInSync(partition, shard);
        }

        @Override
        public boolean runInNextTick(Shard shard, Runnable task) {
            shard.checkThread();
            return nextTicks.get(shard.index()).add(task);
        }

        @Override
        public long shardDelayMs(Shard shard) {
            return shardDelays.totalMs(shard);
        }

        @Override
        public ReplicationSettings settings() {
            return settings;
        }

        @Override
        public ReplicaStateMachineFactory stateMachineFactory() {
            return cluster.stateMachineFactory();
        }

        @Override
        public ReplicationQuotas quotas() {
            return quotas;
        }

        @Override
        public ReplicationThrottle leaderThrottle() {
            return leaderThrottle;
        }

        @Override
        public ReplicationThrottle followerThrottle() {
            return followerThrottle;
        }

        @Override
        public ReplicationThrottle moveThrottle() {
            return moveThrottle;
        }

        @Override
        public void onNodesChanged(ClusterImage before, ClusterImage after) {
            receiver.closeStaleStreams();
            after.nodes()
                    .forEach((id, node) -> {
                        if (!node.equals(before.node(id))) {
                            receiver.reconnectNow(id);
                        }
                    });
        }
    }

    /// Closes all replication streams. The partitions keep their roles but receive no more
    /// replication traffic.
    @Override
    public void close() {
        closed = true;
        receiver.close();
        sender.close();
    }
}
