package io.moldau.broker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.TestConnection;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.validation.InvalidProducers;
import io.moldau.broker.validation.RecordValidation;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.InvalidRecord.Cause;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.log.batch.RecordCursor;
import io.moldau.log.batch.TestBatches;
import io.moldau.metadata.MetadataCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When and on which thread batches are validated. A value says what its check finds.
class ValidatedProduceTest {
    private static final int MB = 1 << 20;

    @TempDir private Path directory;

    private final TestConnection client = new TestConnection();
    private final TestConnection other = new TestConnection();
    private final CompletableFuture<Object> barrier = new CompletableFuture<>();
    private final CompletableFuture<Object> slowRecordMayEnd = new CompletableFuture<>();
    private final AtomicInteger barriers = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> checked = new CopyOnWriteArrayList<>();
    private final MemoryAccount memory = new MemoryAccount(8 * MB);
    private volatile boolean knowsNewSchema;
    private ReplicaManagerFixture fixture;
    private ProduceHandler handler;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
        var replicas = fixture.replicaManager();
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long monotonicNanos() {
                        return nanos.get();
                    }
                };
        replicas.appendScheduler().setResources(memory, 1);
        replicas.setValidation(() ->
                new RecordValidation(
                        replicas::image,
                        () -> {
                            barriers.incrementAndGet();
                            return barrier;
                        },
                        (_, _) -> this::check,
                        clock));
        handler =
                new ProduceHandler(
                        replicas,
                        fixture.txnPartitionVerifier(),
                        NodeAddresses.advertised(ReplicaManagerFixture.NODE));
    }

    @AfterEach
    void close() {
        barrier.complete(true);
        slowRecordMayEnd.complete(true);
        fixture.close();
    }

    private InvalidRecord check(RecordCursor record, long memoryBytesMax) {
        var value = UTF_8.decode(record.value()).toString().strip();
        checked.add(value);
        if (value.equals("slow")) {
            slowRecordMayEnd.join();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
        var cause =
                switch (value) {
                    case "bad" -> Cause.PAYLOAD;
                    case "new" -> knowsNewSchema ? null : Cause.UNKNOWN_SCHEMA;
                    case "deep" -> memoryBytesMax < 100 * MB ? Cause.TOO_LARGE : null;
                    default -> null;
                };
        return cause == null ? null : new InvalidRecord("value", cause, "", value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void aBatchWithANewSchemaWaitsForTheQuorumAndHoldsBackOnlyItsOwnClient(String payload) {
        createTopic(Map.of(ValidationRule.PAYLOAD, payload));
        var waiting = send(client, TestBatches.batchOf("ok", "new"));
        var behind = send(client, TestBatches.batchOf("ok"));
        awaitCondition(() -> barriers.get() == 1);

        var unrelated = send(other, TestBatches.batchOf("ok")).join();
        knowsNewSchema = true;
        barrier.complete(true);

        assertThat(List.of(unrelated, waiting.join(), behind.join()))
                .extracting(PartitionProduceResponse::baseOffset)
                .containsExactly(0L, 1L, 3L);
        assertThat(invalidProducers()).isEmpty();
    }

    @Test
    void aSchemaThatTheQuorumLacksTooIsRejectedAfterOneBarrier() {
        createTopic(Map.of());
        barrier.complete(true);

        var response = send(client, TestBatches.batchOf("bad", "new", "ok", "new")).join();

        assertThat(response.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(response.recordErrors())
                .extracting(BatchIndexAndErrorMessage::batchIndex)
                .containsExactly(0, 1, 3);
        assertThat(barriers).hasValue(1);
    }

    @Test
    void withoutAQuorumOnlyAnUnknownSchemaIsRetried() {
        createTopic(Map.of());
        barrier.completeExceptionally(new IOException("no leader"));

        assertThat(errorOf(TestBatches.batchOf("new"))).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(errorOf(TestBatches.batchOf("ok"))).isEqualTo(Errors.NONE);
        assertThat(invalidProducers()).isEmpty();
    }

    @Test
    void withoutAQuorumAReportDelaysOnlyTheFirstBatch() {
        createTopic(Map.of(ValidationRule.MODE, ValidationRule.REPORT));
        barrier.completeExceptionally(new IOException("no leader"));

        var errors =
                List.of(errorOf(TestBatches.batchOf("new")), errorOf(TestBatches.batchOf("new")));

        assertThat(errors).containsOnly(Errors.NONE);
        assertThat(barriers).hasValue(1);
    }

    @Test
    void aReportDoesNotDelayAClientThatIsListedAlready() {
        createTopic(Map.of(ValidationRule.MODE, ValidationRule.REPORT));

        var errors =
                List.of(errorOf(TestBatches.batchOf("bad")), errorOf(TestBatches.batchOf("new")));

        assertThat(errors).containsOnly(Errors.NONE);
        assertThat(barriers).hasValue(0);
        assertThat(invalidProducers())
                .extracting(InvalidProducers.Entry::stored)
                .containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void aSlowBatchGivesItsWorkerToAnotherClientAndChecksEachRecordOnce(String codec) {
        createTopic(Map.of());
        var batch = TestBatches.batch().compressed(Compression.of(codec).build());
        var slow = send(client, batch.record("slow").record("slow").record("bad").build());
        awaitCondition(() -> !checked.isEmpty());
        var quick = send(other, TestBatches.batchOf("quick"));
        awaitCondition(fixture.replicaManager().appendScheduler()::hasBacklog);

        slowRecordMayEnd.complete(true);

        assertThat(quick.join().baseOffset()).isZero();
        assertThat(slow.join().recordErrors())
                .extracting(BatchIndexAndErrorMessage::batchIndex)
                .containsExactly(2, 2); // librdkafka needs the repetition.
        assertThat(checked).containsExactly("slow", "quick", "slow", "bad");
    }

    @Test
    void aRecordGetsAsMuchMemoryAsTheNodeHas() {
        createTopic(Map.of());
        var gzip = Compression.gzip().build();

        var large = TestBatches.batch().compressed(gzip).record("ok" + " ".repeat(5 * MB));
        var tooLarge =
                TestBatches.batch().compressed(gzip).record(" ".repeat(9 * MB)).record("bad");

        assertThat(errorOf(large.record("deep").build())).isEqualTo(Errors.NONE);
        assertThat(send(client, tooLarge.build()).join().recordErrors())
                .extracting(BatchIndexAndErrorMessage::batchIndexErrorMessage)
                .satisfiesExactly(
                        first -> assertThat(first).contains("more than the node has"),
                        second -> assertThat(second).isEqualTo("bad"));
        awaitCondition(() -> memory.usedBytes() == 0);
    }

    @Test
    void theRetryOfAStoredBatchIsADuplicateAfterItsSchemaIsGone() {
        createTopic(Map.of());
        barrier.complete(true);
        knowsNewSchema = true;
        send(other, TestBatches.batchOf("ok")).join();
        send(client, idempotent(0, 0, "new")).join();

        knowsNewSchema = false;
        var retry = send(client, idempotent(0, 0, "new")).join();

        assertThat(retry.baseOffset()).isEqualTo(1);
        assertThat(invalidProducers()).isEmpty();
    }

    /// Otherwise the second batch would be stored twice if its first response were lost.
    @Test
    void aNewProducerGoesOnWithItsNextEpochAndNotWithTheBatchBehindTheRejectedOne() {
        createTopic(Map.of());
        send(other, TestBatches.batchOf("ok")).join();

        var errors =
                List.of(
                        errorOf(idempotent(0, 0, "bad")),
                        errorOf(idempotent(0, 1, "ok")),
                        errorOf(idempotent(1, 0, "ok")));

        assertThat(errors)
                .containsExactly(Errors.INVALID_RECORD, Errors.LEADER_NOT_AVAILABLE, Errors.NONE);
    }

    @Test
    void aMalformedBatchIsNotValidated() {
        createTopic(Map.of());
        var corrupt = TestBatches.batchOf("ok");
        corrupt.put(corrupt.limit() - 1, (byte) 9);

        assertThat(errorOf(corrupt)).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(errorOf(ByteBuffer.allocate(3))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(checked).isEmpty();
    }

    private void createTopic(Map<String, String> more) {
        var settings = new HashMap<>(more);
        settings.put(ValidationRule.VALUE_VALIDATION, "true");
        fixture.apply(
                MetadataCommand.CreateTopic.withAutomaticPlacement(
                        "t", Uuid.randomUuid(), 1, 1, settings, 7));
    }

    private static ByteBuffer idempotent(int epoch, int sequence, String value) {
        return TestBatches.batch().producer(7, epoch, sequence).record(value).build();
    }

    private List<InvalidProducers.Entry> invalidProducers() {
        return fixture.replicaManager().validation().invalidProducers().latest();
    }

    private static void awaitCondition(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private Errors errorOf(ByteBuffer batch) {
        return Errors.forCode(send(client, batch).join().errorCode());
    }

    private CompletableFuture<PartitionProduceResponse> send(
            TestConnection from, ByteBuffer batch) {
        var data = new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch));
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData().setName("t").setPartitionData(List.of(data)));
        return handler.handle(new RequestContext(ApiKeys.PRODUCE, (short) 12, 1, "", from), request)
                .orTimeout(60, TimeUnit.SECONDS)
                .thenApply(response ->
                        response.responses().iterator().next().partitionResponses().getFirst());
    }
}
