package io.moldau.quorum.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotScheduleTest {
    private static final long KB = 1024;

    private final SnapshotSchedule schedule = new SnapshotSchedule(20_000);

    private long applyUntilDue(long snapshotKb, int entryBytes) {
        long entries = 0;
        for (; !schedule.isDue(snapshotKb * KB); entries++) {
            schedule.onApplied(entryBytes);
        }
        return entries;
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1024, 513",
        "1024, 1024, 8193",
        "1024, 64, 20000",
        "16384, 65536, 1025",
        "163840, 65536, 2561",
        "163840, 64, 200000"
    })
    void theIntervalGrowsWithTheState(long snapshotKb, int entryBytes, long entries) {
        assertThat(applyUntilDue(snapshotKb, entryBytes)).isEqualTo(entries);
    }

    @ParameterizedTest
    @CsvSource({"1024, 1024, 512", "163840, 65536, 1280", "163840, 64, 200000"})
    void theTailIsHalfOfTheSnapshotButAtMostOneInterval(
            long snapshotKb, int entryBytes, long tailEntries) {
        applyUntilDue(snapshotKb, entryBytes);

        schedule.onSnapshot();

        assertThat(schedule.tailEntries(snapshotKb * KB)).isEqualTo(tailEntries);
    }
}
