package io.moldau.broker.api;

import static io.moldau.broker.api.AdminRig.call;
import static io.moldau.broker.api.AdminRig.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupSettings;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.txn.TransactionGate;
import io.moldau.broker.txn.TransactionRig;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.NodeAddress;
import io.moldau.metadata.ProducerEpoch;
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

/// Tests transactions from the first request to the last, through the request handlers only.
class TransactionHandlersTest {
    private static final String ID = "billing";

    /// The Produce version of clients older than Kafka 4.0, which add each partition explicitly and
    /// keep their epoch across transactions.
    private static final int ANNOUNCED = 11;

    private static final int IMPLIED = 12;

    @TempDir private Path folder;
    private TransactionRig rig;
    private Shards shards;
    private GroupCoordinator groups;
    private MetadataAccess metadata;
    private EndTxnHandler endTxn;

    @BeforeEach
    void open() {
        rig = new TransactionRig(folder);
        rig.store.withTopic("t", 2);
        rig.store.withOffsetsTopic(TransactionRig.NODE);
        metadata = AdminRig.metadata(rig.store);
        shards = Shards.start(1, "test-groups", Clock.system());
        groups =
                new GroupCoordinator(
                        TransactionRig.NODE,
                        shards,
                        rig.store,
                        GroupSettings.read(_ -> 1_000, "bidirectional", List.of("uniform")),
                        Clock.system());
        groups.start();
        endTxn = new EndTxnHandler(rig.transactions);
    }

    @AfterEach
    void close() {
        groups.close();
        shards.close();
        rig.close();
    }

    // ---- requests ----

    private ProducerEpoch begin() {
        var ids = new ProducerIds(TransactionRig.NODE, metadata);
        var answer =
                call(
                        new InitProducerIdHandler(ids, rig.transactions),
                        5,
                        new InitProducerIdRequestData()
                                .setTransactionalId(ID)
                                .setTransactionTimeoutMs(60_000));
        assertThat(error(answer.errorCode())).isEqualTo(Errors.NONE);
        return new ProducerEpoch(answer.producerId(), answer.producerEpoch());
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
                        rig.partitions,
                        new TransactionGate(rig.transactions),
                        NodeAddresses.advertisedTo(TransactionRig.NODE));
        var answer = call(handler, version, request).responses().iterator().next();
        return error(answer.partitionResponses().getFirst().errorCode());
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

