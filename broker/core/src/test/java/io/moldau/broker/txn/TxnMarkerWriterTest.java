package io.moldau.broker.txn;

import static io.moldau.broker.txn.TransactionFixture.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.Outcome.ProducerEpochAssigned;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A producer that keeps its epoch has committed a transaction. Its marker is written, and the
/// report of that is held.
class TxnMarkerWriterTest {
    private static final String ID = "x";

    private TransactionFixture fixture;
    private PartitionId partition;
    private ProducerEpoch producer;

    @BeforeEach
    void commitATransaction(@TempDir Path directory) {
        fixture = new TransactionFixture(directory);
        partition = new PartitionId(fixture.store.withTopic("t", 1), 0);
        var outcome = fixture.transactions.initProducer(ID, 60_000, null).join();
        producer = ((ProducerEpochAssigned) outcome).producer();
        fixture.store.hold();
        begin();
        end(true);
        await().until(() -> fixture.store.heldCount() == 1);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void begin() {
        fixture.store.apply(new AddPartitionsToTxn(ID, producer, List.of(partition), List.of(), 0));
    }

    private void end(boolean isCommit) {
        fixture.store.apply(new EndTransaction(ID, producer, isCommit, false, 0));
    }

    /// Waits for the tasks of the partition's shard.
    private boolean isOpenInLog() {
        var replica = fixture.replicaManager.partition(new TopicPartition("t", 0));
        return CompletableFuture.supplyAsync(
                        () -> replica.hasOpenTransaction(producer), replica::execute)
                .join();
    }

    @Test
    void theReportOfAFormerLeaderDoesNotCountForTheNextTransaction() {
        fixture.store.fence(NODE);
        fixture.store.apply(new ConfirmTxnMarkers(List.of(new TxnMarker(producer, partition))));
        begin();
        end(false);

        fixture.store.release();

        assertThat(fixture.store.image().transactions().allMarkersWritten(ID)).isFalse();
    }

    @Test
    void aReportWithAnUnknownOutcomeIsNotRepeatedWhileItMayStillBeApplied() {
        fixture.store.failInFlight();
        fixture.transactions.onImageChanged(ClusterImage.empty(), fixture.store.image());
        assertThat(isOpenInLog()).isFalse();

        fixture.store.release();

        assertThat(fixture.store.applied())
                .filteredOn(ConfirmTxnMarkers.class::isInstance)
                .hasSize(1);
    }

    @Test
    void aLostReportIsRepeated() {
        fixture.store.dropInFlight();
        fixture.store.failBarriers();
        fixture.store.release();

        fixture.transactions.start();

        await().until(() -> fixture.store.image().transactions().allMarkersWritten(ID));
    }

    @Test
    void aDelayedTaskDoesNotEndTheNextTransaction() {
        var earlier = fixture.store.image();
        fixture.store.release();
        begin();
        fixture.appendWithoutCommand(producer, partition);

        fixture.transactions.onImageChanged(ClusterImage.empty(), earlier);

        assertThat(isOpenInLog()).isTrue();
    }
}
