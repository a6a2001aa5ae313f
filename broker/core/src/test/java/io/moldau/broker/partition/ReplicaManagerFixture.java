package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.replica.ReplicationPeers;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.broker.txn.TxnPartitionVerifier;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.machine.MetadataMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// The real [ReplicaManager] of one node in a directory, with metadata commands that are applied
/// synchronously.
public final class ReplicaManagerFixture implements AutoCloseable {
    public static final int NODE = 1;
    public static final int OTHER_NODE = 2;

    private final Shards shards = Shards.start(2, "test-shard", Clock.system());
    private final LogManager logManager;
    private final ReplicaManager replicaManager;
    private final Map<String, LogConfig> configs = new HashMap<>();
    private final Map<String, Integer> minInsyncReplicas = new HashMap<>();
    private ClusterImage image;

    public ReplicaManagerFixture(Path directory) {
        this(List.of(DataDirs.of(LogDirectory.open(directory, Clock.system(), 64))));
    }

    public ReplicaManagerFixture(List<DataDir> directories) {
        this(directories, ClusterImage.empty());
    }

    /// Starts on the directory and with the metadata of a closed fixture.
    public ReplicaManagerFixture(Path directory, ReplicaManagerFixture closed) {
        this(List.of(DataDirs.of(LogDirectory.open(directory, Clock.system(), 64))), closed.image);
    }

    private ReplicaManagerFixture(List<DataDir> directories, ClusterImage previous) {
        image = previous;
        logManager = new LogManager(directories, AssignedReplicas.inMemory());
        replicaManager =
                new ReplicaManager(
                        NODE,
                        shards,
                        logManager,
                        Clock.system(),
                        topic -> configs.getOrDefault(topic, LogConfig.defaults()),
                        (name, _) -> minInsyncReplicas.getOrDefault(name.topic(), 1));
        if (previous.node(NODE) == null) {
            apply(new MetadataCommand.SetClusterId("fixture-cluster-000001"));
            register(NODE, 9092);
        }
        replicaManager.start(image);
    }

    public void register(int node, int port) {
        var endpoint =
                new NodeEndpoint("PLAINTEXT", "host" + node, port, SecurityProtocol.PLAINTEXT);
        apply(
                MetadataCommand.RegisterNode.standalone(
                        node,
                        Uuid.randomUuid(),
                        new Uuid(0, node),
                        List.of(endpoint),
                        null,
                        Long.MAX_VALUE));
        apply(
                new MetadataCommand.UnfenceNode(
                        node, Objects.requireNonNull(image.node(node)).nodeEpoch()));
    }

    /// Marks this node as registered with the cluster. The other nodes remain unreachable.
    public void markRegistered() {
        InvocationHandler handler =
                (_, method, arguments) ->
                        method.getName().equals("isNodeRegistered")
                                ? true
                                : method.invoke(ReplicationPeers.NONE, arguments);
        replicaManager.setPeers(
                (ReplicationPeers)
                        Proxy.newProxyInstance(
                                ReplicationPeers.class.getClassLoader(),
                                new Class<?>[] {ReplicationPeers.class},
                                handler));
    }

    public Uuid createTopic(String name, int partitionCount) {
        return createTopic(name, partitionCount, LogConfig.defaults());
    }

    public Uuid createTopic(String name, int partitionCount, LogConfig config) {
        configs.put(name, config);
        var id = Uuid.randomUuid();
        apply(
                MetadataCommand.CreateTopic.withAutomaticPlacement(
                        name, id, partitionCount, 1, Map.of(), 7));
        return id;
    }

    void reconfigure(String topic, LogConfig config) {
        configs.put(topic, config);
        replicaManager.reconfigure(topic);
    }

    /// Sets `min.insync.replicas` for the next [#createTopic] with that name.
    public void setMinIsr(String topic, int replicas) {
        minInsyncReplicas.put(topic, replicas);
    }

    /// Creates a topic with one partition, which another node leads.
    public Uuid createTopicOnOtherNode(String name) {
        var id = Uuid.randomUuid();
        apply(
                new MetadataCommand.CreateTopic(
                        name, id, 1, (short) 1, List.of(List.of(OTHER_NODE)), Map.of(), 7));
        return id;
    }

    public void apply(MetadataCommand command) {
        var before = image;
        var decision = MetadataMachine.decide(command, image);
        image = decision.image().at(before.appliedIndex() + 1);
        replicaManager.onPublished(before, image);
    }

    /// Returns a transaction verifier for tests that send no transactional batches.
    public TxnPartitionVerifier txnPartitionVerifier() {
        return new TxnPartitionVerifier(
                new TransactionCoordinator(
                        new InMemoryMetadataStore(),
                        replicaManager,
                        () -> new TransactionLimits(1, 1, 1, 1),
                        shards.all().getFirst(),
                        Clock.system()));
    }

    public ReplicaManager replicaManager() {
        return replicaManager;
    }

    public Partition partition(String topic, int index) {
        return ((PartitionLookup.Found)
                        replicaManager.findLeader(new TopicPartition(topic, index), -1))
                .partition();
    }

    /// Returns one batch of records with these values.
    public static ByteBuffer batch(String... values) {
        long nowMs = System.currentTimeMillis();
        var records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(nowMs, values[i].getBytes(StandardCharsets.UTF_8));
        }
        return MemoryRecords.withRecords(Compression.NONE, records).buffer();
    }

    @Override
    public void close() {
        shards.close();
        logManager.close();
    }
}
