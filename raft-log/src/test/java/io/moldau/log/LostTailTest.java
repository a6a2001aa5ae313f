package io.moldau.log;

import static io.moldau.log.LogFixture.ORDERS;
import static io.moldau.log.LogFixture.ORDERS_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.StrayRecords;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logs that lose their last records in a power failure, or to another leader.
class LostTailTest {
    @TempDir Path root;

    /// Loses the second of two unflushed batches just after the high watermark's checkpoint.
    private LogDirectory openAfterLoss() throws IOException {
        var fixture = LogFixture.on(root);
        fixture.append(2, 5);
        fixture.log.updateHighWatermark(10);
        fixture.directory().checkpointHighWatermarks();
        fixture.directory().abandon();
        try (var segment =
                FileChannel.open(
                        root.resolve("orders-0/00000000000000000000.log"),
                        StandardOpenOption.WRITE)) {
            segment.truncate(segment.size() / 2);
        }
        return LogDirectory.open(root, Clock.system(), 16);
    }

    @Test
    void unflushedRecordsThatAPowerFailureLosesAreNoCorruption() throws IOException {
        try (var directory = openAfterLoss()) {
            directory.expectLostRecords();

            var log = directory.openLog(ORDERS, ORDERS_ID, LogConfig.defaults());

            assertThat(log.logEndOffset()).isEqualTo(5);
            assertThat(log.recoveryLoss().truncated()).isNull();
        }
    }

    @Test
    void theSameLossIsCorruptionAfterAKill() throws IOException {
        try (var directory = openAfterLoss()) {
            var log = directory.openLog(ORDERS, ORDERS_ID, LogConfig.defaults());

            assertThat(log.recoveryLoss().truncated().reason()).contains("committed records");
        }
    }

    @Test
    void aCopyHasTheTruncatedRecordsOfAllSegmentsAlsoAfterARestart() throws IOException {
        try (var fixture = LogFixture.on(root)) {
            fixture.append(3, 2);
            fixture.log.roll();
            fixture.append(2, 2);

            fixture.directory().truncatedCopies().keep(fixture.log, 2, true);
            fixture.log.truncateTo(2);

            fixture.append(5, 1);
            fixture.directory().sweepAll();
            fixture.reopenCleanly();
            var copy = fixture.directory().truncatedCopies().all().getFirst();
            var offsets = new ArrayList<Long>();
            assertThat(
                            StrayRecords.read(
                                    copy.path(), 0, (record, _) -> offsets.add(record.offset())))
                    .isEmpty();
            assertThat(offsets).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
            assertThat(copy.topicId()).isEqualTo(ORDERS_ID);
            assertThat(copy.obsoleteFrom()).isEqualTo(2);

            fixture.directory().truncatedCopies().removeIf(_ -> true);
            assertThat(fixture.directory().strays()).isEmpty();
        }
    }

    @Test
    void aFullDiskPreventsOnlyTheCopy() {
        var disk = new SimDisk(1);
        try (var fixture = new LogFixture(Path.of("/logs"), disk, LogConfig.defaults())) {
            fixture.append(50, 2);
            disk.setFreeBytes(1_000);

            fixture.directory().truncatedCopies().keep(fixture.log, 2, true);
            fixture.log.truncateTo(2);

            assertThat(fixture.log.logEndOffset()).isEqualTo(2);
            assertThat(fixture.directory().truncatedCopies().all()).isEmpty();
            fixture.directory().sweepAll();
            assertThat(fixture.directory().strays()).isEmpty();
            disk.resetFreeBytes();
        }
    }
}
