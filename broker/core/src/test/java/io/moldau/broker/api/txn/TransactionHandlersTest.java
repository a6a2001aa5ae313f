package io.moldau.broker.api.txn;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static io.moldau.broker.txn.TransactionFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.CountingList;
import io.moldau.broker.api.FakeConnection;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.VersionedErrors;
import io.moldau.broker.api.group.OffsetFetchHandler;
import io.moldau.broker.api.records.ProduceHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.txn.TransactionFixture;
import io.moldau.broker.txn.TxnPartitionVerifier;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests transactions from the first request to the last, through the request handlers only.
class TransactionHandlersTest {
    private static final String ID = "billing";

    /// The Produce version of clients older than Kafka 4.0, which add each partition explicitly and
    /// keep their epoch across transactions.
    private static final int EXPLICIT_ADD = 11;

    private static final int IMPLICIT_ADD = 12;

    @TempDir private Path directory;
    private TransactionFixture fixture;
    private Shards shards;
    private GroupCoordinator groups;
    private MetadataAccess metadata;
    private EndTxnHandler endTxn;

    @BeforeEach
    void open() {
        fixture = new TransactionFixture(directory);
        fixture.store.withTopic("t", 2);
        fixture.store.withOffsetsTopic(TransactionFixture.NODE);
        metadata = HandlerFixture.metadata(fixture.store);
        shards = Shards.start(1, "test-groups", Clock.system());
        groups =
                new GroupCoordinator(
                        TransactionFixture.NODE,
                        shards,
                        fixture.store,
                        GroupCoordinatorSettings.defaults(),
                        Clock.system());
        groups.start();
        endTxn = new EndTxnHandler(fixture.transactions);
    }

    @AfterEach
    void close() {
        groups.close();
        shards.close();
        fixture.close();
    }

    // ---- requests ----

    private ProducerEpoch begin() {
        var ids = new ProducerIdManager(TransactionFixture.NODE, metadata);
        var response =
                call(
                        new InitProducerIdHandler(ids, fixture.transactions),
                        5,
                        new InitProducerIdRequestData()
                                .setTransactionalId(ID)
                                .setTransactionTimeoutMs(60_000));
        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
        return new ProducerEpoch(response.producerId(), response.producerEpoch());
    }

