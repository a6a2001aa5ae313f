package io.moldau.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.TestConnection;
import io.moldau.broker.partition.OffsetsTopicCopy;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.LogConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchHandlerTest {
    private static final int BY_NAME = 12;
    private static final int BY_ID = 17;
    private static final int NO_SESSION = -1;

    @TempDir private Path directory;

    private final TestConnection connection = new TestConnection();
    private ReplicaManagerFixture fixture;
    private FetchHandler handler;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
        handler = FetchHandlers.over(fixture);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void returnsWhatWasAppended() {
        // given
        fixture.createTopic("t", 1);
        append("t", 0, "a", "b");

        // when
        var fetched = only(fetch(request(0, "t", 0)));

        // then
        assertThat(fetched.errorCode()).isZero();
        assertThat(fetched.highWatermark()).isEqualTo(2);
        assertThat(fetched.lastStableOffset()).isEqualTo(2);
        assertThat(fetched.records().sizeInBytes())
                .isEqualTo(ReplicaManagerFixture.batch("a", "b").remaining());
        release(fetched);
    }

    @Test
    void waitsUntilEnoughHasBeenAppended() {
        // given
        fixture.createTopic("t", 2);
        var waiting = start(BY_NAME, request(10_000, "t", 0, 1));
        await().atMost(Duration.ofSeconds(10)).until(connection::hasScheduled);

        // when
        append("t", 1, "a");

        // then
        var response = waiting.orTimeout(10, TimeUnit.SECONDS).join();
        assertThat(response.responses().getFirst().partitions().get(1).records().sizeInBytes())
                .isPositive();
        assertThat(connection.hasScheduled()).isFalse();
        release(response.responses().getFirst().partitions().get(1));
    }

    @Test
    void returnsNoRecordsAfterMaxWait() {
        // given
        fixture.createTopic("t", 1);
        var waiting = start(BY_NAME, request(10_000, "t", 0));
        await().atMost(Duration.ofSeconds(10)).until(connection::hasScheduled);

        // when
        connection.runScheduledTasks();

        // then
        var fetched = only(waiting.orTimeout(10, TimeUnit.SECONDS).join());
        assertThat(fetched.errorCode()).isZero();
        assertThat(fetched.records().sizeInBytes()).isZero();
    }

    @Test
    void negativeMaxBytesStillReportsOffsetOutOfRange() {
        // when
        fixture.createTopic("t", 1);

        // then
        assertThat(only(fetch(request(0, 0, "t", 0).setMaxBytes(-1))).errorCode()).isZero();
        assertThat(only(fetch(request(0, 99, "t", 0).setMaxBytes(-1))).errorCode())
                .isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    /// As in Kafka, an exhausted limit still allows the first batch of the response.
    @Test
    void negativeMaxBytesReturnsABatchOfTheSecondPartition() {
        // given
        fixture.createTopic("t", 2);
        append("t", 0, "a");
        append("t", 1, "b");
        var request = request(0, 0, "t", 0, 1).setMaxBytes(-1);

        // when
        var fetched = fetch(request).responses().getFirst().partitions();

        // then
        assertThat(fetched)
                .extracting(partition -> partition.records().sizeInBytes() > 0)
                .containsExactly(false, true);
    }

    @Test
    void anEmptyTopicNameIsNotTreatedAsATopicId() {
        // when
        var fetched = only(fetch(request(0, "", 0)));

        // then
        assertThat(Errors.forCode(fetched.errorCode()))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// Kafka 4.3.1 does this for Fetch only.
    @Test
    void anyNegativeLeaderEpochMeansNoEpoch() {
        // given
        fixture.createTopic("t", 1);
        var request = request(0, "t", 0);
        request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(-2);

        // when
        var fetched = only(fetch(request));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void anErrorIsReturnedWithoutWaiting() {
        // given
        fixture.createTopic("t", 1);

        // when
        var fetched = only(fetch(request(10_000, 99, "t", 0)));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void theFirstBatchIsReturnedEvenIfItExceedsTheLimit() {
        // given
        fixture.createTopic("t", 2);
        append("t", 0, "a".repeat(5_000));
        append("t", 1, "b".repeat(5_000));
        var request = request(0, "t", 0, 1).setMaxBytes(100);

        // when
        var fetched = fetch(request).responses().getFirst().partitions();

        // then
        assertThat(fetched.get(0).records().sizeInBytes()).isGreaterThan(5_000);
        assertThat(fetched.get(1).records().sizeInBytes()).isZero();
        release(fetched.get(0));
    }

    @Test
    void aLaterPartitionIsEmptyIfItsFirstBatchDoesNotFit() {
        // given
        fixture.createTopic("t", 2);
        append("t", 0, "a".repeat(5_000));
        append("t", 1, "b".repeat(5_000));
        var request = request(0, "t", 0, 1).setMaxBytes(8_000);

        // when
        var fetched = fetch(request).responses().getFirst().partitions();

        // then
        assertThat(fetched.get(0).records().sizeInBytes()).isGreaterThan(5_000);
        assertThat(fetched.get(1).records().sizeInBytes()).isZero();
        assertThat(fetched.get(1).highWatermark()).isEqualTo(1);
        release(fetched.get(0));
    }

    @Test
    void waitsForMinBytesOnAPartitionThatHasSomeRecords() {
        // given
        fixture.createTopic("t", 1);
        append("t", 0, "a");
        var waiting = start(BY_NAME, request(10_000, "t", 0).setMinBytes(5_000));
        await().atMost(Duration.ofSeconds(10)).until(connection::hasScheduled);

        // when
        append("t", 0, "b".repeat(5_000));

        // then
        var fetched = only(waiting.orTimeout(10, TimeUnit.SECONDS).join());
        assertThat(fetched.records().sizeInBytes()).isGreaterThan(5_000);
        release(fetched);
    }

    @Test
    void doesNotWaitForMinBytesWhileALaterSegmentHasRecords() {
        fixture.createTopic("t", 1, LogConfig.defaults().with("segment.bytes", "1000"));
        append("t", 0, "a".repeat(600));
        append("t", 0, "b".repeat(600));

        var fetched = only(fetch(request(600_000, "t", 0).setMinBytes(1_000)));

        assertThat(fetched.records().sizeInBytes()).isBetween(600, 1_000);
        release(fetched);
    }

    @Test
    void anIncrementalResponseContainsOnlyChangedPartitions() {
        // given
        fixture.createTopic("t", 2);
        var first = fetch(request(0, "t", 0, 1).setSessionEpoch(0));
        append("t", 1, "a");

        // when
        var next =
                fetch(
                        new FetchRequestData()
                                .setSessionId(first.sessionId())
                                .setSessionEpoch(1)
                                .setMaxBytes(1 << 20));

        // then
        assertThat(first.sessionId()).isPositive();
        assertThat(first.responses().getFirst().partitions()).hasSize(2);
        assertThat(only(next).partitionIndex()).isEqualTo(1);
        release(only(next));
    }

    @Test
    void reportsAnUnknownTopicId() {
        // given
        var request = request(0, "", 0);
        request.topics().getFirst().setTopicId(Uuid.randomUuid());

        // when
        var fetched = only(join(start(BY_ID, request)));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aNonLeaderReturnsTheCurrentLeaderAndItsEndpoint() {
        // given
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        var request = request(0, "", 0);
        request.topics().getFirst().setTopicId(fixture.createTopicOnOtherNode("t"));

        // when
        var response = join(start(BY_ID, request));

        // then
        assertThat(Errors.forCode(only(response).errorCode()))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(only(response).currentLeader().leaderId())
                .isEqualTo(ReplicaManagerFixture.OTHER_NODE);
        assertThat(response.nodeEndpoints())
                .singleElement()
                .satisfies(node -> assertThat(node.port()).isEqualTo(9093));
    }

    @Test
    void aNewerLeaderEpochGetsUnknownLeaderEpoch() {
        // given
        fixture.createTopic("t", 1);
        var request = request(0, "t", 0);
        request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(7);

        // when
        var fetched = only(fetch(request));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
    }

    @Test
    void anUnknownLastFetchedEpochIsOutOfRange() {
        // given
        fixture.createTopic("t", 1);
        append("t", 0, "a");
        var request = request(10_000, 1, "t", 0);
        request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(7);

        // when
        var fetched = only(fetch(request));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void anEmptyLogHasTheEpochOfItsLeader() {
        // given
        fixture.createTopic("t", 1);
        var request = request(0, "t", 0);
        request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(0);

        // when
        var fetched = only(fetch(request));

        // then
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void waitsUntilANewerLeaderEpochIsApplied() {
        // given
        fixture.createTopic("t", 1);
        append("t", 0, "a");
        var request = request(0, "t", 0);
        request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(1);
        // The request's timer starts only when the new epoch is already queued behind it.
        var released = new CompletableFuture<Void>();
        var shard = fixture.partition("t", 0).shard();
        shard.execute(released::join);
        var early = start(BY_NAME, request);
        var doneBeforeTheEpoch = CompletableFuture.supplyAsync(early::isDone, shard);

        // when
        // A new incarnation leads in a new epoch.
        try {
            fixture.register(ReplicaManagerFixture.NODE, 9092);
        } finally {
            released.complete(null);
        }
        var fetched = only(join(early));

        // then
        assertThat(doneBeforeTheEpoch).isCompletedWithValue(false);
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fetched.highWatermark()).isEqualTo(1);
        release(fetched);
    }

    @Test
    void aReadCommittedFetchEndsAtTheLastStableOffset() {
        // given
        fixture.createTopic("t", 1);
        append("t", 0, "a");

        // when
        var fetched = only(fetch(request(0, "t", 0).setIsolationLevel((byte) 1)));

        // then
        assertThat(fetched.lastStableOffset()).isEqualTo(1);
        assertThat(fetched.abortedTransactions()).isEmpty();
        release(fetched);
    }

    @Test
    void leavesNoCloseListenerOnTheConnection() {
        // given
        fixture.createTopic("t", 1);

        // when
        fetch(request(0, "t", 0));
        fetch(request(0, "t", 0));

        // then
        assertThat(connection.closeListeners()).isZero();
    }

    @Test
    void reportsOnlyAuthorizedFetchesFromTheOffsetsTopic() {
        // given
        var offsets = "__consumer_offsets";
        fixture.createTopic(offsets, 2);
        fixture.createTopic("t", 1);
        var reported = new ArrayList<Partition>();
        fixture.replicaManager().setOffsetsTopic(copy(reported::add));

        // when
        fetch(request(0, "t", 0));
        fetch(request(0, offsets, 0));
        handler = FetchHandlers.over(fixture, CompletableFuture::new, (_, _) -> false);
        fetch(request(0, offsets, 1));

        // then
        assertThat(reported).containsExactly(fixture.partition(offsets, 0));
    }

    /// Returns a copy whose updates fail.
    private static OffsetsTopicCopy copy(Predicate<Partition> isCurrent) {
        return new OffsetsTopicCopy() {
            @Override
            public boolean onFetch(Partition partition) {
                return isCurrent.test(partition);
            }

            @Override
            public CompletableFuture<Boolean> update(Partition partition) {
                return CompletableFuture.completedFuture(false);
            }
        };
    }

    @Test
    void rejectsAFetchFromAnOffsetsTopicThatIsOutOfDate() {
        fixture.createTopic("__consumer_offsets", 1);
        fixture.replicaManager().setOffsetsTopic(copy(_ -> false));

        var response = fetch(request(0, "__consumer_offsets", 0));

        assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.OFFSET_NOT_AVAILABLE.code());
    }

    @Test
    void anOldConsumerGetsAnErrorThatItRetriesForAnUnavailableOffset() {
        fixture.createTopic("__consumer_offsets", 1);
        fixture.replicaManager().setOffsetsTopic(copy(_ -> false));

        var response = join(start((short) 10, request(0, "__consumer_offsets", 0)));

        assertThat(only(response).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    private void append(String topic, int index, String... values) {
        var partition = fixture.partition(topic, index);
        var done = new CompletableFuture<Void>();
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                ReplicaManagerFixture.batch(values),
                                new AppendOptions(true, 10_000, false),
                                _ -> done.complete(null)));
        done.orTimeout(10, TimeUnit.SECONDS).join();
    }

    private CompletableFuture<FetchResponseData> start(int version, FetchRequestData request) {
        return handler.handle(connection.context(ApiKeys.FETCH, version), request);
    }

    private FetchResponseData fetch(FetchRequestData request) {
        return join(start(BY_NAME, request));
    }

    private static FetchResponseData join(CompletableFuture<FetchResponseData> future) {
        return future.orTimeout(10, TimeUnit.SECONDS).join();
    }

    private static PartitionData only(FetchResponseData response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    private static void release(PartitionData fetched) {
        ((RecordPayload) fetched.records()).release();
    }

    private static FetchRequestData request(int waitMs, String topic, int... partitions) {
        return request(waitMs, 0L, topic, partitions);
    }

    private static FetchRequestData request(
            int waitMs, long offset, String topic, int... partitions) {
        var fetchTopic = new FetchTopic().setTopic(topic);
        for (int partition : partitions) {
            fetchTopic
                    .partitions()
                    .add(
                            new FetchPartition()
                                    .setPartition(partition)
                                    .setFetchOffset(offset)
                                    .setPartitionMaxBytes(1 << 20));
        }
        var request =
                new FetchRequestData()
                        .setMaxWaitMs(waitMs)
                        .setMinBytes(1)
                        .setMaxBytes(1 << 20)
                        .setSessionEpoch(NO_SESSION);
        request.topics().add(fetchTopic);
        return request;
    }
}
