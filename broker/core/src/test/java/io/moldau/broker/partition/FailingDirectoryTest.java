package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.cluster.LogDirs;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskMonitor;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with two data directories, one of which fails or fills up.
class FailingDirectoryTest {
    private static final String TOPIC = "orders";

    @TempDir Path root;
    private final FaultyDisk disk = new FaultyDisk();
    private List<DataDir> dirs;
    private ReplicaManagerFixture fixture;
    private DiskMonitor watch;

    @BeforeEach
    void open() {
        dirs = List.of(dir("a"), dir("b"));
        fixture = new ReplicaManagerFixture(dirs);
        fixture.createTopic(TOPIC, 4);
        for (int i = 0; i < 4; i++) {
            assertThat(produce(i, "first")).isEqualTo(Errors.NONE);
        }
        watch =
                DiskMonitor.start(
                        dirs,
                        Clock.system(),
                        () -> true,
                        fixture.replicaManager()::onDiskStateChanged,
                        _ -> {});
    }

    private DataDir dir(String name) {
        var logs = LogDirectory.open(root.resolve(name), disk, Clock.system(), 64);
        return DataDir.of(logs, disk, new DiskSpaceThresholds(1_000, 500, 1_250), 0);
    }

    @AfterEach
    void close() {
        watch.close();
        fixture.close();
        dirs.forEach(DataDir::close);
    }

    private Errors produce(int index, String value) {
        return produce(fixture.partition(TOPIC, index), value);
    }

    private static Errors produce(Partition partition, String value) {
        var response = new CompletableFuture<AppendResult>();
        var batch = ReplicaManagerFixture.batch(value);
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch, new AppendOptions(true, 1_000, false), response::complete));
        var result = response.orTimeout(20, TimeUnit.SECONDS).join();
        return result instanceof AppendResult.Rejected rejected ? rejected.error() : Errors.NONE;
    }

    private Errors read(int index) {
        var partition = fixture.partition(TOPIC, index);
        var item = new FetchItem(partition, 0, 1 << 20, -1);
        CompletableFuture.runAsync(() -> FetchItems.read(item), partition.shard())
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
        var error = item.error();
        var slice = item.takeSlice(1 << 20, true);
        if (slice != null) {
            slice.release();
        }
        return error;
    }

    private boolean isInDirectory(int index, String name) {
        var dir =
                fixture.replicaManager().logManager().directoryOf(new TopicPartition(TOPIC, index));
        return dir.root().endsWith(name);
    }

    private long partitionCount(String name) {
        return fixture.replicaManager().all().stream()
                .filter(partition -> partition.name().topic().equals(name))
                .count();
    }

    @Test
    void newPartitionsGoToTheDirectoryWithTheFewestPartitions() {
        assertThat(List.of(0, 1, 2, 3)).filteredOn(i -> isInDirectory(i, "a")).hasSize(2);
    }

    @Test
    void aDirectoryThatFailsTakesItsOwnPartitionsOfflineAndNoOthers() throws Exception {
        disk.injectError(root.resolve("a"), FaultyDisk.IO_ERROR);

        for (int i = 0; i < 4; i++) {
            assertThat(produce(i, "second"))
                    .as("partition %s", i)
                    .isEqualTo(isInDirectory(i, "a") ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE);
        }

        eventually(() -> {
            assertThat(dirs.getFirst().isOnline()).isFalse();
            for (int i = 0; i < 4; i++) {
                assertThat(read(i))
                        .isEqualTo(
                                isInDirectory(i, "a") ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE);
            }
        });
        var views = LogDirs.of(fixture.replicaManager(), List::of).describe(_ -> true).get();
        assertThat(views.getFirst().failure()).contains("offline").contains(FaultyDisk.IO_ERROR);
        assertThat(views.getFirst().partitions()).isEmpty();
        assertThat(views.getLast().failure()).isNull();
        assertThat(views.getLast().partitions()).hasSize(2);
    }

    @Test
    void aNewPartitionGoesToTheHealthyDirectory() {
        disk.injectError(root.resolve("a"), FaultyDisk.IO_ERROR);
        dirs.getFirst().requestProbe();
        eventually(() -> assertThat(dirs.getFirst().isOnline()).isFalse());

        fixture.createTopic("late", 3);

        for (int i = 0; i < 3; i++) {
            assertThat(produce(fixture.partition("late", i), "x")).isEqualTo(Errors.NONE);
        }
        assertThat(partitionCount("late")).isEqualTo(3);
    }

    @Test
    void acknowledgedRecordsSurviveADiskFailure() {
        disk.injectError(root.resolve("a"), FaultyDisk.IO_ERROR);
        int index = isInDirectory(0, "a") ? 0 : 1;
        assertThat(isInDirectory(index, "a")).isTrue();
        produce(index, "rejected");
        eventually(() -> assertThat(dirs.getFirst().isOnline()).isFalse());

        disk.clearError(root.resolve("a"));

        eventually(() -> assertThat(produce(index, "second")).isEqualTo(Errors.NONE));
        long end =
                CompletableFuture.supplyAsync(
                                () -> fixture.partition(TOPIC, index).log().logEndOffset(),
                                fixture.partition(TOPIC, index).shard())
                        .join();
        assertThat(end).isEqualTo(2);
    }

    @Test
    void aFullDiskRejectsOnlyProduceRequests() {
        disk.setUsable(900);
        eventually(() -> assertThat(produce(0, "more")).isEqualTo(Errors.KAFKA_STORAGE_ERROR));

        assertThat(read(0)).isEqualTo(Errors.NONE);
        var partition = fixture.partition(TOPIC, 0);
        var deleted = new CompletableFuture<RecordDeletionResult>();
        partition
                .shard()
                .execute(() -> partition.recordDeleter().delete(1, 1_000, deleted::complete));
        assertThat(deleted.orTimeout(20, TimeUnit.SECONDS).join().error()).isEqualTo(Errors.NONE);

        disk.setUsable(5_000);
        eventually(() -> assertThat(produce(0, "more")).isEqualTo(Errors.NONE));
    }

    /// The free space check had reported enough space, so the file may contain a partial batch.
    @Test
    void anAppendThatRunsOutOfSpaceFailsAndTheLogStaysReadable() {
        disk.injectError(root.resolve("a"), FaultyDisk.FULL);
        int index = isInDirectory(0, "a") ? 0 : 1;

        assertThat(produce(index, "more")).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        assertThat(read(index)).isEqualTo(Errors.NONE);
        assertThat(fixture.partition(TOPIC, index).isOffline()).isFalse();
    }

    @Test
    void runningOutOfFileDescriptorsFailsOneAppendAndTakesNothingOffline() {
        disk.injectError(root.resolve("a"), FaultyDisk.TOO_MANY_FILES);
        int index = isInDirectory(0, "a") ? 0 : 1;
        assertThat(produce(index, "more")).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        disk.clearError(root.resolve("a"));

        assertThat(produce(index, "more")).isEqualTo(Errors.NONE);
        assertThat(fixture.partition(TOPIC, index).isOffline()).isFalse();
    }
}
