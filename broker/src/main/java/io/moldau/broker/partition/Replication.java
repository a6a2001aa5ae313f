package io.moldau.broker.partition;

import io.grpc.Channel;
import io.moldau.broker.replica.ByteRate;
import io.moldau.broker.replica.Peers;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.ReplicaCores;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.FollowedPartition;
import io.moldau.broker.replication.stream.ReceivingSide;
import io.moldau.broker.replication.stream.SendingSide;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.MetadataCommand.GiveUpReplica;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.peer.PeerAddress;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs replication between this node's partitions and the other nodes until it is closed.
public final class Replication implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Replication.class);

    private final Partitions partitions;
    private final MetadataStore metadata;
    private final ClusterAccess cluster;
    private final ReplicationSettings settings;
    private final ReplicationQuotas quotas;
    private final ByteRate sendingRate;
    private final ByteRate takingRate;
    private final SendingSide sending;
    private final ReceivingSide receiving;
    private volatile boolean closed;

    private Replication(
            Partitions partitions,
            MetadataStore metadata,
            ClusterAccess cluster,
            ReplicationSettings settings) {
        this.partitions = partitions;
        this.metadata = metadata;
        this.cluster = cluster;
        this.settings = settings;
        this.quotas = partitions.quotas();
        this.sendingRate = new ByteRate(quotas.leaderRate(), partitions.clock().monotonicNanos());
        this.takingRate = new ByteRate(quotas.followerRate(), partitions.clock().monotonicNanos());
        int nodeId = partitions.nodeId();
        var clusterId = partitions.image().clusterId();
        this.sending =
                new SendingSide(nodeId, clusterId, partitions::led, SendingSide.WINDOW_BYTES);
        this.receiving =
                new ReceivingSide(
                        nodeId,
                        clusterId,
                        cluster::nodeEpoch,
                        this::channelTo,
                        partitions.shards());
    }

    /// @param partitions must have been started with an image that has the cluster id
    public static Replication start(
            Partitions partitions,
            MetadataStore metadata,
            ClusterAccess cluster,
            ReplicationSettings settings) {
        var started = new Replication(partitions, metadata, cluster, settings);
        cluster.serve(started.sending.service());
        partitions.meet(started.new Others());
        for (var shard : partitions.shards().all()) {
            shard.repeat(() -> started.closed ? -1 : settings.tickMs(), () -> started.tick(shard));
        }
        return started;
    }

    private @Nullable Channel channelTo(int nodeId) {
        var node = partitions.image().node(nodeId);
        if (node == null || node.clusterAddress() == null) {
            return null;
        }
        var at = node.clusterAddress();
        return cluster.channelTo(new PeerAddress(at.host(), at.port()));
    }

    private void tick(Shard shard) {
        if (closed) {
            return;
        }
        receiving.renew();
        for (var partition : partitions.all()) {
            if (partition.shard().equals(shard)) {
                Tasks.runSafely(partition.replica()::tick, LOGGER, "replica tick failed");
            }
        }
    }

    private final class Others implements Peers {
        @Override
        public void follow(int leaderId, FollowedPartition partition) {
            receiving.follow(leaderId, partition);
        }

        @Override
        public void unfollow(int leaderId, FollowedPartition partition) {
            receiving.unfollow(leaderId, partition);
        }

        @Override
        public CompletableFuture<Outcome> changeIsr(ChangeIsr command) {
            return metadata.submit(command);
        }

        @Override
        public void giveUp(Uuid topicId, int index, boolean lost, boolean renewing) {
            var image = partitions.image();
            var now = partitionIn(image, topicId, index);
            if (now == null) {
                return;
            }
            int self = partitions.nodeId();
            var command =
                    new GiveUpReplica(
                            self, cluster.nodeEpoch(), topicId, index, now.leaderEpoch(), lost);
            var then = partitionIn(MetadataMachine.decide(command, image).image(), topicId, index);
            boolean helps = !now.equals(then) && (renewing || then.leader() != self);
            if (!helps) {
                return;
            }
            LOGGER.atInfo()
                    .addKeyValue("topicId", topicId)
                    .addKeyValue("partition", index)
                    .addKeyValue("leaderEpoch", now.leaderEpoch())
                    .log("requesting removal of the local replica from the ISR");
            var _ =
                    metadata.submit(command)
                            .exceptionally(failure -> {
                                LOGGER.atInfo().setCause(failure).log("request to leave the ISR failed; will retry");
                                return null;
                            });
        }

        private @Nullable PartitionImage partitionIn(ClusterImage image, Uuid topicId, int index) {
            var topic = image.topic(topicId);
            return topic == null ? null : topic.partitions().get(index);
        }

        @Override
        public ReplicationSettings settings() {
            return settings;
        }

        @Override
        public ReplicaCores cores() {
            return cluster.cores();
        }

        @Override
        public ReplicationQuotas quotas() {
            return quotas;
        }

        @Override
        public ByteRate sendingRate() {
            return sendingRate;
        }

        @Override
        public ByteRate takingRate() {
            return takingRate;
        }

        @Override
        public void onNodesChanged(ClusterImage before, ClusterImage after) {
            receiving.renew();
            after.nodes()
                    .forEach((id, node) -> {
                        if (!node.equals(before.node(id))) {
                            receiving.hurry(id);
                        }
                    });
        }
    }

    /// Closes all replication streams. The partitions keep their roles but receive no more
    /// replication traffic.
    @Override
    public void close() {
        closed = true;
        receiving.close();
        sending.close();
    }
}
