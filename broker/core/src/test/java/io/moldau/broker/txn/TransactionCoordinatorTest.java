package io.moldau.broker.txn;

import static io.moldau.broker.txn.TransactionFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.ProducerEpochAssigned;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCoordinatorTest {
    /// Otherwise a batch that arrives at that moment is rejected with an error that is fatal for
    /// its producer.
    @Test
    void verifiesNoBatchBeforeThePartitionsHaveProcessedTheImage(@TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory)) {
            fixture.store.withTopic("t", 1);
            var outcome = fixture.transactions.initProducer("x", 60_000, null).join();
            var producer = ((ProducerEpochAssigned) outcome).producer();
            var partitions = List.of(new PartitionId(fixture.store.image().topic("t").id(), 0));
            var observed = new ArrayList<Boolean>();
            fixture.beforePartitions =
                    () -> observed.add(fixture.transactions.includes(producer, partitions));

            // when
            fixture.transactions
                    .addToTransaction("x", producer, partitions, List.of(), REQUEST)
                    .join();

            // then
            assertThat(observed).containsExactly(false);
            assertThat(fixture.transactions.includes(producer, partitions)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void registersATransactionThatAnOlderLeaderStartedWithoutACommand(
            int level, @TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory, 4)) {
            var kept = new PartitionId(fixture.store.withTopic("t", 1), 0);
            var deleted = new PartitionId(fixture.store.withTopic("u", 1), 0);
            var producer = afterOneTransaction(fixture, "x", List.of(kept, deleted));
            afterOneTransaction(fixture, "idle", List.of(kept));
            fixture.appendWithoutCommand(producer, kept);
            fixture.appendWithoutCommand(producer, deleted);
            fixture.store.apply(new DeleteTopic(deleted.topicId()));
            fixture.store.apply(new RaiseFeatureLevel(fixture.store.image().clusterId(), level));

            // when
            fixture.transactions.start();

            // then
            await().until(() -> fixture.transactions.includes(producer, List.of(kept)));
            assertThat(fixture.store.image().transactions().get("idle").open()).isNull();
        }
    }

    /// A producer that keeps its epoch may have aborted these records, and committed a later
    /// transaction in other partitions.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatsALostCommitMarkerOnlyIfTheEpochIdentifiesTheTransaction(
            boolean bumpsEpoch, @TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory)) {
            var withoutMarker = new PartitionId(fixture.store.withTopic("t", 1), 0);
            var other = new PartitionId(fixture.store.withTopic("u", 1), 0);
            var outcome = fixture.transactions.initProducer("x", 60_000, null).join();
            var producer = ((ProducerEpochAssigned) outcome).producer();
            fixture.appendWithoutCommand(producer, withoutMarker);
            fixture.transactions
                    .addToTransaction("x", producer, List.of(other), List.of(), REQUEST)
                    .join();
            fixture.transactions.end("x", producer, true, bumpsEpoch, REQUEST).join();
            await().until(() ->
                    fixture.replicaManager.image().transactions().allMarkersWritten("x"));
            var partition = fixture.replicaManager.partition(new TopicPartition("t", 0));

            // when
            var marker =
                    CompletableFuture.supplyAsync(
                            () -> {
                                partition.endOrphanedTransactions();
                                return markerAt(partition.log(), 1);
                            },
                            partition.shard());

            // then
            assertThat(marker.join().isCommit()).isEqualTo(bumpsEpoch);
        }
    }

    private static TxnEndMarker markerAt(PartitionLog log, long offset) {
        var slice = log.readWhole(offset, 1_000).slice();
        var bytes = ByteBuffer.allocate(slice.length());
        slice.readFully(bytes);
        slice.release();
        return TxnEndMarker.read(bytes.flip(), 0).orElseThrow();
    }

    @Test
    void requiresACommandForAnExpectedPartitionAtLevel4(@TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory, 4)) {
            var partitions = List.of(new PartitionId(fixture.store.withTopic("t", 1), 0));
            var producer = afterOneTransaction(fixture, "x", partitions);

            // when
            var openOnEntry =
                    new TxnPartitionVerifier(fixture.transactions)
                            .verify(
                                    "x",
                                    producer,
                                    partitions,
                                    true,
                                    0,
                                    (_, _) -> () -> {},
                                    REQUEST,
                                    _ ->
                                            CompletableFuture.completedFuture(
                                                    fixture.store
                                                            .image()
                                                            .transactions()
                                                            .get("x")
                                                            .open()));

            // then
            assertThat(openOnEntry.join()).isNotNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsABatchWhoseProducerIdBelongsToAnotherTransactionalId(
            boolean addsPartitions, @TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory)) {
            var partitions = List.of(new PartitionId(fixture.store.withTopic("t", 1), 0));
            fixture.transactions.initProducer("mine", 60_000, null).join();
            var theirs =
                    ((ProducerEpochAssigned)
                                    fixture.transactions
                                            .initProducer("theirs", 60_000, null)
                                            .join())
                            .producer();
            fixture.transactions
                    .addToTransaction("theirs", theirs, partitions, List.of(), REQUEST)
                    .join();

            // when
            var error =
                    new TxnPartitionVerifier(fixture.transactions)
                            .verify(
                                    "mine",
                                    theirs,
                                    partitions,
                                    addsPartitions,
                                    0,
                                    (_, _) -> () -> {},
                                    REQUEST,
                                    result -> CompletableFuture.completedFuture(result.error()));

            // then
            assertThat(error.join()).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
    }

    /// The fixture's check interval is far longer than the test.
    @Test
    void abortsATransactionSoonAfterItsTimeoutWhateverTheCheckInterval(@TempDir Path directory) {
        // given
        try (var fixture = new TransactionFixture(directory)) {
            var partitions = List.of(new PartitionId(fixture.store.withTopic("t", 1), 0));
            var producer =
                    ((ProducerEpochAssigned) fixture.transactions.initProducer("x", 1, null).join())
                            .producer();
            fixture.transactions
                    .addToTransaction("x", producer, partitions, List.of(), REQUEST)
                    .join();

            // when
            fixture.transactions.start();

            // then
            await().until(() -> !fixture.transactions.includes(producer, partitions));
        }
    }

    private static ProducerEpoch afterOneTransaction(
            TransactionFixture fixture, String id, List<PartitionId> partitions) {
        var first =
                ((ProducerEpochAssigned) fixture.transactions.initProducer(id, 60_000, null).join())
                        .producer();
        fixture.transactions.addToTransaction(id, first, partitions, List.of(), REQUEST).join();
        return ((ProducerEpochAssigned)
                        fixture.transactions.end(id, first, true, true, REQUEST).join())
                .producer();
    }

    @Test
    void expiresAnIdleIdAndKeepsOneWithAnOpenTransaction(@TempDir Path directory) {
        try (var fixture = new TransactionFixture(directory)) {
            // given
            var partitions = List.of(new PartitionId(fixture.store.withTopic("t", 1), 0));
            fixture.store.withTopic("__transaction_state", 1);
            var open =
                    ((ProducerEpochAssigned)
                                    fixture.transactions.initProducer("open", 600_000, null).join())
                            .producer();
            fixture.transactions
                    .addToTransaction("open", open, partitions, List.of(), REQUEST)
                    .join();
            var idle = afterOneTransaction(fixture, "idle", partitions);
            fixture.limits = new TransactionLimits(900_000, 1, 1_000_000, 10);

            // when
            fixture.transactions.start();

            // then
            await().until(() -> fixture.store.image().transactions().get("idle") == null);
            assertThat(fixture.transactions.includes(open, partitions)).isTrue();
            assertThat(
                            fixture.transactions
                                    .addToTransaction("idle", idle, partitions, List.of(), REQUEST)
                                    .join())
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            rejected ->
                                    assertThat(rejected.error())
                                            .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING));
        }
    }
}
