package io.moldau.broker.txn;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A transaction coordinator on node 1, with real partitions and the real metadata state machine.
public final class TransactionFixture implements AutoCloseable {
    public static final int NODE = 1;

    /// A request on a producer's only connection.
    public static final ProducerRequest REQUEST =
            new ProducerRequest(0, () -> {}, true, () -> List.of(0));

    private static final String CLUSTER = "transactions";

    /// A marker is committed as soon as it is appended, so tests need not wait for a sync.
    private static final LogConfig CACHED =
            LogConfig.defaults().with(LogConfig.WRITE_CACHING, "true");

    private final Shards shards = Shards.start(2, "test-shard", Clock.system());
    private final LogManager logs;
    public final InMemoryMetadataStore store = new InMemoryMetadataStore();
    public final ReplicaManager replicaManager;
    public final TransactionCoordinator transactions;

    /// Runs when a new image is readable in the store but the partitions have not processed it yet.
    public Runnable beforePartitions = () -> {};

    volatile TransactionLimits limits =
            new TransactionLimits(900_000, 1_000_000, 1_000_000, 1_000_000);

    public TransactionFixture(Path directory) {
        this(directory, FeatureLevel.NEWEST);
    }

    /// @param level the cluster's feature level
    public TransactionFixture(Path directory, int level) {
        this(directory, level, Disk.system(), CACHED);
    }

    TransactionFixture(Path directory, int level, Disk disk, LogConfig config) {
        logs =
                new LogManager(
                        List.of(
                                DataDirs.of(
                                        LogDirectory.open(directory, disk, Clock.system(), 64))),
                        AssignedReplicas.inMemory());
        replicaManager =
                new ReplicaManager(NODE, shards, logs, Clock.system(), _ -> config, (_, _) -> 1);
        store.apply(new SetClusterId(CLUSTER));
        store.apply(new RaiseFeatureLevel(CLUSTER, level));
        replicaManager.start(store.image());
        store.onPublished((before, after) -> {
            beforePartitions.run();
            replicaManager.onPublished(before, after);
        });
        transactions =
                new TransactionCoordinator(
                        store,
                        replicaManager,
                        () -> limits,
                        shards.all().getFirst(),
                        Clock.system());
        store.onPublished(transactions);
    }

    /// Aborts the transactions that have timed out at `nowMs`.
    public void abortTimedOut(long nowMs) {
        transactions.abortTimedOut(nowMs);
    }

    /// Appends the first record of a transaction without a command, as a leader of the previous
    /// release does in an expected partition.
    public void appendWithoutCommand(ProducerEpoch producer, PartitionId to) {
        var records =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        producer.producerId(),
                        producer.epoch(),
                        0,
                        new SimpleRecord("record".getBytes(StandardCharsets.UTF_8)));
        var partition =
                ((PartitionLookup.Found)
                                replicaManager.findLeader(to.topicId(), to.partition(), -1))
                        .partition();
        CompletableFuture.supplyAsync(
                        () -> partition.replica().append(records.buffer(), AppendMode.TRANSACTION),
                        partition.shard())
                .join();
    }

    @Override
    public void close() {
        shards.close();
        logs.close();
    }
}
