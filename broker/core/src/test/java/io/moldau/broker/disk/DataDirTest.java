package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.DiskErrorType;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirTest {
    private static final DiskSpaceThresholds THRESHOLDS =
            new DiskSpaceThresholds(1_000_000, 500_000, 1_250_000);
    private static final int RESERVE = 200_000;

    @TempDir Path root;
    private final FaultyDisk disk = new FaultyDisk();
    private DataDir dir;
    private long nowMs;

    @BeforeEach
    void open() {
        dir =
                DataDir.of(
                        LogDirectory.open(root, disk, Clock.system(), 8),
                        disk,
                        THRESHOLDS,
                        RESERVE);
    }

    @AfterEach
    void close() {
        disk.clearError(root);
        dir.close();
    }

    private boolean checkAfter(long elapsedMs) {
        nowMs += elapsedMs;
        return dir.check(nowMs);
    }

    @Test
    void reportsEachSpaceLevelChangeOnce() {
        assertThat(checkAfter(0)).isFalse();

        disk.setUsable(999_999);
        assertThat(checkAfter(1_000)).isTrue();
        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.LOW);
        assertThat(dir.problem()).contains("nearly full").contains(root.toString());
        assertThat(checkAfter(1_000)).isFalse();

        disk.setUsable(1_250_000);
        assertThat(checkAfter(1_000)).isTrue();
        assertThat(dir.problem()).isEmpty();
    }

    /// A fast producer can write a lot in the second between two checks.
    @Test
    void writtenBytesCountBeforeTheNextCheck() {
        disk.setUsable(1_500_000);
        checkAfter(0);

        dir.onWritten(400_000);
        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.ENOUGH);
        dir.onWritten(200_000);

        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.LOW);
        assertThat(checkAfter(10)).isFalse(); // LOW was a false estimate and never reported.
        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.ENOUGH);
    }

    @Test
    void outOfSpaceErrorTemporarilyOverridesReportedFreeSpace() {
        checkAfter(0);

        dir.onFull();

        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.CRITICAL);
        assertThat(checkAfter(10)).isTrue();
        checkAfter(9_000);
        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.CRITICAL);
        checkAfter(2_000);
        assertThat(dir.diskSpaceLevel()).isEqualTo(DiskSpaceLevel.ENOUGH);
    }

    @Test
    void releasesReserveWhenFullAndReallocatesItWithEnoughSpace() throws IOException {
        var reserve = root.resolve(".reserve");
        checkAfter(0);
        dir.allocateReserve();
        assertThat(Files.size(reserve)).isEqualTo(RESERVE);

        disk.setUsable(400_000);
        checkAfter(1_000);
        assertThat(reserve).exists();
        disk.setUsable(200_000);
        checkAfter(1_000);
        assertThat(reserve).doesNotExist();

        disk.setUsable(1_300_000);
        checkAfter(1_000);
        dir.allocateReserve();
        assertThat(reserve).doesNotExist();
        disk.setUsable(1_500_000);
        checkAfter(1_000);
        dir.allocateReserve();
        assertThat(reserve).exists();
    }

    @Test
    void failedProbeTakesDirectoryOfflineUntilARetrySucceeds() {
        checkAfter(0);
        disk.injectError(root, FaultyDisk.IO_ERROR);
        dir.requestProbe();

        assertThat(checkAfter(10)).isTrue();
        assertThat(dir.isOnline()).isFalse();
        assertThat(dir.problem()).contains("offline").contains(FaultyDisk.IO_ERROR);

        disk.clearError(root);
        assertThat(checkAfter(1_000)).isFalse();
        assertThat(checkAfter(5_000)).isTrue();
        assertThat(dir.isOnline()).isTrue();
    }

    @Test
    void successfulProbeKeepsDirectoryOnline() {
        checkAfter(0);
        dir.requestProbe();

        assertThat(checkAfter(10)).isFalse();

        assertThat(dir.isOnline()).isTrue();
        assertThat(root.resolve(".probe")).doesNotExist();
    }

    @Test
    void tooManyOpenFilesKeepsDirectoryOnline() {
        checkAfter(0);
        disk.injectError(root.resolve(".probe"), FaultyDisk.TOO_MANY_FILES);
        dir.requestProbe();

        checkAfter(10);

        assertThat(dir.isOnline()).isTrue();
    }

    /// Some file systems report a full disk with other errors.
    @Test
    void unknownErrorWithoutFreeSpaceIsClassifiedAsFull() {
        var error = new UncheckedIOException(new IOException("Structure needs cleaning"));

        assertThat(dir.classify(error)).isEqualTo(DiskErrorType.FAILED);
        disk.setUsable(4_096);
        assertThat(dir.classify(error)).isEqualTo(DiskErrorType.FULL);
    }
}
