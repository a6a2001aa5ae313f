package io.moldau.broker.api.records;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.cluster.LogDirs;
import io.moldau.broker.partition.RecordDeletionResult;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.AppendResult;
import io.moldau.metadata.MetadataCommand;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handlers that report the state of partition logs.
class LogHandlersTest {
    @TempDir private Path directory;
    private ReplicaManagerFixture fixture;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void describesAProducerWithItsLastSequence() {
        // given
        fixture.createTopic("t", 1);
        append("t", idempotent("a", "b", "c"));

        // when
        var producers = describe("t", 0).getFirst().activeProducers();

        // then
        assertThat(producers).hasSize(1);
        assertThat(producers.getFirst().producerId()).isEqualTo(4711);
        assertThat(producers.getFirst().producerEpoch()).isEqualTo(2);
        assertThat(producers.getFirst().lastSequence()).isEqualTo(2);
        assertThat(producers.getFirst().currentTxnStartOffset()).isEqualTo(-1);
    }

    /// The admin client may query a specific replica.
    @Test
    void aFollowerDescribesItsProducers() {
        // given
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        var replicas = List.of(ReplicaManagerFixture.OTHER_NODE, ReplicaManagerFixture.NODE);
        fixture.apply(
                new MetadataCommand.CreateTopic(
                        "t", Uuid.randomUuid(), 1, (short) 2, List.of(replicas), Map.of(), 7));

        // when
        var response = describe("t", 0).getFirst();

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void describeProducersFailsWithoutALocalReplica() {
        // given
        fixture.createTopic("t", 1);
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        fixture.createTopicOnOtherNode("elsewhere");

        // when
        var here = describe("t", 0, 1);
        var elsewhere = describe("elsewhere", 0);
        var illegal = describe("not legal", 0);

        // then
        assertThat(here)
                .extracting(partition -> error(partition.errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(elsewhere.getFirst().errorCode()))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(error(illegal.getFirst().errorCode())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    }

    /// Classic bug 13: a consumer treated a non-leader's −1 as the log end offset and rewound
    /// (redpanda#6301), and producers received offset 0 for records that were never written.
    @Test
    void aNonLeaderReturnsAnErrorAndNoOffset() {
        // given
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        fixture.createTopicOnOtherNode("t");

        // when
        var sent = produce("t");
        var end = endOf("t");
        var epochEnd = epochEndOf("t", 0);

        // then
        assertThat(List.of(sent.errorCode(), end.errorCode(), epochEnd.errorCode()))
                .containsOnly(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(List.of(sent.baseOffset(), end.offset(), epochEnd.endOffset()))
                .containsOnly(-1L);
    }

    private PartitionProduceResponse produce(String topic) {
        var data =
                new PartitionProduceData()
                        .setRecords(
                                MemoryRecords.readableRecords(
                                        ReplicaManagerFixture.batch("a", "b")));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1000);
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        var handler =
                new ProduceHandler(
                        fixture.replicaManager(),
                        fixture.txnPartitionVerifier(),
                        NodeAddresses.advertised(ReplicaManagerFixture.NODE));
        return call(handler, 12, request)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }

    private ListOffsetsPartitionResponse endOf(String topic) {
        var query = new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
        var request = new ListOffsetsRequestData();
        request.topics().add(new ListOffsetsTopic().setName(topic).setPartitions(List.of(query)));
        return call(new ListOffsetsHandler(fixture.replicaManager()), 7, request)
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    /// A consumer that starts at the end of an empty partition later requests the end offset of
    /// that epoch.
    @Test
    void theEpochOfAnEmptyPartitionIsKnown() {
        // given
        fixture.createTopic("t", 1);

        // when
        var end = endOf("t");

        // then
        assertThat(end.leaderEpoch()).isZero();
        assertThat(epochEndOf("t", 0).leaderEpoch()).isZero();
        assertThat(epochEndOf("t", 0).endOffset()).isZero();
    }

    /// Matches Kafka 4.3.1.
    @Test
    void anEarlierEpochWithoutRecordsEndsAtTheStartOfTheCurrentEpoch() {
        // given
        fixture.createTopic("t", 1);
        // A new incarnation leads in a new epoch.
        fixture.register(ReplicaManagerFixture.NODE, 9092);

        // when
        var end = epochEndOf("t", 0);

        // then
        assertThat(end.leaderEpoch()).isZero();
        assertThat(end.endOffset()).isZero();
        assertThat(epochEndOf("t", 7).leaderEpoch()).isEqualTo(-1);
    }

    @Test
    void anEpochWhoseRecordsWereDeletedEndsAtTheLogStart() {
        // given
        fixture.createTopic("t", 1);
        append("t", ReplicaManagerFixture.batch("a", "b"));
        // A new incarnation leads in a new epoch.
        fixture.register(ReplicaManagerFixture.NODE, 9092);
        append("t", ReplicaManagerFixture.batch("c", "d", "e"));

        // when
        deleteBelow(3);

        // then
        assertThat(epochEndOf("t", 0).leaderEpoch()).isZero();
        assertThat(epochEndOf("t", 0).endOffset()).isEqualTo(3);
    }

    private void deleteBelow(long offset) {
        var partition = fixture.partition("t", 0);
        var deleted = new CompletableFuture<RecordDeletionResult>();
        partition
                .shard()
                .execute(() -> partition.recordDeleter().delete(offset, 1_000, deleted::complete));
        assertThat(deleted.orTimeout(10, TimeUnit.SECONDS).join().error()).isEqualTo(Errors.NONE);
    }

    private EpochEndOffset epochEndOf(String topic, int epoch) {
        var requested =
                new OffsetForLeaderPartition().setCurrentLeaderEpoch(-1).setLeaderEpoch(epoch);
        var request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderTopic().setTopic(topic).setPartitions(List.of(requested)));
        return call(new OffsetForLeaderEpochHandler(fixture.replicaManager()), 4, request)
                .topics()
                .iterator()
                .next()
                .partitions()
                .getFirst();
    }

    @Test
    void aLogDirectoryReportsItsPartitionSizes() {
        // given
        fixture.createTopic("t", 2);
        var batch = ReplicaManagerFixture.batch("a", "b");
        long bytes = batch.remaining();
        append("t", batch);

        // when
        var views =
                LogDirs.of(fixture.replicaManager(), List::of)
                        .describe(_ -> true)
                        .orTimeout(10, TimeUnit.SECONDS)
                        .join();

        // then
        var view = views.getFirst();
        assertThat(views).hasSize(1);
        assertThat(view.path()).isEqualTo(directory.toString());
        assertThat(view.totalBytes()).isGreaterThanOrEqualTo(view.usableBytes()).isPositive();
        assertThat(view.partitions()).containsEntry(new TopicPartition("t", 0), bytes);
    }

    /// A dangling link is listed but has no size, like a segment that is deleted during the
    /// listing.
    @Test
    void aDeletedSegmentDoesNotHideTheOthers() throws Exception {
        fixture.createTopic("t", 1);
        var batch = ReplicaManagerFixture.batch("a");
        long bytes = batch.remaining();
        append("t", batch);
        var partition = directory.resolve("t-0");
        for (int i = 0; i < 20; i++) {
            Files.write(partition.resolve("kept" + i + ".log"), new byte[1]);
            Files.createSymbolicLink(
                    partition.resolve("deleted" + i + ".log"), partition.resolve("missing"));
        }

        var views = LogDirs.of(fixture.replicaManager(), List::of).describe(_ -> true).join();

        assertThat(views.getFirst().partitions())
                .containsEntry(new TopicPartition("t", 0), bytes + 20);
    }

    private void append(String topic, ByteBuffer batch) {
        var partition = fixture.partition(topic, 0);
        var appended = new CompletableFuture<AppendResult>();
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch, new AppendOptions(true, 10_000, false), appended::complete));
        assertThat(appended.orTimeout(10, TimeUnit.SECONDS).join())
                .isInstanceOf(AppendResult.Appended.class);
    }

    private static ByteBuffer idempotent(String... values) {
        var records =
                Arrays.stream(values)
                        .map(value ->
                                new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8)))
                        .toArray(SimpleRecord[]::new);
        return MemoryRecords.withIdempotentRecords(Compression.NONE, 4711, (short) 2, 0, records)
                .buffer();
    }

    private List<PartitionResponse> describe(String topic, Integer... partitions) {
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(
                        new TopicRequest()
                                .setName(topic)
                                .setPartitionIndexes(Arrays.asList(partitions)));
        return call(new DescribeProducersHandler(fixture.replicaManager()), 0, request)
                .topics()
                .getFirst()
                .partitions();
    }
}
