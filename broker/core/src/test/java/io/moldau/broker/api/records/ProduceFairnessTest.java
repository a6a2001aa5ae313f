package io.moldau.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.TestConnection;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.shard.Shard;
import io.moldau.env.MemoryAccount;
import io.moldau.log.LogConfig;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Expensive batches and requests must not hold a shard, and must keep their order.
class ProduceFairnessTest {
    private static final int MB = 1 << 20;
    private static final Compression GZIP = Compression.gzip().build();

    @TempDir private Path directory;

    private final TestConnection heavy = new TestConnection();
    private final TestConnection quiet = new TestConnection();
    private final CompletableFuture<Void> workersMayRun = new CompletableFuture<>();
    private ReplicaManagerFixture fixture;
    private ProduceHandler handler;
    private Partition partition;
    private Shard shard;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
        handler =
                new ProduceHandler(
                        fixture.replicaManager(),
                        fixture.txnPartitionVerifier(),
                        NodeAddresses.advertised(ReplicaManagerFixture.NODE));
        fixture.createTopic("t", 24);
        partition = fixture.partition("t", 0);
        shard = partition.shard();
    }

    @AfterEach
    void close() {
        workersMayRun.complete(null);
        fixture.close();
    }

    @Test
    void anotherClientOvertakesALargeBatchButItsOwnSmallBatchDoesNot() {
        occupyWorkers();
        var large = send(heavy, batch(GZIP, MB));
        var small = send(heavy, batch(Compression.NONE, 1));

        var other = send(quiet, batch(Compression.lz4().build(), 16_000)).join();
        workersMayRun.complete(null);

        assertThat(other.baseOffset()).isZero();
        assertThat(large.join().baseOffset()).isEqualTo(1);
        assertThat(small.join().baseOffset()).isEqualTo(2);
    }

    @Test
    void aSmallBatchThatMisstatesItsSizeLeavesTheShard() {
        var batch = batch(GZIP, 4 * MB);
        batch.putInt(batch.limit() - Integer.BYTES, 0);
        BatchLayout.updateCrc(batch, 0, batch.remaining());
        occupyWorkers();

        var response = send(heavy, batch);
        send(quiet, batch(Compression.NONE, 1)).join();

        assertThat(response).isNotDone();
        workersMayRun.complete(null);
        assertThat(response.join().errorMessage()).contains("Corrupt GZIP trailer");
    }

    @Test
    void aBacklogDoesNotPrecedeTheBatchOfAnotherClientAtTheWorkers() {
        setResources(MemoryAccount.unlimited(), 1);
        var batch = batch(GZIP, MB);
        occupyWorkers();
        var backlog = Stream.generate(() -> send(heavy, batch)).limit(40).toList();
        var other = send(quiet, batch);
        awaitTurns();

        workersMayRun.complete(null);

        assertThat(other.join().baseOffset()).isLessThan(20);
        assertThat(backlog.stream().map(sent -> sent.join().baseOffset()).toList()).isSorted();
    }

    @Test
    void batchesThatWaitForAWorkerAreABacklogUntilTheyAreAppended() {
        setResources(MemoryAccount.unlimited(), 1);
        var scheduler = fixture.replicaManager().appendScheduler();
        occupyWorkers();
        var first = send(heavy, batch(GZIP, MB));
        awaitTurns();
        assertThat(scheduler.hasBacklog()).isFalse();

        var second = send(heavy, batch(GZIP, MB));
        awaitTurns();

        assertThat(scheduler.hasBacklog()).isTrue();
        workersMayRun.complete(null);
        CompletableFuture.allOf(first, second).join();
        assertThat(scheduler.hasBacklog()).isFalse();
    }

    @Test
    void aLargeRequestIsAppendedInTurnsAndInOrder() {
        var indexes =
                IntStream.range(0, 24)
                        .filter(i -> fixture.partition("t", i).shard().equals(shard))
                        .toArray();
        int last = indexes[indexes.length - 1];
        Supplier<Long> lastEnd = () -> fixture.partition("t", last).log().logEndOffset();
        var mayRun = new CompletableFuture<Void>();
        shard.execute(mayRun::join);

        var large = send(heavy, batch(Compression.NONE, 900_000), indexes);
        var next = send(heavy, batch(Compression.NONE, 1), last);
        var endSeenByNextTask = CompletableFuture.supplyAsync(lastEnd, shard);
        mayRun.complete(null);

        assertThat(endSeenByNextTask.join()).isZero();
        assertThat(large.join().errorCode()).isZero();
        assertThat(next.join().baseOffset()).isEqualTo(1);
    }

    @Test
    void aBatchIsCheckedWithTheSettingsAtItsAppend() {
        occupyWorkers();
        var response = send(heavy, batch(GZIP, MB));
        awaitTurns();

        var config = LogConfig.defaults().with("max.decompressed.message.bytes", "1000");
        CompletableFuture.runAsync(() -> partition.log().reconfigure(config), shard).join();
        workersMayRun.complete(null);

        assertThat(response.join().errorMessage()).contains("max.decompressed.message.bytes 1000");
    }

    @Test
    void rewrittenBatchesProceedWithLittleMemoryAndReleaseIt() {
        var memory = new MemoryAccount(MB);
        setResources(memory, 4);
        var config = LogConfig.defaults().with("compression.type", "uncompressed");
        CompletableFuture.runAsync(() -> partition.log().reconfigure(config), shard).join();

        var responses = new ArrayList<CompletableFuture<PartitionProduceResponse>>();
        for (int i = 0; i < 20; i++) {
            responses.add(send(heavy, batch(GZIP, i % 3 == 0 ? 10 : 20_000 * i)));
        }

        assertThat(responses.stream().map(response -> (int) response.join().baseOffset()))
                .containsExactlyElementsOf(IntStream.range(0, 20).boxed().toList());
        await().until(() -> memory.usedBytes() == 0);
    }

    @Test
    void rejectsABatchWhoseWindowCanNeverFit() {
        setResources(new MemoryAccount(2 * MB), 1);

        var response = send(heavy, batch(Compression.zstd().build(), 4 * MB)).join();

        assertThat(response.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        assertThat(response.errorMessage()).contains("has 2097152 bytes for decompression");
    }

    @Test
    void aStoppingNodeWaitsForTheQueuedBatches() {
        var batch = batch(GZIP, MB);
        var responses = Stream.generate(() -> send(heavy, batch)).limit(3).toList();
        awaitTurns();

        fixture.replicaManager().appendScheduler().awaitQueued();
        shard.close();

        assertThat(responses.getLast().join().baseOffset()).isEqualTo(2);
    }

    @Test
    void aClosedShardFailsTheQueuedBatchesOnlyWhenNoWorkerReadsThem() {
        occupyWorkers();
        var responses = List.of(send(heavy, batch(GZIP, MB)), send(heavy, batch(GZIP, 1)));
        awaitTurns();

        shard.close();

        assertThat(responses).noneMatch(CompletableFuture::isDone);
        workersMayRun.complete(null);
        assertThat(responses.stream().map(response -> response.join().errorCode()))
                .containsOnly(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    private void setResources(MemoryAccount memory, int workers) {
        fixture.replicaManager().appendScheduler().setResources(memory, workers);
    }

    private void occupyWorkers() {
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            shard.workers().execute(workersMayRun::join);
        }
    }

    /// Waits for the shard's tasks and for the turns that they submit.
    private void awaitTurns() {
        CompletableFuture.runAsync(() -> {}, shard).join();
        CompletableFuture.runAsync(() -> {}, shard::executeInTurn).join();
    }

    private static ByteBuffer batch(Compression codec, int valueBytes) {
        return TestBatches.batch().compressed(codec).record("x".repeat(valueBytes)).build();
    }

    private static ByteBuffer copyOf(ByteBuffer batch) {
        return ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    }

    private CompletableFuture<PartitionProduceResponse> send(
            TestConnection from, ByteBuffer batch) {
        return send(from, batch, 0);
    }

    /// Returns the response for the first of the partitions.
    private CompletableFuture<PartitionProduceResponse> send(
            TestConnection from, ByteBuffer batch, int... partitions) {
        var topic = new TopicProduceData().setName("t");
        for (int index : partitions) {
            var records = MemoryRecords.readableRecords(copyOf(batch));
            topic.partitionData()
                    .add(new PartitionProduceData().setIndex(index).setRecords(records));
        }
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        return handler.handle(new RequestContext(ApiKeys.PRODUCE, (short) 12, 1, "", from), request)
                .orTimeout(60, TimeUnit.SECONDS)
                .thenApply(response ->
                        response.responses().iterator().next().partitionResponses().getFirst());
    }
}
