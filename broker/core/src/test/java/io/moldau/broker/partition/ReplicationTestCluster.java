package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskMonitor;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.PlainTransport;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.storage.ScrubScheduler;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.Role;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The partitions of several nodes, replicating over real connections. Metadata commands are
/// applied synchronously on all nodes.
final class ReplicationTestCluster implements AutoCloseable {
    static final String TOPIC = "orders";
    private static final long TIMEOUT_SECONDS = 20;

    /// A clock that runs 20 times as fast, so that a failed disk is retried sooner.
    private static final Clock FAST_CLOCK =
            new Clock() {
                @Override
                public long wallMs() {
                    return Clock.system().wallMs();
                }

                @Override
                public long monotonicNanos() {
                    return 20 * Clock.system().monotonicNanos();
                }
            };

    private final Path root;
    private ReplicationSettings settings;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Map<Integer, FaultyDisk> disks = new TreeMap<>();
    private DiskSpaceThresholds watermarks = DiskSpaceThresholds.NONE;
    private LogConfig config = LogConfig.defaults();
    private volatile int minInsyncReplicas = 1;
    private int shardCount = 2;
    private ReplicaStateMachineFactory stateMachines = ReplicaStateMachineFactory.PRODUCTION;
    private ReplicationQuotas quotas = ReplicationQuotas.NONE;
    private ClusterImage image = ClusterImage.empty();

    ReplicationTestCluster(Path root, ReplicationSettings settings) {
        this.root = root;
        this.settings = settings;
        apply(new MetadataCommand.SetClusterId("replication-cluster-01"));
    }

