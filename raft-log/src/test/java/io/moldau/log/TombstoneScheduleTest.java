package io.moldau.log;

import static io.moldau.log.CompactionTestUtils.AMPLE_MEMORY;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.batch.TestBatches;
import io.moldau.log.clean.IoThrottler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log has the default settings, and is so large that no test reaches the dirty ratio.
class TombstoneScheduleTest {
    private static final long HOUR_MS = 3_600_000;
    private static final LogConfig CONFIG = LogConfig.defaults().with("cleanup.policy", "compact");

    @TempDir private Path root;
    private LogFixture fixture;
    private long replicatedEnd = Long.MAX_VALUE;
    private int scans;
    private int compactions;

    @BeforeEach
    void compactALog() {
        fixture = LogFixture.on(root, CONFIG);
        put("deleted", "old");
        put("large", "x".repeat(100_000));
        fixture.log.roll();
        CompactionTestUtils.clean(fixture);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void theValuesGoAfterADayAndTheTombstoneAfterAnother() {
        put("deleted", null);

        pass(23);
        assertThat(deleted()).containsExactly("0:deleted=old", "2:deleted=null");
        pass(24);
        assertThat(deleted()).containsExactly("2:deleted=null");
        pass(2);
        assertThat(deleted()).isEmpty();

        pass(500);
        assertThat(compactions).isEqualTo(2);
        assertThat(scans).isOne();
    }

    @Test
    void aLogWithoutTombstonesIsScannedOnceAndNotCompacted() {
        put("other", "value");

        pass(130);

        assertThat(scans).isOne();
        assertThat(compactions).isZero();
        assertThat(fixture.log.segmentCount()).isEqualTo(2);
    }

    @Test
    void restartsNeitherDelayNorRepeatTheWork() {
        put("deleted", null);
        TestLogs.flush(fixture.log);

        for (int i = 0; i < 10; i++) {
            pass(5);
            fixture.reopenCleanly();
        }

        assertThat(deleted()).isEmpty();
        assertThat(scans).isOne();
        assertThat(compactions).isEqualTo(2);
    }

    @Test
    void aCompactedTombstoneOfAnEarlierVersionIsFound() throws IOException {
        put("deleted", null);
        pass(30);
        fixture.reopenCleanly();
        Files.delete(fixture.partitionDirectory().resolve(TombstoneSchedule.FILE));
        fixture.reopenCleanly();

        pass(24);

        assertThat(deleted()).isEmpty();
    }

    @Test
    void anAbsentReplicaCausesNoRepeatedCompactions() {
        replicatedEnd = fixture.log.logEndOffset();
        put("deleted", null);

        pass(200);
        assertThat(deleted()).containsExactly("2:deleted=null");
        assertThat(compactions).isEqualTo(2);

        replicatedEnd = fixture.log.logEndOffset();
        pass(1);
        assertThat(deleted()).isEmpty();
    }

    @Test
    void hourlyDeletionsShareTheirCompactions() {
        for (int hour = 0; hour < 240; hour++) {
            put("deleted" + hour, null);
            pass(1);
        }
        pass(72);

        assertThat(deleted()).containsExactly("0:deleted=old");
        assertThat(compactions).isBetween(10, 22);
    }

    @Test
    void aTombstoneAtATruncatedOffsetIsFound() {
        put("other", "value");
        pass(1);
        fixture.log.truncateTo(2);
        put("deleted", null);

        pass(50);

        assertThat(deleted()).isEmpty();
    }

    @Test
    void theMinimumLagIsKept() {
        fixture.log.reconfigure(CONFIG.with("min.compaction.lag.ms", "" + 100 * HOUR_MS));
        put("deleted", null);

        pass(99);
        assertThat(deleted()).hasSize(2);
        pass(26);
        assertThat(deleted()).isEmpty();
    }

    private void put(String key, String value) {
        fixture.append(TestBatches.batch().record(fixture.clock.wallMs(), key, value).build());
    }

    private List<String> deleted() {
        return CompactionTestUtils.texts(fixture.log).stream()
                .filter(text -> text.contains("deleted"))
                .toList();
    }

    /// Does each hour what the retention check and the cleaner of a node do.
    private void pass(int hours) {
        var log = fixture.log;
        for (int i = 0; i < hours; i++) {
            fixture.clock.advance(HOUR_MS);
            long nowMs = fixture.clock.wallMs();
            long end = log.logEndOffset();
            var scan = log.cleaning().beginScan(nowMs, end);
            if (scan != null) {
                log.cleaning().finish(scan, scan.run(4096, IoThrottler.UNLIMITED));
                scans++;
            }
            log.maintain(nowMs, end);
            if (log.flushDue()) {
                TestLogs.flush(log);
            }
            if (log.cleaning().plan(nowMs, end, replicatedEnd).due()) {
                CompactionTestUtils.clean(fixture, AMPLE_MEMORY, replicatedEnd);
                compactions++;
            }
        }
    }
}
