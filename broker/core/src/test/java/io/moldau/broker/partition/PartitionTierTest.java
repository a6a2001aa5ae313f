package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.partition.fetch.FetchJob;
import io.moldau.broker.replica.PartitionView;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a tiered partition whose offsets 0 to 9 are only remote, on a node without a store.
class PartitionTierTest {
    private static final RemoteSegment SEGMENT =
            RemoteSegment.newBuilder().setEndOffset(10).build();
    private static final TieredLog TIER =
            TieredLog.newBuilder().setEndOffset(10).setOldest(SEGMENT).setNewest(SEGMENT).build();

    @TempDir Path directory;
    private ReplicaManagerFixture fixture;
    private Partition partition;

    @BeforeEach
    void createPartition() {
        fixture = new ReplicaManagerFixture(directory);
        fixture.createTopic(
                "orders",
                1,
                LogConfig.of(
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "local.retention.ms",
                                "3600000",
                                "retention.ms",
                                "-1",
                                "write.caching", // An append then completes within its task.
                                "true")));
        partition = fixture.partition("orders", 0);
        publish(TIER, 1);
        assertThat(CompletableFuture.supplyAsync(this::appendOldRecord, partition::execute).join())
                .isInstanceOf(AppendResult.Appended.class);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// Does what the metadata thread does, which may be in the middle of a task of the shard.
    private void publish(TieredLog tier, int leaderEpoch) {
        var view = partition.replica().view();
        var replicas = view.image().replicas();
        var image =
                new PartitionImage(
                        view.image().leader(),
                        leaderEpoch,
                        leaderEpoch,
                        replicas,
                        replicas,
                        List.of(),
                        List.of());
        partition.applyMetadata(new PartitionView(image, view.nodes(), 1, false, tier, 0, null));
    }

    private <T> T onShard(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, partition.shard()).join();
    }

    private AppendResult appendOldRecord() {
        var result = new CompletableFuture<AppendResult>();
        partition.append(
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1_000, new byte[1]))
                        .buffer(),
                new AppendOptions(true, 1_000, false),
                result::complete);
        return result.resultNow();
    }

    private FetchItem fetch(long offset) {
        var item = new FetchItem(partition, offset, 1_000, -1);
        FetchItems.read(item);
        FetchItems.release(item);
        return item;
    }

    @Test
    void startOffsetThatMovesDuringAReadDoesNotMakeRemoteRecordsLookMissing() {
        var remote =
                onShard(() -> {
                    long start = partition.tier().startOffset(partition.log());
                    publish(TIER.toBuilder().setStartOffset(5).build(), 1);
                    return partition.tier().remoteAt(partition.log(), start);
                });

        assertThat(remote).isEqualTo(TIER);
        assertThat(onShard(() -> fetch(0).error())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void appendIsRejectedUntilTheLogContinuesTheAdoptedSegments() {
        publish(TIER.toBuilder().setAdopting(true).build(), 1);

        var result =
                onShard(() -> {
                    publish(TIER.toBuilder().setEndOffset(50).build(), 2);
                    return appendOldRecord();
                });

        assertThat(result).isInstanceOf(AppendResult.Rejected.class);
        assertThat(((AppendResult.Appended) onShard(this::appendOldRecord)).lastOffset())
                .isEqualTo(50);
    }

    @Test
    void offsetsBeyondTheLocalLogAreNotOutOfRangeDuringAnAdoption() {
        publish(TIER.toBuilder().setAdopting(true).build(), 1);

        assertThat(onShard(() -> fetch(40).error())).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
        assertThat(onShard(partition::isHighWatermarkCurrent)).isFalse();
        assertThat(
                        onShard(() ->
                                        List.of(
                                                partition
                                                        .tier()
                                                        .visibleEndFor(partition.log(), 1, 1)))
                                .getFirst())
                .isCompletedExceptionally();
    }

    @Test
    void failureOfTheStoreIsReportedOnlyAfterTheFetchHasWaited() {
        var timers = new ArrayList<Runnable>();
        var item = new FetchItem(partition, 0, 1_000, -1);
        var response =
                new FetchJob(
                                List.of(item),
                                1,
                                500,
                                this,
                                (_, task) -> {
                                    timers.add(task);
                                    return () -> {};
                                })
                        .start();

        assertThat(onShard(response::isDone)).isFalse();
        timers.getFirst().run();

        assertThat(response.join().getFirst().error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void commitDoesNotRollASegmentWithOldTimestamps() {
        publish(TIER.toBuilder().setNextNumber(1).build(), 1);

        assertThat(onShard(() -> partition.log().segmentCount())).isOne();
        onShard(partition::maintain);
        assertThat(onShard(() -> partition.log().segmentCount())).isEqualTo(2);
    }
}
