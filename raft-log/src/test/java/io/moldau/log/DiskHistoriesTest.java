package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.moldau.env.InvariantError;
import io.moldau.testing.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs random histories of a log on a simulated disk with faults.
///
/// `-Dmoldau.disk.histories=200000` sets the number of histories; `-Dmoldau.disk.seed=7` replays
/// one.
class DiskHistoriesTest {
    private static final long HISTORIES = Long.getLong("moldau.disk.histories", 1000);
    private static final long BUDGET = 3000;

    /// Flushed records are never lost, the record at an offset never changes, no record appears
    /// that was not written, and corruption is detected.
    @Test
    void keepsGuaranteesUnderDiskFaults() {
        long first = Long.getLong("moldau.disk.seed", -1);
        if (first >= 0) {
            runHistory(first, PlantedLogBug.NONE);
            return;
        }
        long origin = Long.getLong("moldau.disk.origin", 0);
        long begin = System.nanoTime();
        for (long seed = origin; seed < origin + HISTORIES; seed++) {
            runHistory(seed, PlantedLogBug.NONE);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        System.out.printf(
                "%s log histories on a faulty disk, %.0f per second%n",
                HISTORIES, HISTORIES / seconds);
    }

    /// The last surviving record of each key is present, and no record appears that was not
    /// written. `-Dmoldau.disk.compacted=7` replays one history.
    @Test
    void keepsLastRecordOfEveryKeyUnderDiskFaults() {
        long only = Long.getLong("moldau.disk.compacted", -1);
        long origin = only >= 0 ? only : Long.getLong("moldau.disk.origin", 0);
        long end = only >= 0 ? only + 1 : origin + Math.max(300, HISTORIES / 4);
        for (long seed = origin; seed < end; seed++) {
            var history = new CompactedHistory(seed);
            try {
                history.run();
            } catch (RuntimeException | AssertionError | InvariantError e) {
                fail(
                        "%s%n%s%nreplay: -Dmoldau.disk.compacted=%s"
                                .formatted(e, String.join("\n", history.trace), seed),
                        e);
            }
        }
    }

    private static void runHistory(long seed, PlantedLogBug bug) {
        var history = new DiskHistory(seed, bug);
        try {
            history.run();
        } catch (RuntimeException | AssertionError | InvariantError e) {
            fail(
                    "%s%n%s%nreplay: -Dmoldau.disk.seed=%s"
                            .formatted(e, String.join("\n", history.trace), seed),
                    e);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag(Tier.FULL)
    void findsThePlantedBug(PlantedLogBug bug) {
        // given
        var message = new StringBuilder();

        // when
        long found =
                LongStream.range(0, BUDGET)
                        .filter(seed -> isFound(seed, bug, message))
                        .findFirst()
                        .orElse(-1);

        // then
        assertThat(found).as("%s within %s histories", bug, BUDGET).isNotNegative();
        System.out.printf("planted %s: found by history %s: %s%n", bug, found + 1, message);
    }

    private static boolean isFound(long seed, PlantedLogBug bug, StringBuilder message) {
        try {
            new DiskHistory(seed, bug).run();
            return false;
        } catch (RuntimeException | AssertionError | InvariantError e) {
            message.append(e.getMessage());
            return true;
        }
    }
}
