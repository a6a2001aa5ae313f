package io.moldau.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome.ProducerBegun;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCoordinatorTest {
    /// Otherwise a batch that arrives at that moment is rejected with an error that is fatal for
    /// its producer.
    @Test
    void letsNoBatchPassBeforeThePartitionsKnowOfTheTransaction(@TempDir Path folder) {
        // given
        try (var rig = new TransactionRig(folder)) {
            rig.store.withTopic("t", 1);
            var begun = rig.transactions.begin("x", 60_000, null).join();
            var producer = ((ProducerBegun) begun).producer();
            var partitions = List.of(new PartitionId(rig.store.image().topic("t").id(), 0));
            var meanwhile = new ArrayList<Boolean>();
            rig.beforePartitions =
                    () -> meanwhile.add(rig.transactions.includes(producer, partitions));

            // when
            rig.transactions.join("x", producer, partitions, List.of()).join();

            // then
            assertThat(meanwhile).containsExactly(false);
            assertThat(rig.transactions.includes(producer, partitions)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void registersATransactionThatAnOlderLeaderStartedWithoutACommand(
            int level, @TempDir Path folder) {
        // given
        try (var rig = new TransactionRig(folder, 4)) {
            var kept = new PartitionId(rig.store.withTopic("t", 1), 0);
            var deleted = new PartitionId(rig.store.withTopic("u", 1), 0);
            var producer = afterOneTransaction(rig, "x", List.of(kept, deleted));
            afterOneTransaction(rig, "idle", List.of(kept));
            rig.appendWithoutCommand(producer, kept);
            rig.appendWithoutCommand(producer, deleted);
            rig.store.apply(new DeleteTopic(deleted.topicId()));
            rig.store.apply(new RaiseFeatureLevel(rig.store.image().clusterId(), level));

            // when
            rig.transactions.start();

            // then
            await().until(() -> rig.transactions.includes(producer, List.of(kept)));
            assertThat(rig.store.image().transactions().get("idle").open()).isNull();
        }
    }

    @Test
    void requiresACommandForAnExpectedPartitionAtLevel4(@TempDir Path folder) {
        // given
        try (var rig = new TransactionRig(folder, 4)) {
            var partitions = List.of(new PartitionId(rig.store.withTopic("t", 1), 0));
            var producer = afterOneTransaction(rig, "x", partitions);

            // when
            var openOnEntry =
                    new TransactionGate(rig.transactions)
                            .enter(
                                    "x",
                                    producer,
                                    partitions,
                                    true,
                                    _ ->
                                            CompletableFuture.completedFuture(
                                                    rig.store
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
            boolean joins, @TempDir Path folder) {
        // given
        try (var rig = new TransactionRig(folder)) {
            var partitions = List.of(new PartitionId(rig.store.withTopic("t", 1), 0));
            rig.transactions.begin("mine", 60_000, null).join();
            var theirs =
                    ((ProducerBegun) rig.transactions.begin("theirs", 60_000, null).join())
                            .producer();
            rig.transactions.join("theirs", theirs, partitions, List.of()).join();

            // when
            var error =
                    new TransactionGate(rig.transactions)
                            .enter(
                                    "mine",
                                    theirs,
                                    partitions,
                                    joins,
                                    CompletableFuture::completedFuture);

            // then
            assertThat(error.join()).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
    }

    /// The fixture's check interval is far longer than the test.
    @Test
    void abortsATransactionSoonAfterItsTimeoutWhateverTheCheckInterval(@TempDir Path folder) {
        // given
        try (var rig = new TransactionRig(folder)) {
            var partitions = List.of(new PartitionId(rig.store.withTopic("t", 1), 0));
            var producer = ((ProducerBegun) rig.transactions.begin("x", 1, null).join()).producer();
            rig.transactions.join("x", producer, partitions, List.of()).join();

            // when
            rig.transactions.start();

            // then
            await().until(() -> !rig.transactions.includes(producer, partitions));
        }
    }

    private static ProducerEpoch afterOneTransaction(
            TransactionRig rig, String id, List<PartitionId> partitions) {
        var first = ((ProducerBegun) rig.transactions.begin(id, 60_000, null).join()).producer();
        rig.transactions.join(id, first, partitions, List.of()).join();
        return ((ProducerBegun) rig.transactions.end(id, first, true, true).join()).producer();
    }
}
