package io.moldau.log.directory;

import static io.moldau.log.batch.TestBatches.batchOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.DiskOperation;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendMode;
import io.moldau.log.FailingDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class CleanShutdownTest {
    private static final int LOGS = CleanShutdown.FILE_SYSTEM_SYNC_LOGS_MIN;
    private static final Path ROOT = Path.of("/data");

    private final SimDisk disk = new SimDisk(1).mount(ROOT).with(DiskFault.SEPARATE_DIRECTORIES);
    private int syncs;

    private static PartitionLog log(LogDirectory directory, int index) {
        return directory.openLog(
                new TopicPartition("t", index), new Uuid(1, 2), LogConfig.defaults());
    }

    private static LogDirectory written(Path root, Disk disk) {
        var directory = LogDirectory.open(root, disk, Clock.system(), 100);
        for (int i = 0; i < LOGS; i++) {
            log(directory, i).append(batchOf(3), AppendMode.CLIENT, 7, System.currentTimeMillis());
        }
        return directory;
    }

    private static void assertIntact(Path root, Disk disk) {
        var directory = LogDirectory.open(root, disk, Clock.system(), 100);
        assertThat(directory.cleanShutdown()).isTrue();
        for (int i = 0; i < LOGS; i++) {
            assertThat(directory.latestEpoch(new TopicPartition("t", i))).isEqualTo(7);
            assertThat(log(directory, i).logEndOffset()).isEqualTo(3);
        }
        assertThat(directory.strayCount()).isZero();
        directory.abandon();
    }

    private void countSyncs() {
        disk.ignoring((operation, _) -> {
            syncs +=
                    operation == DiskOperation.FORCE || operation == DiskOperation.SYNC_DIRECTORY
                            ? 1
                            : 0;
            return false;
        });
    }

    @Test
    void recoveredLogsWithoutNewRecordsNeedNoSyncOfTheirOwn() {
        written(ROOT, disk).closeOn(Runnable::run);
        CleanShutdown.deleteMarker(disk, ROOT);
        var directory = LogDirectory.open(ROOT, disk, Clock.system(), 100);
        for (int i = 0; i < LOGS; i++) {
            assertThat(log(directory, i).logEndOffset()).isEqualTo(3);
        }
        countSyncs();

        directory.closeOn(Runnable::run);

        assertThat(syncs).isLessThanOrEqualTo(20);
        disk.crash();
        assertIntact(ROOT, disk);
    }

    @Test
    void manyLogsSurviveAPowerFailureWithOneSyncEach() {
        var directory = written(ROOT, disk);
        countSyncs();

        directory.closeOn(Runnable::run);

        assertThat(syncs).isBetween(LOGS, LOGS + 20);
        disk.crash();
        assertIntact(ROOT, disk);
    }

    @Test
    void eachFileIsSyncedIfTheFileSystemCannotBe() {
        var directory = written(ROOT, new FailingDisk(disk));

        directory.closeOn(Runnable::run);

        disk.crash();
        assertIntact(ROOT, disk);
    }

    @Test
    void aWriteErrorThatOnlyASegmentReportsPreventsTheMarker() {
        var directory = written(ROOT, disk);
        disk.failSyncs(1, ".log");

        directory.closeOn(Runnable::run);

        assertThat(CleanShutdown.hasMarker(disk, ROOT)).isFalse();
    }
}