    private static MemoryRecords record(ProducerEpoch producer, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId(),
                producer.epoch(),
                sequence,
                new SimpleRecord("record".getBytes(StandardCharsets.UTF_8)));
    }

    private Errors send(int version, ProducerEpoch producer, int sequence) {
        return send(version, producer, sequence, "t");
    }

    private Errors send(int version, ProducerEpoch producer, int sequence, String topic) {
        var records = record(producer, sequence);
        var request =
                new ProduceRequestData()
                        .setTransactionalId(ID)
                        .setAcks((short) -1)
                        .setTimeoutMs(1_000);
        var data = new PartitionProduceData().setRecords(records);
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        var handler =
                new ProduceHandler(
                        fixture.replicaManager,
                        new TxnPartitionVerifier(fixture.transactions),
                        NodeAddresses.advertised(TransactionFixture.NODE));
        var response = call(handler, version, request).responses().iterator().next();
        return error(response.partitionResponses().getFirst().errorCode());
    }

    private EndTxnResponseData end(int version, ProducerEpoch producer, boolean isCommit) {
        return call(
                endTxn,
                version,
                new EndTxnRequestData()
                        .setTransactionalId(ID)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setCommitted(isCommit));
    }

    private Errors addPartition(ProducerEpoch producer) {
        var request =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(ID)
                        .setV3AndBelowProducerId(producer.producerId())
                        .setV3AndBelowProducerEpoch(producer.epoch());
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName("t").setPartitions(List.of(0)));
        var response =
                call(new AddPartitionsToTxnHandler(fixture.transactions, metadata), 3, request);
        return error(
                response.resultsByTopicV3AndBelow()
                        .iterator()
                        .next()
                        .resultsByPartition()
                        .iterator()
                        .next()
                        .partitionErrorCode());
    }

    private Errors commitOffset(int version, ProducerEpoch producer, long offset, int generation) {
        return commitOffset("g", version, producer, offset, generation);
    }

    private Errors commitOffset(
            String group, int version, ProducerEpoch producer, long offset, int generation) {
        var partition =
                new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("");
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(ID)
                        .setGroupId(group)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(
                                List.of(
                                        new TxnOffsetCommitRequestTopic()
                                                .setName("t")
                                                .setPartitions(List.of(partition))));
        var handler =
                new TxnOffsetCommitHandler(
                        groups, fixture.store, fixture.transactions, () -> 100, Clock.system());
        var response = call(handler, version, request);
        VersionedErrors.replaceIn(response, (short) version);
        return error(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private OffsetFetchResponsePartitions committed(boolean stable) {
        var requested = new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0));
        var request =
                new OffsetFetchRequestData()
                        .setRequireStable(stable)
                        .setGroups(
                                List.of(
                                        new OffsetFetchRequestGroup()
                                                .setGroupId("g")
                                                .setTopics(List.of(requested))));
        return call(
                        new OffsetFetchHandler(
                                groups,
                                fixture.store,
                                _ -> CompletableFuture.completedFuture(Map.of())),
                        9,
                        request)
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    /// Returns the last stable offset, read on the partition's shard.
    private long lastStableOffset() {
        var partition = partition();
        return onLog(log -> log.lastStableOffset(partition.highWatermark()));
    }

    private Partition partition() {
        return ((PartitionLookup.Found)
                        fixture.replicaManager.findLeader(new TopicPartition("t", 0), -1))
                .partition();
    }

    private <T> T onLog(Function<PartitionLog, T> query) {
        var partition = partition();
        return CompletableFuture.supplyAsync(() -> partition.query(query, null), partition.shard())
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    // ---- tests ----

    /// Returns a producer that keeps its epoch, has aborted a transaction, and has begun the next.
    private ProducerEpoch afterAbort(int records) {
        var producer = begin();
        addPartition(producer);
        for (int sequence = 0; sequence < records; sequence++) {
            assertThat(send(EXPLICIT_ADD, producer, sequence)).isEqualTo(Errors.NONE);
        }
        end(3, producer, false);
        assertThat(addPartition(producer)).isEqualTo(Errors.NONE);
        return producer;
    }

    @Test
    void lateBatchesOfAnAbortedTransactionAreNotAppendedToTheNext() {
        var producer = afterAbort(1);
        long endOffset = onLog(PartitionLog::logEndOffset);

        assertThat(send(EXPLICIT_ADD, producer, 1)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(send(EXPLICIT_ADD, producer, 2)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        assertThat(onLog(PartitionLog::logEndOffset)).isEqualTo(endOffset);
    }

    @Test
    void lateOffsetsOfAnAbortedTransactionDoNotJoinTheNext() {
        var producer = afterAbort(1);
        fixture.transactions
                .addToTransaction(ID, producer, List.of(), List.of("g"), REQUEST)
                .join();

        assertThat(commitOffset(3, producer, 7, -1)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        assertThat(fixture.store.image().transactions().get(ID).pendingCommits("g")).isEmpty();
    }

    @Test
    void afterAnAbortAProducerRepeatsOnlyOneBatch() {
        var producer = afterAbort(1);

        assertThat(Stream.of(1, 1, 2).map(sequence -> send(EXPLICIT_ADD, producer, sequence)))
                .containsExactly(Errors.NOT_ENOUGH_REPLICAS, Errors.NONE, Errors.NONE);
    }

    @Test
    void aBatchWithTheSequenceOfAnAbortedOneIsNotAcknowledged() {
        var producer = afterAbort(1);
        send(EXPLICIT_ADD, producer, 0);

        assertThat(send(EXPLICIT_ADD, producer, 0)).isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
        assertThat(send(EXPLICIT_ADD, producer, 1)).isEqualTo(Errors.NONE);
        assertThat(send(EXPLICIT_ADD, producer, 0)).isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
    }

    @Test
    void aBatchBehindOneThatHasToBeRepeatedIsRetriedToo() {
        var producer = afterAbort(1);

        assertThat(Stream.of(1, 2, 2, 1, 2).map(sequence -> send(EXPLICIT_ADD, producer, sequence)))
                .containsExactly(
                        Errors.NOT_ENOUGH_REPLICAS,
                        Errors.NOT_ENOUGH_REPLICAS,
                        Errors.NOT_ENOUGH_REPLICAS,
                        Errors.NONE,
                        Errors.NONE);
    }

    @Test
    void recordsBecomeVisibleWhenTheirTransactionEnds() {
        // given
        var producer = begin();
        assertThat(send(IMPLICIT_ADD, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(send(IMPLICIT_ADD, producer, 1)).isEqualTo(Errors.NONE);
        assertThat(lastStableOffset()).isZero();

        // when
        var response = end(5, producer, true);

        // then
        assertThat(response.producerEpoch()).isEqualTo((short) (producer.epoch() + 1));
        assertThat(lastStableOffset()).isEqualTo(3); // Two records and the marker.
    }

    @Test
    void anAbortAfterItsOwnCommitDoesNotFenceAProducer() {
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);
        end(5, producer, true);

        assertThat(error(end(5, producer, false).errorCode())).isEqualTo(Errors.INVALID_TXN_STATE);
        begin();
        assertThat(error(end(5, producer, false).errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
    }

    /// The table of Kafka's coordinator for transaction version 2. The first commit of an empty
    /// transaction is retriable, and a timeout fences the producer; see
    /// docs/reference/differences.md.
    @ParameterizedTest
    @CsvSource({
        // The state; an abort in the previous and in the current epoch; a commit in both.
        "initialized, PRODUCER_FENCED, NONE, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS",
        "ongoing, PRODUCER_FENCED, NONE, PRODUCER_FENCED, NONE",
        "aborted, NONE, NONE, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS",
        "committed, INVALID_TXN_STATE, NONE, NONE, CONCURRENT_TRANSACTIONS",
        "timed out, NONE, NONE, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS"
    })
    void endTxnFollowsTheStateAndTheEpoch(
            String state, Errors oldAbort, Errors abort, Errors oldCommit, Errors commit) {
        assertThat(endIn(state, 1, false)).isEqualTo(oldAbort);
        assertThat(endIn(state, 0, false)).isEqualTo(abort);
        assertThat(endIn(state, 1, true)).isEqualTo(oldCommit);
        assertThat(endIn(state, 0, true)).isEqualTo(commit);
        for (int epochsBehind : List.of(2, -1)) {
            assertThat(endIn(state, epochsBehind, false)).isEqualTo(Errors.PRODUCER_FENCED);
            assertThat(endIn(state, epochsBehind, true)).isEqualTo(Errors.PRODUCER_FENCED);
        }
    }

    private Errors endIn(String state, int epochsBehind, boolean isCommit) {
        var producer = begin();
        if (!state.equals("initialized")) {
            send(IMPLICIT_ADD, producer, 0);
        }
        switch (state) {
            case "initialized" -> begin();
            case "timed out" ->
                    fixture.transactions
                            .abort(
                                    Role.TransactionCoordinator.of(ID, fixture.store.image()),
                                    fixture.transactions.stateOf(ID))
                            .join();
            default -> end(5, producer, state.equals("committed"));
        }
        var current = fixture.transactions.stateOf(ID).producer();
        if (state.equals("ongoing")) {
            send(IMPLICIT_ADD, current, 0);
        }
        var sender =
                new ProducerEpoch(current.producerId(), (short) (current.epoch() - epochsBehind));
        return error(end(5, sender, isCommit).errorCode());
    }

    @Test
    void theLastEpochOfAProducerIdGetsTheErrorsOfAnyPreviousEpoch() {
        var last = begin();
        while (!last.isExhausted()) {
            fixture.store.apply(new InitProducerId(ID, 60_000, last, 0));
            last = last.next();
        }
        var next = end(5, last, false);

        assertThat(next.producerId()).isNotEqualTo(last.producerId());
        assertThat(error(end(5, last, true).errorCode())).isEqualTo(Errors.INVALID_TXN_STATE);
        send(IMPLICIT_ADD, new ProducerEpoch(next.producerId(), next.producerEpoch()), 0);
        assertThat(error(end(5, last, true).errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void aFencedProducerWritesNothingMore() {
        // given
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);
        begin();

        // when
        var late = send(IMPLICIT_ADD, producer, 1);
        var end = end(5, producer, true);

        // then
        assertThat(late).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(error(end.errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(lastStableOffset()).isEqualTo(2); // One record and the abort marker.
    }

    @Test
    void anOlderClientMustAddPartitionsToEachTransaction() {
        // given
        var producer = begin();

        // when
        var beforeAdd = send(EXPLICIT_ADD, producer, 0);
        var added = addPartition(producer);
        var sent = send(EXPLICIT_ADD, producer, 0);
        end(3, producer, true);
        var afterwards = send(EXPLICIT_ADD, producer, 1);
        addPartition(producer);
        var next = send(EXPLICIT_ADD, producer, 1);

        // then
        assertThat(List.of(beforeAdd, afterwards)).containsOnly(Errors.TRANSACTION_ABORTABLE);
        assertThat(List.of(added, sent, next)).containsOnly(Errors.NONE);
        assertThat(lastStableOffset()).isEqualTo(2);
    }

    @Test
    void aCommitThatIsSentAheadOfItsBatchesCanBeRetried() {
        var producer = begin();

        var early = end(5, producer, true);

        assertThat(error(early.errorCode())).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(send(IMPLICIT_ADD, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(error(end(5, producer, true).errorCode())).isEqualTo(Errors.NONE);
        assertThat(lastStableOffset()).isEqualTo(2);
    }

    @Test
    void theFirstBatchOfAnUnknownProducerMustHaveSequenceZeroInVersionTwo() {
        var producer = begin();

        var second = send(IMPLICIT_ADD, producer, 1);

        assertThat(second).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(IMPLICIT_ADD, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(send(IMPLICIT_ADD, producer, 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void theFirstBatchOfAnUnknownProducerMayHaveAnySequenceInVersionOne() {
        var producer = begin();
        addPartition(producer);

        assertThat(send(EXPLICIT_ADD, producer, 7)).isEqualTo(Errors.NONE);
    }

    @Test
    void offsetsOfAnOpenTransactionAreNotStable() {
        // given
        var producer = begin();

        // when
        var error = commitOffset(5, producer, 42, -1);
        var whileOpen = committed(true);
        var withoutRequireStable = committed(false);
        end(5, producer, true);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        assertThat(error(whileOpen.errorCode())).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
        assertThat(withoutRequireStable.committedOffset()).isEqualTo(-1);
        assertThat(committed(true).committedOffset()).isEqualTo(42);
    }

    @Test
    void aMemberOfAnotherGenerationCommitsNothing() {
        // given
        var producer = begin();

        // when
        var error = commitOffset(5, producer, 42, 7);

        // then
        assertThat(error).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(committed(true).committedOffset()).isEqualTo(-1);
    }

    @Test
    void rejectsOffsetsOfAnEmptyGroupId() {
        assertThat(commitOffset("", 5, begin(), 42, -1)).isEqualTo(Errors.INVALID_GROUP_ID);
    }

    @Test
    void anOlderClientMustAddItsGroupToTheTransaction() {
        // given
        var producer = begin();
        var request =
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(ID)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setGroupId("g");

        // when
        var beforeAdd = commitOffset(4, producer, 42, -1);
        var added = call(new AddOffsetsToTxnHandler(fixture.transactions), 3, request);
        var committed = commitOffset(4, producer, 42, -1);
        end(3, producer, true);

        // then
        assertThat(beforeAdd).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(error(added.errorCode())).isEqualTo(Errors.NONE);
        assertThat(committed).isEqualTo(Errors.NONE);
        assertThat(committed(true).committedOffset()).isEqualTo(42);
    }

    @Test
    void aTransactionIsDescribedWithItsPartitions() {
        // given
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);
        var handler = new DescribeTransactionsHandler(fixture.transactions, metadata);
        var request =
                new DescribeTransactionsRequestData()
                        .setTransactionalIds(List.of(ID, "", "nobody"));

        // when
        var states = call(handler, 0, request).transactionStates();

        // then
        assertThat(states.getFirst().transactionState()).isEqualTo("Ongoing");
        assertThat(states.getFirst().topics().find("t").partitions()).containsExactly(0);
        assertThat(error(states.get(1).errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(states.getLast().errorCode()))
                .isEqualTo(Errors.TRANSACTIONAL_ID_NOT_FOUND);
    }

    @Test
    void aRejectedOffsetCommitOpensTheTransactionAsInKafka() {
        // given
        var producer = begin();

        // when
        commitOffset(5, producer, 42, 7);

        // then
        assertThat(error(end(5, producer, true).errorCode())).isEqualTo(Errors.NONE);
        assertThat(committed(true).committedOffset()).isEqualTo(-1);
    }

    @Test
    void aProduceRequestForAnUnknownTopicOpensNoTransaction() {
        // given
        var producer = begin();

        // when
        var error = send(IMPLICIT_ADD, producer, 0, "unknown");

        // then
        assertThat(error).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(end(5, producer, true).errorCode()))
                .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(error(end(5, producer, true).errorCode())).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void initProducerIdWithAnotherProducerIdIsFenced() {
        // given
        var producer = begin();
        var handler =
                new InitProducerIdHandler(
                        new ProducerIdManager(TransactionFixture.NODE, metadata),
                        fixture.transactions);
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(ID)
                        .setTransactionTimeoutMs(60_000)
                        .setProducerId(producer.producerId() + 1)
                        .setProducerEpoch(producer.epoch());

        // when
        var response = call(handler, 5, request);

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
    }

    /// `kafka-transactions abort` names one partition, but the abort must apply to all.
    @Test
    void anOperatorAbortsATransactionAsAWhole() {
        // given
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);

        // when
        var error = abortInFirstPartition(producer);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        assertThat(lastStableOffset()).isEqualTo(2);
        assertThat(send(IMPLICIT_ADD, producer, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    private Errors verifyOnly(ProducerEpoch producer, int partition) {
        var transaction =
                new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction()
                        .setTransactionalId(ID)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setVerifyOnly(true);
        transaction
                .topics()
                .add(new AddPartitionsToTxnTopic().setName("t").setPartitions(List.of(partition)));
        var request = new AddPartitionsToTxnRequestData();
        request.transactions().add(transaction);
        var response =
                call(new AddPartitionsToTxnHandler(fixture.transactions, metadata), 5, request);
        return error(
                response.resultsByTransaction()
                        .find(ID)
                        .topicResults()
                        .find("t")
                        .resultsByPartition()
                        .find(partition)
                        .partitionErrorCode());
    }

    @Test
    void aVerificationAddsNoPartitionAndFailsForAFencedProducer() {
        var producer = begin();
        addPartition(producer);

        assertThat(verifyOnly(producer, 0)).isEqualTo(Errors.NONE);
        assertThat(verifyOnly(producer, 1)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(verifyOnly(producer, 1)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(verifyOnly(producer, 2)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(verifyOnly(new ProducerEpoch(4711, (short) 0), 0))
                .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        addPartition(begin());
        assertThat(verifyOnly(producer, 0)).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void anOperatorAbortsAHangingTransaction() {
        // given
        var unknownProducer = new ProducerEpoch(4711, (short) 3);
        onLog(log -> log.append(record(unknownProducer, 0).buffer(), AppendMode.TRANSACTION, 0, 1));
        assertThat(lastStableOffset()).isZero();

        // when
        var error = abortInFirstPartition(unknownProducer);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        short open = onLog(log -> log.transactions().openEpochOf(4711));
        assertThat(open).isEqualTo((short) -1);
    }

    /// This happens if a log was imported, or lost its marker in a disk failure.
    @Test
    void aHangingTransactionIsAbortedAutomatically() {
        // given
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);
        var unknownProducer = new ProducerEpoch(4711, (short) 3);
        onLog(log -> log.append(record(unknownProducer, 0).buffer(), AppendMode.TRANSACTION, 0, 1));

        // when
        fixture.transactions.start();

        // then
        await().until(() -> onLog(log -> log.transactions().openEpochOf(4711) < 0));
        short stillOpenEpoch = onLog(log -> log.transactions().openEpochOf(producer.producerId()));
        assertThat(stillOpenEpoch).isEqualTo(producer.epoch());
    }

    @Test
    void aMarkerWithoutAValidProducerIsRejectedAndLeavesTheLogUsable() {
        assertThat(abortInFirstPartition(new ProducerEpoch(7_000, (short) -1)))
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(abortInFirstPartition(new ProducerEpoch(-1, (short) 0)))
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);

        assertThat(abortInFirstPartition(new ProducerEpoch(7_000, (short) 0)))
                .isEqualTo(Errors.NONE);
    }

    private Errors abortInFirstPartition(ProducerEpoch producer) {
        var topics =
                List.of(new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(List.of(0)));
        var marker =
                new WritableTxnMarker()
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setTransactionResult(false)
                        .setTopics(topics);
        var response =
                call(
                        new WriteTxnMarkersHandler(fixture.replicaManager, fixture.transactions),
                        1,
                        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
        var topic = response.markers().getFirst().topics().getFirst();
        return error(topic.partitions().getFirst().errorCode());
    }

    @Test
    void aTransactionIsAbortedAfterItsTimeout() {
        // given
        fixture.store.apply(
                CreateTopic.withAutomaticPlacement(
                        "__transaction_state", Uuid.randomUuid(), 1, 1, Map.of(), 1));
        var producer = begin();
        send(IMPLICIT_ADD, producer, 0);
        long nowMs = Clock.system().wallMs();

        // when
        fixture.abortTimedOut(nowMs + 50_000);
        long early = lastStableOffset();
        fixture.abortTimedOut(nowMs + 70_000);

        // then
        assertThat(early).isZero();
        assertThat(lastStableOffset()).isEqualTo(2);
        assertThat(send(IMPLICIT_ADD, producer, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    /// Commits a transaction that writes to the topics, and writes to them in the next one.
    private ProducerEpoch inSecondTransaction(String... topics) {
        var first = begin();
        Stream.of(topics).forEach(topic -> send(IMPLICIT_ADD, first, 0, topic));
        var response = end(5, first, true);
        var second = new ProducerEpoch(response.producerId(), response.producerEpoch());
        for (var topic : topics) {
            assertThat(send(IMPLICIT_ADD, second, 0, topic)).isEqualTo(Errors.NONE);
        }
        return second;
    }

    /// Here `__transaction_state` does not exist, so the id has no coordinator.
    @Test
    void transactionalIdPatternsHaveRe2Syntax() {
        begin();
        var handler = new ListTransactionsHandler(fixture.transactions, metadata, Clock.system());
        var request = new ListTransactionsRequestData();

        assertThat(call(handler, 2, request.setTransactionalIdPattern("b.*")).transactionStates())
                .hasSize(1);
        assertThat(call(handler, 2, request.setTransactionalIdPattern("b")).transactionStates())
                .isEmpty();
        for (var rejected : List.of("(b)\\1", "((b{1000}){1000}){1000}")) {
            assertThat(call(handler, 2, request.setTransactionalIdPattern(rejected)).errorCode())
                    .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
        }
    }

    @Test
    void listFiltersAreNotScannedForEachTransaction() {
        var ids = new ProducerIdManager(TransactionFixture.NODE, metadata);
        for (int i = 0; i < CountingList.SIZE; i++) {
            call(
                    new InitProducerIdHandler(ids, fixture.transactions),
                    5,
                    new InitProducerIdRequestData()
                            .setTransactionalId("t" + i)
                            .setTransactionTimeoutMs(60_000));
        }
        var producers = new CountingList<>(i -> -1L - i);
        var handler = new ListTransactionsHandler(fixture.transactions, metadata, Clock.system());

        var response =
                handler.handle(
                                FakeConnection.context(handler.key(), 1),
                                new ListTransactionsRequestData().setProducerIdFilters(producers))
                        .join();

        assertThat(response.transactionStates()).isEmpty();
        producers.assertLinearReads();
    }

    @Test
    void aSecondTransactionIsListedFromItsFirstRecordOn() {
        // given
        inSecondTransaction("t");
        var handler = new ListTransactionsHandler(fixture.transactions, metadata, Clock.system());

        // when
        var listed = call(handler, 1, new ListTransactionsRequestData()).transactionStates();

        // then
        assertThat(listed)
                .extracting(state -> state.transactionalId() + " " + state.transactionState())
                .containsExactly(ID + " Ongoing");
    }

    @Test
    void aSecondTransactionTimesOutAfterOneOfItsTopicsIsDeleted() {
        // given
        var other = fixture.store.withTopic("u", 1);
        inSecondTransaction("t", "u");
        fixture.store.apply(new DeleteTopic(other));

        // when
        fixture.abortTimedOut(Clock.system().wallMs() + 70_000);

        // then
        assertThat(lastStableOffset()).isEqualTo(4); // Two records, each with its marker.
    }

    @Test
    void aSecondTransactionCommitsAfterItsOnlyTopicIsDeleted() {
        // given
        var only = fixture.store.withTopic("u", 1);
        var producer = inSecondTransaction("u");
        fixture.store.apply(new DeleteTopic(only));

        // when
        var response = end(5, producer, true);

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void aGroupThatHasOnlyPendingOffsetsIsListedAndCanBeDeleted() {
        // given
        var producer = begin();
        commitOffset(5, producer, 10, -1);
        var listed = groups.list().join();

        // when
        var error = groups.delete("g").join();
        end(5, producer, true);

        // then
        assertThat(listed).extracting(group -> group.groupId()).containsExactly("g");
        assertThat(error).isEqualTo(Errors.NONE);
        assertThat(committed(true).committedOffset()).isEqualTo(-1);
    }

    @Test
    void anOlderClientMayCommitForEveryGroupInThePartitionOfAnAddedGroup() {
        var producer = begin();
        fixture.transactions
                .addToTransaction(ID, producer, List.of(), List.of("b"), REQUEST)
                .join();

        // The hash codes of b and g differ by the partition count.
        assertThat(commitOffset("g", 4, producer, 42, -1)).isEqualTo(Errors.NONE);
        assertThat(commitOffset("h", 4, producer, 42, -1)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    }

    @Test
    void aGroupOutlastsTheAbortOfItsOnlyOffsets() {
        var producer = begin();
        commitOffset(5, producer, 42, -1);

        end(5, producer, false);

        assertThat(groups.describe("g").join()).isPresent();
    }

    @Test
    void theFirstBatchMustNotSkipARejectedOne() {
        var producer = begin();
        send(EXPLICIT_ADD, producer, 3);
        addPartition(producer);

        assertThat(send(EXPLICIT_ADD, producer, 4)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(EXPLICIT_ADD, producer, 3)).isEqualTo(Errors.NONE);
    }

    @Test
    void theFirstBatchMustHaveSequenceZeroAfterAFencedOneOfVersionTwo() {
        var fenced = begin();
        var producer = begin();
        send(IMPLICIT_ADD, fenced, 0);
        addPartition(producer);

        assertThat(send(EXPLICIT_ADD, producer, 5)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aPartitionWithoutRecordsGetsAMarkerAndThenExpectsSequenceZero() {
        var producer = begin();
        addPartition(producer);

        end(3, producer, true);

        addPartition(producer);
        assertThat(lastStableOffset()).isEqualTo(1);
        assertThat(send(EXPLICIT_ADD, producer, 1)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(EXPLICIT_ADD, producer, 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void aBatchThatIsSentToAFollowerBeginsNoTransaction() {
        var producer = begin();
        createTopicLedByNode2("followed");

        var sent = send(IMPLICIT_ADD, producer, 0, "followed");

        assertThat(sent).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(fixture.store.image().transactions().get(ID).open()).isNull();
    }

    @Test
    void onlyTheCoordinatorServesATransactionalId() {
        var producer = begin();
        createTopicLedByNode2(Topic.TRANSACTION_STATE_TOPIC_NAME);

        var added = addPartition(producer);
        var ended = end(5, producer, false);
        fixture.store.fence(2);

        assertThat(List.of(added, error(ended.errorCode()))).containsOnly(Errors.NOT_COORDINATOR);
        assertThat(addPartition(producer)).isEqualTo(Errors.NONE);
    }

    private void createTopicLedByNode2(String name) {
        fixture.store.withNode(2);
        fixture.store.apply(
                new CreateTopic(
                        name,
                        Uuid.randomUuid(),
                        -1,
                        (short) -1,
                        List.of(List.of(2, TransactionFixture.NODE)),
                        Map.of(),
                        1));
    }
}