    /// Starts nodes 1, 2 and 3 with segments that hold at most three records of [#fill].
    static ReplicationTestCluster ofSmallSegments(Path root) {
        var cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.configure(LogConfig.defaults().with("segment.bytes", "1000"));
        for (int id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        return cluster;
    }

    /// Produces records to node 1, one per batch, and returns their values.
    List<String> fill(int records) {
        var values =
                IntStream.range(0, records)
                        .mapToObj(i -> String.format(Locale.ROOT, "%0200d", i))
                        .toList();
        for (var value : values) {
            assertThat(errorOf(node(1).produce(true, value))).isEqualTo(Errors.NONE);
        }
        return values;
    }

    /// Sets how long nodes that start after this call hold requests while they wait for leadership.
    void setLeadershipWaitMs(long ms) {
        settings =
                new ReplicationSettings(
                        settings.lagTimeMaxMs(),
                        settings.retryBackoffMs(),
                        settings.requestTimeoutMs(),
                        ms,
                        settings.tickMs());
    }

    /// Sets the number of shards of the nodes that start after this call.
    void setShardCount(int count) {
        shardCount = count;
    }

    void setStateMachineFactory(ReplicaStateMachineFactory factory) {
        stateMachines = factory;
    }

    /// One incarnation of a node.
    final class Node implements MetadataStore, ClusterAccess, AutoCloseable {
        private final int id;
        private final Uuid incarnation = Uuid.randomUuid();
        private final Shards shards;
        private final LogDirectory directory;
        private final LogManager logManager;
        private final DataDir dataDir;
        private final DiskMonitor watch;
        private final ReplicaManager replicaManager;
        private final PeerServer server;
        private final PeerChannels channels = PeerChannels.open(Optional.empty());
        private final boolean hasAllRecords;
        private ReplicationService replication;
        private volatile long nodeEpoch = -1;
        private @Nullable ClusterImage pausedAt;

        Node(int id, boolean hasAllRecords) {
            this.id = id;
            this.hasAllRecords = hasAllRecords;
            shards = Shards.start(shardCount, "node-" + id, Clock.system());
            directory = LogDirectory.open(directoryOf(id), disk(id), Clock.system(), 64);
            dataDir = DataDir.of(directory, disk(id), watermarks, 0);
            logManager = new LogManager(List.of(dataDir), AssignedReplicas.inMemory());
            replicaManager =
                    new ReplicaManager(
                            id,
                            shards,
                            logManager,
                            Clock.system(),
                            _ -> config,
                            PartitionRules::minIsrOf);
            watch =
                    DiskMonitor.start(
                            List.of(dataDir),
                            FAST_CLOCK,
                            () -> true,
                            replicaManager::onDiskStateChanged,
                            _ -> {});
            server =
                    PeerServer.open(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            Optional.empty());
        }

        private void open() {
            synchronized (ReplicationTestCluster.this) {
                replicaManager.setQuotas(quotas);
                replicaManager.setRecoveryThreads(2);
                replicaManager.start(image);
                replication = ReplicationService.start(replicaManager, this, this, settings);
                nodes.put(id, this);
            }
        }

        @Override
        public ReplicationTransport transport() {
            return new PlainTransport(server, channels, shards);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            return applyAsync(command);
        }

        @Override
        public CommittedOffsets offsets() {
            return new MetadataState().offsets();
        }

        @Override
        public ClusterImage image() {
            return ReplicationTestCluster.this.image();
        }

        @Override
        public CompletableFuture<?> barrier() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public long nodeEpoch() {
            return nodeEpoch;
        }

        @Override
        public ReplicaStateMachineFactory stateMachineFactory() {
            return stateMachines;
        }

        void register() {
            var outcome =
                    apply(
                            new MetadataCommand.RegisterNode(
                                    id,
                                    incarnation,
                                    new Uuid(0, id),
                                    List.of(
                                            new NodeEndpoint(
                                                    "PLAINTEXT",
                                                    "host" + id,
                                                    9092,
                                                    SecurityProtocol.PLAINTEXT)),
                                    new HostPort("127.0.0.1", server.address().getPort()),
                                    null,
                                    FeatureLevel.NEWEST,
                                    Long.MAX_VALUE,
                                    hasAllRecords));
            nodeEpoch = ((Outcome.NodeRegistered) outcome).nodeEpoch();
            apply(new MetadataCommand.UnfenceNode(id, nodeEpoch));
        }

        ReplicaManager replicaManager() {
            return replicaManager;
        }

        Shards shards() {
            return shards;
        }

        Partition partition() {
            return replicaManager.all().stream()
                    .filter(partition -> partition.name().equals(new TopicPartition(TOPIC, 0)))
                    .findFirst()
                    .orElseThrow();
        }

        boolean isLowOnDiskSpace() {
            return dataDir.diskSpaceLevel() != DiskSpaceLevel.ENOUGH;
        }

        /// Starts a scrubber that reads all segments repeatedly until it is closed.
        ScrubScheduler scrub(long bytesPerSecond) {
            return ScrubScheduler.start(
                    replicaManager.all(), logManager, Clock.system(), 1, bytesPerSecond);
        }

        long corruptionCount() {
            return logManager.corruptionsDetected();
        }

        long scrubbedBytes() {
            return logManager.scrubbedBytes();
        }

        /// Returns the node's recovery status message.
        String recoveryStatus() {
            return logManager.recovery().progressMessage();
        }

        long repairCount() {
            return logManager.repairsStarted();
        }

        boolean hasPartition() {
            return !replicaManager.all().isEmpty();
        }

        <T> T onShard(Function<Partition, T> query) {
            var partition = partition();
            var logHandle = partition.replica().logHandle();
            return CompletableFuture.supplyAsync(
                            () -> query.apply(partition),
                            task -> partition.shard().execute(() -> logHandle.whenIdle(task)))
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        }

        long logEndOffset() {
            return onShard(partition -> partition.log().logEndOffset());
        }

        long highWatermark() {
            return onShard(Partition::highWatermark);
        }

        /// Returns the values of all records in the log, committed or not.
        List<String> values() {
            return onShard(partition -> {
                var log = partition.log();
                var values = new ArrayList<String>();
                long next = log.logStartOffset();
                while (next < log.logEndOffset()) {
                    var read = log.readWhole(next, 1 << 20);
                    var bytes = ByteBuffer.allocate(read.slice().length());
                    read.slice().readFully(bytes);
                    read.slice().release();
                    for (var record : MemoryRecords.readableRecords(bytes.flip()).records()) {
                        values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
                    }
                    next = read.nextOffset();
                }
                return values;
            });
        }

        /// Reads as a consumer that accepts any replica.
        FetchItem read(long offset) {
            return read(new FetchItem(partition(), offset, 1 << 20, -1).fromAnyReplica());
        }

        /// Reads as a consumer in the rack of `node`.
        FetchItem readWithNearestReplica(int node, long offset) {
            return read(new FetchItem(partition(), offset, 1 << 20, -1).withNearestReplica(node));
        }

        private FetchItem read(FetchItem item) {
            var _ =
                    onShard(partition -> {
                        FetchItems.read(item);
                        return true;
                    });
            return item;
        }

        CompletableFuture<AppendResult> produce(boolean acksAll, String... values) {
            return produce(acksAll, 10_000, values);
        }

        CompletableFuture<AppendResult> produce(boolean acksAll, int timeoutMs, String... values) {
            return produce(acksAll, timeoutMs, ReplicaManagerFixture.batch(values));
        }

        /// @param batch a record batch as a producer sends it
        CompletableFuture<AppendResult> produce(boolean acksAll, int timeoutMs, ByteBuffer batch) {
            var partition = partition();
            var response = new CompletableFuture<AppendResult>();
            partition
                    .shard()
                    .execute(() ->
                            partition.append(
                                    batch,
                                    new AppendOptions(acksAll, timeoutMs, false),
                                    response::complete));
            return response;
        }

        CompletableFuture<RecordDeletionResult> deleteRecords(long offset, int timeoutMs) {
            var partition = partition();
            var response = new CompletableFuture<RecordDeletionResult>();
            partition.execute(
                    () -> partition.recordDeleter().delete(offset, timeoutMs, response::complete));
            return response;
        }

        /// Withholds metadata changes from the node's partitions until [#resumeMetadata].
        void pauseMetadata() {
            synchronized (ReplicationTestCluster.this) {
                pausedAt = image;
            }
        }

        void resumeMetadata() {
            synchronized (ReplicationTestCluster.this) {
                replicaManager.onPublished(Objects.requireNonNull(pausedAt), image);
                pausedAt = null;
            }
        }

        /// Disconnects the node's replication streams. It still receives metadata.
        void disconnect() {
            replication.close();
            server.close();
        }

        /// Stops the node without fencing it.
        @Override
        public void close() {
            synchronized (ReplicationTestCluster.this) {
                nodes.remove(id);
            }
            watch.close();
            replication.close();
            channels.close();
            server.close();
            shards.close();
            logManager.close();
            dataDir.close();
        }
    }

    /// Returns the node's data directory.
    Path directoryOf(int id) {
        return root.resolve("node-" + id);
    }

    /// Deletes the data directory of a stopped node, so that it restarts empty.
    void wipeDisk(int id) {
        try {
            Utils.delete(directoryOf(id).toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    FaultyDisk disk(int id) {
        return disks.computeIfAbsent(id, _ -> new FaultyDisk());
    }

    /// Takes effect at the next [#start].
    void setDiskWatermarks(DiskSpaceThresholds newWatermarks) {
        watermarks = newWatermarks;
    }

    Node start(int id) {
        return start(id, true);
    }

    /// @param hasAllRecords false if a log may have lost its tail since the last shutdown
    Node start(int id, boolean hasAllRecords) {
        var node = startUnregistered(id, hasAllRecords);
        node.register();
        return node;
    }

    /// Like [#start(int, boolean)], but the quorum learns of the start only by [Node#register].
    Node startUnregistered(int id, boolean hasAllRecords) {
        var node = new Node(id, hasAllRecords);
        node.open();
        return node;
    }

    /// Copies the data directory of a running node. No write may be in progress.
    DiskImage diskImageOf(int id) {
        nodes.get(id).directory.checkpoint();
        return DiskImage.of(root.resolve("node-" + id));
    }

    /// Returns a running node.
    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    void configure(LogConfig newConfig) {
        config = newConfig;
    }

    /// Takes effect at the next [#start].
    void setQuotas(ReplicationQuotas newQuotas) {
        quotas = newQuotas;
    }

    void setMinIsr(int replicas) {
        minInsyncReplicas = replicas;
        if (image().topic(TOPIC) != null) {
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            var change = ConfigChange.set("min.insync.replicas", Integer.toString(replicas));
            apply(new MetadataCommand.AlterConfigs(topic, List.of(change), false));
        }
    }

    /// Creates a topic with one partition on these replicas. The first is the leader.
    void createTopic(Integer... replicas) {
        apply(
                new MetadataCommand.CreateTopic(
                        TOPIC,
                        Uuid.randomUuid(),
                        1,
                        (short) replicas.length,
                        List.of(List.of(replicas)),
                        minInsyncReplicas == 1
                                ? Map.of()
                                : Map.of("min.insync.replicas", "" + minInsyncReplicas),
                        7));
    }

    void fence(int id) {
        apply(
                new MetadataCommand.FenceNode(
                        id, Objects.requireNonNull(image().node(id)).nodeEpoch()));
    }

    void unfence(int id) {
        apply(
                new MetadataCommand.UnfenceNode(
                        id, Objects.requireNonNull(image().node(id)).nodeEpoch()));
    }

    /// Unfences node `id` as the last change that `paused` learns of.
    synchronized void unfenceAndPauseMetadata(int id, Node paused) {
        unfence(id);
        paused.pauseMetadata();
    }

    synchronized ClusterImage image() {
        return image;
    }

    PartitionImage metadata() {
        return Objects.requireNonNull(image().partition(TOPIC, 0));
    }

    synchronized Outcome apply(MetadataCommand command) {
        var before = image;
        var decision = MetadataMachine.decide(command, image);
        image = decision.image().at(before.appliedIndex() + 1);
        nodes.values().stream()
                .filter(node -> node.pausedAt == null)
                .forEach(node -> node.replicaManager.onPublished(before, image));
        return decision.outcome();
    }

    private CompletableFuture<Outcome> applyAsync(MetadataCommand command) {
        return CompletableFuture.supplyAsync(() -> apply(command));
    }

    @Override
    public void close() {
        List.copyOf(nodes.values()).forEach(Node::close);
    }
}
