package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Recovery keeps the synced records that are above the checkpointed recovery point.
class SyncedRecoveryTest {
    private static final Path ROOT = Path.of("/sim");

    private final SimDisk disk = new SimDisk(1);
    private final LogFixture fixture = new LogFixture(ROOT, disk, LogConfig.defaults());

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void theRecordsAfterALogsFirstGapSurviveAPowerFailure() {
        // given
        copyFromLeader(0, "before");
        fixture.directory().checkpoint();
        copyFromLeader(5, "after");

        // when
        fixture.directory().abandon();
        disk.crash();
        fixture.open();

        // then
        assertThat(fixture.values(0)).containsExactly("0=before", "5=after");
    }

    @Test
    void aFullDiskThatCopiesOnWriteIsReplayedIfTheSegmentsHaveTheRecords() {
        var _ = killAfterAJournaledAppend();
        fillDisk();

        LogDirectory.open(ROOT, disk, fixture.clock, 16).abandon();

        assertThat(disk.list(ROOT)).noneMatch(name -> name.endsWith(".journal"));
        disk.crash();
        disk.resetFreeBytes();
        fixture.open();
        assertThat(fixture.log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aFullDiskThatCopiesOnWriteKeepsTheJournalIfASegmentLacksItsRecords() throws IOException {
        // given
        long flushedBytes = killAfterAJournaledAppend();
        try (var segment =
                disk.open(fixture.partitionDirectory().resolve("00000000000000000000.log"))) {
            segment.truncate(flushedBytes);
        }
        fillDisk();

        // when
        assertThatThrownBy(fixture::open).isInstanceOf(UncheckedIOException.class);
        disk.resetFreeBytes();
        fixture.open();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(2);
    }

    private void copyFromLeader(long offset, String value) {
        long nowMs = fixture.clock.wallMs();
        var batch = TestBatches.batch().timestamps(nowMs).record(value).at(offset, 0).build();
        fixture.log.append(batch, AppendMode.REPLICA, 0, nowMs);
        TestLogs.flush(fixture.log);
    }

    /// Returns the size of the segment before that append.
    private long killAfterAJournaledAppend() {
        var journal = fixture.directory().journal();
        journal.enable(Runnable::run, (_, _) -> {});
        fixture.append(1, 1);
        TestLogs.flush(fixture.log);
        long flushedBytes = fixture.log.sizeBytes();
        fixture.append(1, 1);
        journal.submit(List.of(fixture.log.journaling().nextEntry(false)), () -> {});
        fixture.directory().abandon();
        assertThat(disk.list(ROOT)).anyMatch(name -> name.endsWith(".journal"));
        return flushedBytes;
    }

    private void fillDisk() {
        disk.copyOnWrite();
        disk.setFreeBytes(0);
    }
}
