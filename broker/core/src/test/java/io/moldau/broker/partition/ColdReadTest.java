package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.partition.fetch.FetchJob;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.PartitionId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A leader that has restarted, so that none of its records count as cached, and whose disk does
/// not complete a prefetch until the test allows it.
@Timeout(60)
class ColdReadTest {
    @TempDir Path root;
    private final CompletableFuture<Void> diskIsReading = new CompletableFuture<>();
    private final CompletableFuture<Void> diskHasRead = new CompletableFuture<>();
    private ReplicationTestCluster cluster;
    private List<String> values;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.start(1);
        cluster.start(2).close();
        cluster.createTopic(1, 2);
        cluster.fence(2);
        values = cluster.fill(5);
        cluster.node(1).close();
        cluster.start(1);
        await().until(() -> cluster.node(1).onShard(partition -> partition.replica().isLeader()));
        cluster.disk(1).observe(this::blockPrefetch);
    }

    private void blockPrefetch(FaultyDisk.DiskCall call) {
        if (call.method().equals("prefetch")) {
            diskIsReading.complete(null);
            diskHasRead.join();
        }
    }

    @AfterEach
    void close() {
        diskHasRead.complete(null);
        cluster.close();
    }

    @Test
    void aConsumerOfOldRecordsDelaysNeitherProducersNorOtherConsumers() {
        var cold = fetch(0);
        diskIsReading.join();

        var produced = cluster.node(1).produce(true, "new").join();
        int newBytes = fetch(values.size()).join();
        boolean coldWasWaiting = !cold.isDone();
        diskHasRead.complete(null);

        assertThat(produced).isInstanceOf(AppendResult.Appended.class);
        assertThat(newBytes).isPositive();
        assertThat(coldWasWaiting).isTrue();
        assertThat(cold.join()).isGreaterThan(newBytes);
    }

    @Test
    void aReadUncommittedFetchDoesNotLoadTheProducerState() {
        diskHasRead.complete(null);

        fetch(0).join();

        boolean isLoaded =
                cluster.node(1)
                        .onShard(partition ->
                                partition.query(log -> log.transactions().isLoaded(), true));
        assertThat(isLoaded).isFalse();
    }

    @Test
    void aReadUncommittedFetchSeesAnOpenTransactionAfterARestart() {
        diskHasRead.complete(null);
        cluster.apply(new RaiseFeatureLevel(cluster.image().clusterId(), FeatureLevel.MINIMUM));
        cluster.apply(new InitProducerId("open", 60_000, null, 0));
        var producer = cluster.image().transactions().get("open").producer();
        var partition = new PartitionId(cluster.node(1).partition().topicId(), 0);
        cluster.apply(new AddPartitionsToTxn("open", producer, List.of(partition), List.of(), 0));
        var batch =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        producer.producerId(),
                        producer.epoch(),
                        0,
                        new SimpleRecord(new byte[1]));
        cluster.node(1).produce(true, 10_000, batch.buffer()).join();
        cluster.node(1).close();
        cluster.start(1);
        await().until(() -> cluster.node(1).onShard(each -> each.replica().isLeader()));

        var read = cluster.node(1).read(values.size() + 1);

        assertThat(read.highWatermark()).isEqualTo(values.size() + 1);
        assertThat(read.lastStableOffset()).isEqualTo(values.size());
    }

    @Test
    void aFollowerThatCatchesUpDoesNotDelayProducers() {
        cluster.start(2);
        diskIsReading.join();

        var produced = cluster.node(1).produce(true, "new").join();
        diskHasRead.complete(null);

        assertThat(produced).isInstanceOf(AppendResult.Appended.class);
        await().until(() -> cluster.node(2).logEndOffset() == values.size() + 1);
        assertThat(cluster.node(2).values()).startsWith(values.toArray(String[]::new));
    }

    @Test
    void aFetchLoadsNoMoreThanItsResponseCanHold() {
        diskHasRead.complete(null);
        var partition = cluster.node(1).partition();
        var items =
                List.of(
                        new FetchItem(partition, 0, 1 << 20, -1),
                        new FetchItem(partition, 1, 1 << 20, -1));

        new FetchJob(items, 0, 0, this, (_, _) -> () -> {})
                .withResponseBytesMax(100)
                .start()
                .join();

        assertThat(FetchItems.sizeBytes(items.getFirst())).isPositive();
        assertThat(FetchItems.sizeBytes(items.getLast())).isZero();
        assertThat(items.getLast().highWatermark()).isEqualTo(values.size());
        items.forEach(FetchItems::release);
    }

    @Test
    void aPostponedPartitionIsReadIfTheOthersReturnNoRecords() {
        diskHasRead.complete(null);
        var partition = cluster.node(1).partition();
        var items =
                List.of(
                        new FetchItem(partition, 0, -1, -1),
                        new FetchItem(partition, 1, 1 << 20, -1));

        new FetchJob(items, 0, 0, this, (_, _) -> () -> {}).withResponseBytesMax(1).start().join();

        assertThat(FetchItems.sizeBytes(items.getFirst())).isZero();
        assertThat(FetchItems.sizeBytes(items.getLast())).isPositive();
        items.forEach(FetchItems::release);
    }

    /// Returns the number of record bytes in the response.
    private CompletableFuture<Integer> fetch(long offset) {
        var item = new FetchItem(cluster.node(1).partition(), offset, 1 << 20, -1);
        return new FetchJob(List.of(item), 0, 0, this, (_, _) -> () -> {})
                .start()
                .thenApply(_ -> {
                    int bytes = FetchItems.sizeBytes(item);
                    FetchItems.release(item);
                    return bytes;
                });
    }
}
