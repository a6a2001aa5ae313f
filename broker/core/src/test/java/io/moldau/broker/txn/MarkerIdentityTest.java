package io.moldau.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.Outcome.ProducerEpochAssigned;
import io.moldau.metadata.PartitionId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkerIdentityTest {
    private static final String ID = "x";

    /// The producer keeps its epoch. The coordinator's clock stands still, ahead of the leader's.
    @ParameterizedTest
    @ValueSource(ints = {19, FeatureLevel.NEWEST})
    void theMarkersOfACommitCarryItsTimeOnceAllNodesKnowIt(int level, @TempDir Path directory) {
        try (var fixture = new TransactionFixture(directory, level)) {
            var topicId = fixture.store.withTopic("t", 2);
            var partitions = List.of(new PartitionId(topicId, 0), new PartitionId(topicId, 1));
            var outcome = fixture.transactions.initProducer(ID, 60_000, null).join();
            var producer = ((ProducerEpochAssigned) outcome).producer();
            long nowMs = System.currentTimeMillis() + 600_000;

            for (int offset = 0; offset < 2; offset++) {
                fixture.store.apply(
                        new AddPartitionsToTxn(ID, producer, partitions, List.of(), nowMs));
                fixture.store.apply(new EndTransaction(ID, producer, true, false, nowMs));
                await().until(() -> fixture.store.image().transactions().allMarkersWritten(ID));

                long decidedMs = level == 19 ? 0 : nowMs + offset + 1;
                for (int partition = 0; partition < 2; partition++) {
                    var batch = read(fixture, partition, offset);
                    assertThat(TxnEndMarker.read(batch, 0))
                            .contains(
                                    new TxnEndMarker(
                                            producer.producerId(),
                                            producer.epoch(),
                                            0,
                                            true,
                                            decidedMs));
                    assertThat(BatchLayout.maxTimestamp(batch, 0))
                            .isGreaterThanOrEqualTo(decidedMs);
                }
            }
        }
    }

    private static ByteBuffer read(TransactionFixture fixture, int index, long offset) {
        var partition = fixture.replicaManager.partition(new TopicPartition("t", index));
        var read =
                CompletableFuture.supplyAsync(
                                () -> partition.log().readWhole(offset, 1), partition::execute)
                        .join();
        var batch = ByteBuffer.allocate(read.sizeBytes());
        read.slice().readFully(batch);
        read.slice().release();
        return batch.flip();
    }
}
