package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.DelayedAcks;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationServiceTest {
    private static final String LEADER = "leader.replication.throttled.replicas";
    private static final String FOLLOWER = "follower.replication.throttled.replicas";
    private static final int BATCH_BYTES = 100_000;
    private static final long RATE = 10L * BATCH_BYTES;
    private static final long UNLIMITED_RATE = Long.MAX_VALUE;

    @TempDir Path root;
    private ReplicationTestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void followersHaveAllAcknowledgedRecords() {
        // given
        var leader = cluster.start(1);
        var second = cluster.start(2);
        var third = cluster.start(3);
        cluster.createTopic(1, 2, 3);

        // when
        var response = AppendResponses.of(leader.produce(true, "a", "b"));
        AppendResponses.of(leader.produce(true, "c"));

        // then
        assertThat(response).isInstanceOf(AppendResult.Appended.class);
        assertThat(second.values()).containsExactly("a", "b", "c");
        assertThat(third.values()).containsExactly("a", "b", "c");
    }

    @Test
    void aProduceThatArrivesBeforeLeadershipIsHeldAndAppended() {
        // given
        cluster.setLeadershipWaitMs(20_000);
        cluster.start(1);
        var next = cluster.start(2);
        cluster.createTopic(1, 2);

        // when
        var early = List.of(next.produce(true, "a"), next.produce(false, "b"));
        boolean completed = early.stream().anyMatch(CompletableFuture::isDone);
        cluster.fence(1);

        // then
        assertThat(completed).isFalse();
        assertThat(early)
                .allSatisfy(response -> assertThat(errorOf(response)).isEqualTo(Errors.NONE));
        assertThat(next.values()).containsExactly("a", "b");
    }

    @Test
    void aProduceToAFollowerIsRejectedAfterAShortWait() {
        // given
        cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);

        // when
        var error = errorOf(follower.produce(true, "a"));

        // then
        assertThat(error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(follower.values()).isEmpty();
    }

    @Test
    void aFormerLeaderRejectsAProduceImmediately() {
        // given
        var former = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(former.produce(true, "a"));
        cluster.fence(1);

        // when
        var response = former.produce(true, "b");
        former.onShard(_ -> true); // Waits until the shard has run the append.

        // then
        assertThat(response).isDone();
        assertThat(errorOf(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void followersLearnTheHighWatermarkWithoutFurtherAppends() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);

        // when
        AppendResponses.of(leader.produce(true, "a", "b"));

        // then
        eventually(() -> assertThat(follower.highWatermark()).isEqualTo(2));
    }

    @Test
    void aFollowerWithoutFileDescriptorsAcknowledgesNothingUntilItHasWritten() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        var writes = new AtomicInteger();
        var disk = cluster.disk(2);
        disk.injectError(cluster.directoryOf(2).resolve("orders-0"), FaultyDisk.TOO_MANY_FILES);
        disk.observe(call ->
                writes.addAndGet(
                        call.method().matches("write|truncate")
                                        && call.path().toString().endsWith(".log")
                                ? 1
                                : 0));
        var pending = leader.produce(true, 60_000, "b");
        // The first attempt is a write and its truncation.
        eventually(() -> assertThat(writes).hasValueGreaterThan(2));
        boolean completed = pending.isDone();

        // when
        disk.clearError(cluster.directoryOf(2).resolve("orders-0"));

        // then
        assertThat(completed).isFalse();
        assertThat(errorOf(pending)).isEqualTo(Errors.NONE);
        assertThat(follower.values()).containsExactly("a", "b");
        assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aRestartedFollowerRejoinsTheIsr() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        follower.close();
        cluster.fence(2);

        // when
        AppendResponses.of(leader.produce(true, "b"));
        var returned = cluster.start(2);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(returned.values()).containsExactly("a", "b");
    }

    @Test
    void nothingIsAcknowledgedWhileAMemberOfTheIsrDoesNotHaveIt() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        follower.close();

        // when
        var pending = leader.produce(true, "b");
        var acksOneError = errorOf(leader.produce(false, "c"));
        var late = errorOf(leader.produce(true, 50, "d"));
        boolean completed = pending.isDone();
        cluster.fence(2);

        // then
        assertThat(completed).isFalse();
        assertThat(acksOneError).isEqualTo(Errors.NONE);
        assertThat(late).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(errorOf(pending)).isEqualTo(Errors.NONE);
    }

    @Test
    void aProduceThatWaitsForAJoiningFollowerKeepsItsTimeout() {
        // given a leader that does not learn the result of its proposal
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        cluster.fence(2);
        AppendResponses.of(leader.produce(true, "a"));
        cluster.unfenceAndPauseMetadata(2, leader);
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2));
        follower.close();

        // when
        var late = leader.produce(true, 50, "b");

        // then
        late.orTimeout(DelayedAcks.OWN_STEP_TIMEOUT_MS_MIN - 1_000, TimeUnit.MILLISECONDS).join();
        assertThat(errorOf(late)).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void underMinIsrAProduceIsRejectedBeforeTheAppend() {
        // given
        cluster.setMinIsr(2);
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        follower.close();
        cluster.fence(2);

        // when
        var acksAllError = errorOf(leader.produce(true, "b"));
        var acksOneError = errorOf(leader.produce(false, "c"));

        // then
        assertThat(acksAllError).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(acksOneError).isEqualTo(Errors.NONE);
        assertThat(leader.values()).containsExactly("a", "c");
        assertThat(leader.highWatermark()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 5, LEADER_NOT_AVAILABLE", "true, 0, OUT_OF_ORDER_SEQUENCE_NUMBER"})
    void noBatchOvertakesAFirstOneThatWasRejectedBelowMinIsr(
            boolean isTransactional, int sequence, Errors expected) {
        // given
        cluster.setMinIsr(2);
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        var producer = beginTransaction();
        follower.close();
        cluster.fence(2);
        var first = batch(producer, sequence, isTransactional);
        var second = batch(producer, sequence + 1, isTransactional);

        // when
        var rejected = errorOf(leader.produce(true, 10_000, first.duplicate()));
        var overtaking = errorOf(leader.produce(false, 10_000, second.duplicate()));

        // then
        assertThat(rejected).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(overtaking).isEqualTo(expected);
        assertThat(errorOf(leader.produce(false, 10_000, first))).isEqualTo(Errors.NONE);
        assertThat(errorOf(leader.produce(false, 10_000, second))).isEqualTo(Errors.NONE);
    }

    private ProducerEpoch beginTransaction() {
        long nowMs = System.currentTimeMillis();
        var assigned = cluster.apply(new MetadataCommand.InitProducerId("id", 60_000, null, nowMs));
        var producer = ((Outcome.ProducerEpochAssigned) assigned).producer();
        var partition =
                new PartitionId(cluster.image().topic(ReplicationTestCluster.TOPIC).id(), 0);
        cluster.apply(
                new MetadataCommand.AddPartitionsToTxn(
                        "id", producer, List.of(partition), List.of(), nowMs));
        return producer;
    }

    private static ByteBuffer batch(ProducerEpoch producer, int sequence, boolean isTransactional) {
        long id = producer.producerId();
        var record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
        var records =
                isTransactional
                        ? MemoryRecords.withTransactionalRecords(
                                Compression.NONE, id, producer.epoch(), sequence, record)
                        : MemoryRecords.withIdempotentRecords(
                                Compression.NONE, id, producer.epoch(), sequence, record);
        return records.buffer();
    }

    @Test
    void aDelayedProduceFailsWhenTheIsrShrinksBelowMinIsr() {
        // given
        cluster.setMinIsr(2);
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        follower.close();
        var pending = leader.produce(true, "b");
        eventually(() -> assertThat(leader.logEndOffset()).isEqualTo(2));

        // when
        cluster.fence(2);

        // then
        assertThat(errorOf(pending)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }

    /// The expected errors are those of Kafka 4.4.0.
    @ParameterizedTest(name = "{0} replicas, {1} in sync, min.insync.replicas={2}: {3}")
    @CsvSource({
        "1, 1, 2, NONE",
        "1, 1, 4, NONE",
        "2, 2, 3, NONE",
        "2, 1, 1, NONE",
        "2, 1, 3, NOT_ENOUGH_REPLICAS",
        "3, 3, 4, NONE",
        "3, 2, 2, NONE",
        "3, 2, 4, NOT_ENOUGH_REPLICAS"
    })
    void theReplicationFactorCapsMinIsr(int replicas, int inSync, int minIsr, Errors expected) {
        // given
        cluster.setMinIsr(minIsr);
        var nodes = IntStream.rangeClosed(1, replicas).mapToObj(cluster::start).toList();
        cluster.createTopic(IntStream.rangeClosed(1, replicas).boxed().toArray(Integer[]::new));
        assertThat(errorOf(nodes.getFirst().produce(true, "a"))).isEqualTo(Errors.NONE);
        if (inSync < replicas) {
            nodes.getLast().close();
            cluster.fence(replicas);
        }

        // when
        var error = errorOf(nodes.getFirst().produce(true, "b"));

        // then
        assertThat(error).isEqualTo(expected);
    }

    @Test
    void aDeposedLeaderRespondsImmediatelyAndAcknowledgesNothing() {
        // given
        var first = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(first.produce(true, "a"));
        first.disconnect();
        var pending = first.produce(true, "lost");
        eventually(() -> assertThat(first.logEndOffset()).isEqualTo(2));

        // when
        cluster.fence(1);

        // then
        assertThat(errorOf(pending)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(errorOf(first.produce(false, "late"))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void uncommittedRecordsAreReplacedByTheNewLeadersRecords() {
        // given
        var first = cluster.start(1);
        var second = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(first.produce(true, "a"));
        first.disconnect();
        AppendResponses.of(first.produce(false, "lost", "lost, too"));
        cluster.fence(1);
        AppendResponses.of(second.produce(true, "b"));
        first.close();

        // when
        var returned = cluster.start(1);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(returned.values()).containsExactly("a", "b");
        eventually(() -> assertThat(returned.highWatermark()).isEqualTo(2));
    }

    @Test
    void aFollowerCatchesUpOnMuchMoreThanTheInFlightWindow() {
        // given
        var leader = cluster.start(1);
        cluster.start(2).close();
        cluster.createTopic(1, 2);
        cluster.fence(2);
        var filler = "x".repeat(100_000);
        IntStream.range(0, 150).forEach(_ -> AppendResponses.of(leader.produce(false, filler)));

        // when
        var follower = cluster.start(2);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(follower.logEndOffset()).isEqualTo(150);
    }

    @Test
    void aFollowerAcknowledgesOnlyFlushedRecords() {
        // given
        cluster.configure(LogConfig.defaults().with("flush.messages", "1"));
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);

        // when
        AppendResponses.of(leader.produce(true, "a", "b"));

        // then
        assertThat(follower.<Long>onShard(partition -> partition.log().recoveryPoint()))
                .isEqualTo(2);
        assertThat(leader.<Long>onShard(partition -> partition.log().recoveryPoint())).isEqualTo(2);
    }

    @Test
    void aFollowerServesConsumersUpToItsHighWatermark() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a", "b"));
        eventually(() -> assertThat(follower.highWatermark()).isEqualTo(2));

        // when
        var committed = follower.read(0);
        var atTheEnd = follower.read(2);
        var beyond = follower.read(3);

        // then
        assertThat(committed.error()).isEqualTo(Errors.NONE);
        assertThat(committed.highWatermark()).isEqualTo(2);
        assertThat(committed.takeSlice(Integer.MAX_VALUE, true).length()).isPositive();
        assertThat(atTheEnd.error()).isEqualTo(Errors.NONE);
        assertThat(beyond.error()).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
    }

    /// Retention may have deleted more on that replica, and the consumer would be redirected back
    /// and forth indefinitely.
    @Test
    void theLeaderDoesNotRedirectToAReplicaWithoutTheFetchOffset() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a", "b", "c"));
        eventually(() -> assertThat(follower.highWatermark()).isEqualTo(3));
        eventually(() ->
                assertThat(leader.readWithNearestReplica(2, 1).preferredReplica()).isEqualTo(2));

        // when
        var _ =
                follower.onShard(partition -> {
                    partition.log().advanceLogStart(2);
                    partition.replica().onLogStartAdvanced();
                    return true;
                });

        // then
        eventually(() ->
                assertThat(leader.readWithNearestReplica(2, 1).preferredReplica()).isEqualTo(-1));
        assertThat(leader.readWithNearestReplica(2, 2).preferredReplica()).isEqualTo(2);
    }

    @Test
    void aDeposedLeaderDoesNotReturnOutOfRangeAfterTruncating() {
        // given
        var former = cluster.start(1);
        var next = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(former.produce(true, "a", "b", "c"));
        eventually(() -> assertThat(next.highWatermark()).isEqualTo(3));
        cluster.fence(1);
        eventually(() -> assertThat(former.partition().leadership().leader()).isEqualTo(2));
        var read = new FetchItem(former.partition(), 3, 1 << 20, -1).fromAnyReplica();

        // when
        var _ =
                former.onShard(partition -> {
                    partition.log().truncateTo(1);
                    FetchItems.read(read);
                    return true;
                });

        // then
        assertThat(read.error()).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
    }

    @Test
    void aFollowerReturnsOffsetNotAvailableAboveItsHighWatermark() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.start(3).close();
        cluster.createTopic(1, 2, 3);
        // The third replica does not have them.
        AppendResponses.of(leader.produce(false, "a", "b"));
        eventually(() -> assertThat(follower.logEndOffset()).isEqualTo(2));

        // when
        var read = follower.read(1);

        // then
        assertThat(read.error()).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
    }

    @Test
    void aLeaderRemovedByAReassignmentReturnsNotLeader() {
        // given
        var leader = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        var partition = leader.partition();

        // when
        cluster.apply(
                new MetadataCommand.AlterReassignments(
                        List.of(
                                new MetadataCommand.Reassignment(
                                        ReplicationTestCluster.TOPIC, 0, List.of(2)))));
        eventually(() -> assertThat(leader.hasPartition()).isFalse());
        var response = new CompletableFuture<AppendResult>();
        var batch = ReplicaManagerFixture.batch("late");
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch, new AppendOptions(true, 1_000, false), response::complete));

        // then
        assertThat(errorOf(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aDeletionCompletesOnceEveryInSyncReplicaHasAppliedIt() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));
        AppendResponses.of(leader.produce(true, "b"));

        // when
        var deleted = leader.deleteRecords(1, 10_000).orTimeout(20, TimeUnit.SECONDS).join();

        // then
        assertThat(deleted).isEqualTo(new RecordDeletionResult(1, Errors.NONE));
        assertThat(follower.<Long>onShard(partition -> partition.log().logStartOffset()))
                .isEqualTo(1);
    }

    @Test
    void aDeletionWaitsOnlyWhileTheReplicaIsInSync() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a", "b"));
        follower.disconnect();

        // when
        var late = leader.deleteRecords(1, 50);
        var pending = leader.deleteRecords(2, 20_000);
        var timedOut = late.orTimeout(20, TimeUnit.SECONDS).join();
        boolean completed = pending.isDone();
        cluster.fence(2);

        // then
        assertThat(timedOut.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(completed).isFalse();
        assertThat(pending.orTimeout(20, TimeUnit.SECONDS).join())
                .isEqualTo(new RecordDeletionResult(2, Errors.NONE));
    }

    /// If it were elected, it would bring the records back.
    @Test
    void aDeletionWaitsForAReplicaThatMayStillBeElected() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.setMinIsr(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a", "b"));
        follower.disconnect();
        cluster.fence(2);

        // when
        var deleted = leader.deleteRecords(1, 200).orTimeout(20, TimeUnit.SECONDS).join();

        // then
        assertThat(cluster.metadata().elr()).containsExactly(2);
        assertThat(deleted.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void aNewReplicaGetsTheBatchThatContainsTheLogStart() {
        // given
        var leader = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a", "b"));
        AppendResponses.of(leader.produce(true, "c", "d", "e"));
        leader.deleteRecords(3, 10_000).orTimeout(20, TimeUnit.SECONDS).join();

        // when
        cluster.node(2).close();
        cluster.fence(2);
        cluster.wipeDisk(2);
        var emptied = cluster.start(2);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(emptied.<Long>onShard(partition -> partition.log().logStartOffset()))
                .isEqualTo(3);
        assertThat(emptied.values()).containsExactly("c", "d", "e");
        assertThat(logStartsOf(2)).content().contains("orders 0 3");
    }

    /// The response promises that the records, which may be personal data, are permanently deleted.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDeletionCompletesOnceItIsDurableOnEveryReplica(int replicas) {
        // given
        var leader = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(replicas == 1 ? new Integer[] {1} : new Integer[] {1, 2});
        AppendResponses.of(leader.produce(true, "a", "b", "c", "d", "e"));

        // when
        var deleted = leader.deleteRecords(4, 10_000).orTimeout(20, TimeUnit.SECONDS).join();

        // then
        assertThat(deleted).isEqualTo(new RecordDeletionResult(4, Errors.NONE));
        for (int node = 1; node <= replicas; node++) {
            assertThat(logStartsOf(node)).content().contains("orders 0 4");
        }
    }

    /// In Kafka, the timeout limits only the wait for followers.
    @ParameterizedTest
    @ValueSource(ints = {0, -1, Integer.MIN_VALUE})
    void aDeletionWithoutFollowersNeedsNoTimeout(int timeoutMs) {
        // given
        var leader = cluster.start(1);
        cluster.createTopic(1);
        AppendResponses.of(leader.produce(true, "a", "b"));
        var tempFile = logStartsOf(1).resolveSibling("log-start-offset-checkpoint.tmp");
        cluster.disk(1).injectError(tempFile, FaultyDisk.TOO_MANY_FILES);

        // when
        var deleted = leader.deleteRecords(1, timeoutMs);
        AppendResponses.of(leader.produce(true, "c"));
        cluster.disk(1).clearError(tempFile);

        // then
        assertThat(deleted.orTimeout(20, TimeUnit.SECONDS).join())
                .isEqualTo(new RecordDeletionResult(1, Errors.NONE));
    }

    @Test
    void aDeletionWaitsWhileTheCheckpointWriteFails() {
        // given
        var leader = cluster.start(1);
        cluster.createTopic(1);
        AppendResponses.of(leader.produce(true, "a", "b"));
        var tempFile = logStartsOf(1).resolveSibling("log-start-offset-checkpoint.tmp");
        cluster.disk(1).injectError(tempFile, FaultyDisk.TOO_MANY_FILES);

        // when
        var late = leader.deleteRecords(1, 50).orTimeout(20, TimeUnit.SECONDS).join();
        var pending = leader.deleteRecords(2, 20_000);
        cluster.disk(1).clearError(tempFile);

        // then
        assertThat(late.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(pending.orTimeout(20, TimeUnit.SECONDS).join())
                .isEqualTo(new RecordDeletionResult(2, Errors.NONE));
    }

    private Path logStartsOf(int node) {
        return cluster.directoryOf(node).resolve("log-start-offset-checkpoint");
    }

    @Test
    void aRemovedReplicaDeletesItsFiles() {
        // given
        var leader = cluster.start(1);
        var follower = cluster.start(2);
        cluster.start(3);
        cluster.createTopic(1, 2);
        AppendResponses.of(leader.produce(true, "a"));

        // when
        cluster.apply(
                new MetadataCommand.AlterReassignments(
                        List.of(
                                new MetadataCommand.Reassignment(
                                        ReplicationTestCluster.TOPIC, 0, List.of(1, 3)))));

        // then
        eventually(() -> assertThat(cluster.metadata().replicas()).containsExactly(1, 3));
        eventually(() -> assertThat(follower.hasPartition()).isFalse());
        assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void theLeaderQuotaThrottlesAnOutOfSyncFollower() {
        // given
        cluster.setQuotas(
                new ReplicationQuotas(
                        _ -> Map.of(LEADER, "0:1"), () -> RATE, () -> UNLIMITED_RATE));

        // when
        long tookMs = catchUpMs(40 * BATCH_BYTES);

        // then
        assertThat(tookMs).isGreaterThanOrEqualTo(2_000); // After a burst of one second.
    }

    @Test
    void theFollowerQuotaThrottlesAnOutOfSyncFollower() {
        // given
        cluster.setQuotas(
                new ReplicationQuotas(
                        _ -> Map.of(FOLLOWER, "*"), () -> UNLIMITED_RATE, () -> RATE));

        // when
        long tookMs = catchUpMs(40 * BATCH_BYTES);

        // then
        assertThat(tookMs).isGreaterThanOrEqualTo(1_500);
    }

    @Test
    void aFollowerOverItsQuotaReceivesNothingUntilTheQuotaIsRaised() {
        // given
        var rate = new AtomicLong(1);
        cluster.setQuotas(
                new ReplicationQuotas(_ -> Map.of(FOLLOWER, "*"), () -> UNLIMITED_RATE, rate::get));
        fillWithoutFollower(80 * BATCH_BYTES);
        var follower = cluster.start(2);
        eventually(() -> assertThat(follower.logEndOffset()).isPositive());
        long received = follower.logEndOffset();
        await().during(Duration.ofSeconds(2)).until(() -> follower.logEndOffset() == received);

        // when
        rate.set(UNLIMITED_RATE);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(received).isLessThan(80);
    }

    @Test
    void unlistedReplicasAreNotThrottled() {
        // given
        cluster.setQuotas(
                new ReplicationQuotas(
                        _ -> Map.of(LEADER, "0:2,1:1", FOLLOWER, "0:1"), () -> 1, () -> 1));

        // when
        long tookMs = catchUpMs(40 * BATCH_BYTES);

        // then
        assertThat(tookMs).isLessThan(60_000); // The throttle would allow 60 bytes.
    }

    private void fillWithoutFollower(int bytes) {
        var leader = cluster.start(1);
        cluster.start(2).close();
        cluster.createTopic(1, 2);
        cluster.fence(2);
        var filler = "x".repeat(BATCH_BYTES);
        for (int written = 0; written < bytes; written += BATCH_BYTES) {
            AppendResponses.of(leader.produce(false, filler));
        }
    }

    private long catchUpMs(int bytes) {
        fillWithoutFollower(bytes);
        long started = System.nanoTime();
        cluster.start(2);
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
    }
}