    private Errors announce(ProducerEpoch producer) {
        var request =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(ID)
                        .setV3AndBelowProducerId(producer.producerId())
                        .setV3AndBelowProducerEpoch(producer.epoch());
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName("t").setPartitions(List.of(0)));
        var answer = call(new AddPartitionsToTxnHandler(rig.transactions, metadata), 3, request);
        return error(
                answer.resultsByTopicV3AndBelow()
                        .iterator()
                        .next()
                        .resultsByPartition()
                        .iterator()
                        .next()
                        .partitionErrorCode());
    }

    private Errors commitOffset(int version, ProducerEpoch producer, long offset, int generation) {
        var partition =
                new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("");
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(ID)
                        .setGroupId("g")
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
                        groups, rig.store, rig.transactions, () -> 100, Clock.system());
        var response = call(handler, version, request);
        VersionedErrors.replaceIn(response, (short) version);
        return error(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private OffsetFetchResponsePartitions committed(boolean stable) {
        var asked = new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0));
        var request =
                new OffsetFetchRequestData()
                        .setRequireStable(stable)
                        .setGroups(
                                List.of(
                                        new OffsetFetchRequestGroup()
                                                .setGroupId("g")
                                                .setTopics(List.of(asked))));
        return call(new OffsetFetchHandler(groups, rig.store), 9, request)
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    /// Returns the last stable offset, read on the partition's shard.
    private long stableEnd() {
        var partition = partition();
        return onLog(log -> log.lastStableOffset(partition.highWatermark()));
    }

    private Partition partition() {
        return ((Lookup.Found) rig.partitions.leading(new TopicPartition("t", 0), -1)).partition();
    }

    private <T> T onLog(Function<PartitionLog, T> question) {
        var partition = partition();
        return CompletableFuture.supplyAsync(() -> partition.ask(question, null), partition.shard())
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    // ---- tests ----

    @Test
    void recordsShowWhenTheirTransactionHasEnded() {
        // given
        var producer = begin();
        assertThat(send(IMPLIED, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(send(IMPLIED, producer, 1)).isEqualTo(Errors.NONE);
        assertThat(stableEnd()).isZero();

        // when
        var answer = end(5, producer, true);

        // then
        assertThat(answer.producerEpoch()).isEqualTo((short) (producer.epoch() + 1));
        assertThat(stableEnd()).isEqualTo(3); // Two records and the marker.
    }

    @Test
    void aFencedProducerWritesNothingMore() {
        // given
        var producer = begin();
        send(IMPLIED, producer, 0);
        begin();

        // when
        var late = send(IMPLIED, producer, 1);
        var end = end(5, producer, true);

        // then
        assertThat(late).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(error(end.errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(stableEnd()).isEqualTo(2); // One record and the abort marker.
    }

    @Test
    void whoAnnouncesItsPartitionsMustDoSoEachTime() {
        // given
        var producer = begin();

        // when
        var unannounced = send(ANNOUNCED, producer, 0);
        var announced = announce(producer);
        var sent = send(ANNOUNCED, producer, 0);
        end(3, producer, true);
        var afterwards = send(ANNOUNCED, producer, 1);
        announce(producer);
        var next = send(ANNOUNCED, producer, 1);

        // then
        assertThat(List.of(unannounced, afterwards)).containsOnly(Errors.TRANSACTION_ABORTABLE);
        assertThat(List.of(announced, sent, next)).containsOnly(Errors.NONE);
        assertThat(stableEnd()).isEqualTo(2);
    }

    @Test
    void aCommitThatIsSentAheadOfItsBatchesCanBeRetried() {
        var producer = begin();

        var early = end(5, producer, true);

        assertThat(error(early.errorCode())).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(send(IMPLIED, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(error(end(5, producer, true).errorCode())).isEqualTo(Errors.NONE);
        assertThat(stableEnd()).isEqualTo(2);
    }

    @Test
    void theFirstBatchOfAnUnknownProducerMustHaveSequenceZeroInVersionTwo() {
        var producer = begin();

        var second = send(IMPLIED, producer, 1);

        assertThat(second).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(IMPLIED, producer, 0)).isEqualTo(Errors.NONE);
        assertThat(send(IMPLIED, producer, 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void theFirstBatchOfAnUnknownProducerMayHaveAnySequenceInVersionOne() {
        var producer = begin();
        announce(producer);

        assertThat(send(ANNOUNCED, producer, 7)).isEqualTo(Errors.NONE);
    }

    @Test
    void offsetsOfAnOpenTransactionAreNotStable() {
        // given
        var producer = begin();

        // when
        var error = commitOffset(5, producer, 42, -1);
        var whileOpen = committed(true);
        var whoeverDoesNotMind = committed(false);
        end(5, producer, true);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        assertThat(error(whileOpen.errorCode())).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
        assertThat(whoeverDoesNotMind.committedOffset()).isEqualTo(-1);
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
    void anOlderClientAnnouncesItsGroup() {
        // given
        var producer = begin();
        var request =
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(ID)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setGroupId("g");

        // when
        var unannounced = commitOffset(4, producer, 42, -1);
        var announced = call(new AddOffsetsToTxnHandler(rig.transactions), 3, request);
        var committed = commitOffset(4, producer, 42, -1);
        end(3, producer, true);

        // then
        assertThat(unannounced).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(error(announced.errorCode())).isEqualTo(Errors.NONE);
        assertThat(committed).isEqualTo(Errors.NONE);
        assertThat(committed(true).committedOffset()).isEqualTo(42);
    }

    @Test
    void aTransactionIsDescribedWithItsPartitions() {
        // given
        var producer = begin();
        send(IMPLIED, producer, 0);
        var handler = new DescribeTransactionsHandler(rig.transactions, metadata);
        var request =
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID, "nobody"));

        // when
        var states = call(handler, 0, request).transactionStates();

        // then
        assertThat(states.getFirst().transactionState()).isEqualTo("Ongoing");
        assertThat(states.getFirst().topics().find("t").partitions()).containsExactly(0);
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
        var error = send(IMPLIED, producer, 0, "unknown");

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
                        new ProducerIds(TransactionRig.NODE, metadata), rig.transactions);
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
        send(IMPLIED, producer, 0);

        // when
        var error = abortInFirst(producer);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        assertThat(stableEnd()).isEqualTo(2);
        assertThat(send(IMPLIED, producer, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void anOperatorEndsATransactionThatNobodyKnowsOf() {
        // given
        var stranger = new ProducerEpoch(4711, (short) 3);
        onLog(log -> log.append(record(stranger, 0).buffer(), AppendMode.TRANSACTION, 0, 1));
        assertThat(stableEnd()).isZero();

        // when
        var error = abortInFirst(stranger);

        // then
        assertThat(error).isEqualTo(Errors.NONE);
        short open = onLog(log -> log.transactions().openEpochOf(4711));
        assertThat(open).isEqualTo((short) -1);
    }

    /// This happens if a log was imported, or lost its marker in a disk failure.
    @Test
    void aTransactionThatNobodyKnowsOfEndsByItself() {
        // given
        var producer = begin();
        send(IMPLIED, producer, 0);
        var stranger = new ProducerEpoch(4711, (short) 3);
        onLog(log -> log.append(record(stranger, 0).buffer(), AppendMode.TRANSACTION, 0, 1));

        // when
        rig.transactions.start();

        // then
        await().until(() -> onLog(log -> log.transactions().openEpochOf(4711) < 0));
        short goesOn = onLog(log -> log.transactions().openEpochOf(producer.producerId()));
        assertThat(goesOn).isEqualTo(producer.epoch());
    }

    private Errors abortInFirst(ProducerEpoch producer) {
        var topics =
                List.of(new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(List.of(0)));
        var marker =
                new WritableTxnMarker()
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setTransactionResult(false)
                        .setTopics(topics);
        var answer =
                call(
                        new WriteTxnMarkersHandler(rig.partitions, rig.transactions),
                        1,
                        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
        var topic = answer.markers().getFirst().topics().getFirst();
        return error(topic.partitions().getFirst().errorCode());
    }

    @Test
    void aProducerThatFallsSilentIsAborted() {
        // given
        rig.store.apply(
                CreateTopic.placed("__transaction_state", Uuid.randomUuid(), 1, 1, Map.of(), 1));
        var producer = begin();
        send(IMPLIED, producer, 0);
        long nowMs = Clock.system().wallMs();

        // when
        rig.abortOverdue(nowMs + 50_000);
        long early = stableEnd();
        rig.abortOverdue(nowMs + 70_000);

        // then
        assertThat(early).isZero();
        assertThat(stableEnd()).isEqualTo(2);
        assertThat(send(IMPLIED, producer, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    /// A cluster whose nodes all run one version finalizes its feature level as soon as they have
    /// registered. During an upgrade, an operator finalizes it.
    @Test
    void producersComeAgainWhereTransactionsAreAboutToBeServedAndNotWhereAnUpgradeIsOpen() {
        try (var fresh = new TransactionRig(folder.resolve("fresh"), 1)) {
            // given
            var ids = new ProducerIds(TransactionRig.NODE, AdminRig.metadata(fresh.store));
            var handler = new InitProducerIdHandler(ids, fresh.transactions);
            var request =
                    new InitProducerIdRequestData()
                            .setTransactionalId(ID)
                            .setTransactionTimeoutMs(60_000);
            assertThat(error(call(handler, 5, request).errorCode()))
                    .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

            // when
            fresh.store.apply(
                    new RegisterNode(
                            2,
                            Uuid.randomUuid(),
                            Uuid.randomUuid(),
                            List.of(),
                            new NodeAddress("older", 9094),
                            null,
                            1,
                            -1,
                            true));

            // then
            assertThat(error(call(handler, 5, request).errorCode()))
                    .isEqualTo(Errors.UNSUPPORTED_VERSION);
        }
    }

    /// Commits a transaction that writes to the topics, and writes to them in the next one.
    private ProducerEpoch inSecondTransaction(String... topics) {
        var first = begin();
        Stream.of(topics).forEach(topic -> send(IMPLIED, first, 0, topic));
        var answer = end(5, first, true);
        var second = new ProducerEpoch(answer.producerId(), answer.producerEpoch());
        for (var topic : topics) {
            assertThat(send(IMPLIED, second, 0, topic)).isEqualTo(Errors.NONE);
        }
        return second;
    }

    /// Here `__transaction_state` does not exist, so the id has no coordinator.
    @Test
    void aSecondTransactionIsListedFromItsFirstRecordOn() {
        // given
        inSecondTransaction("t");
        var handler = new ListTransactionsHandler(rig.transactions, metadata, Clock.system());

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
        var other = rig.store.withTopic("u", 1);
        inSecondTransaction("t", "u");
        rig.store.apply(new DeleteTopic(other));

        // when
        rig.abortOverdue(Clock.system().wallMs() + 70_000);

        // then
        assertThat(stableEnd()).isEqualTo(4); // Two records, each with its marker.
    }

    @Test
    void aSecondTransactionCommitsAfterItsOnlyTopicIsDeleted() {
        // given
        var only = rig.store.withTopic("u", 1);
        var producer = inSecondTransaction("u");
        rig.store.apply(new DeleteTopic(only));

        // when
        var answer = end(5, producer, true);

        // then
        assertThat(error(answer.errorCode())).isEqualTo(Errors.NONE);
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
}
