package io.moldau.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.replica.ReplicaLogHandle;
import io.moldau.log.LogConfig;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.Outcome.ProducerEpochAssigned;
import io.moldau.metadata.PartitionId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkerSyncTest {
    private static final String ID = "x";

    private final FaultyDisk disk = new FaultyDisk();
    private final CompletableFuture<Void> syncStarted = new CompletableFuture<>();
    private final CompletableFuture<Void> syncsResume = new CompletableFuture<>();
    private TransactionFixture fixture;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture =
                new TransactionFixture(directory, FeatureLevel.NEWEST, disk, LogConfig.defaults());
    }

    @AfterEach
    void close() {
        syncsResume.complete(null);
        fixture.close();
    }

    @Test
    void aMarkerIsConfirmedOnlyAfterItsSync() {
        // given
        var partition = new PartitionId(fixture.store.withTopic("t", 1), 0);
        var outcome = fixture.transactions.initProducer(ID, 60_000, null).join();
        var producer = ((ProducerEpochAssigned) outcome).producer();
        awaitOnShard(ReplicaLogHandle::isReady);
        fixture.store.apply(new AddPartitionsToTxn(ID, producer, List.of(partition), List.of(), 0));
        fixture.appendWithoutCommand(producer, partition);
        awaitOnShard(handle -> handle.log().durableEndOffset() == 1);
        blockSyncs();

        // when
        fixture.store.apply(new EndTransaction(ID, producer, true, false, 0));
        await().until(syncStarted::isDone);
        awaitOnShard(handle -> handle.log().logEndOffset() == 2);

        // then
        assertThat(isConfirmed()).isFalse();
        syncsResume.complete(null);
        await().until(this::isConfirmed);
    }

    private void blockSyncs() {
        disk.observe(call -> {
            if (call.method().equals("force")) {
                syncStarted.complete(null);
                syncsResume.join();
            }
        });
    }

    private boolean isConfirmed() {
        return fixture.store.image().transactions().allMarkersWritten(ID);
    }

    private void awaitOnShard(Predicate<ReplicaLogHandle> condition) {
        var led = fixture.replicaManager.partition(new TopicPartition("t", 0));
        var handle = led.replica().logHandle();
        await().until(() ->
                CompletableFuture.supplyAsync(() -> condition.test(handle), led.shard()).join());
    }
}
