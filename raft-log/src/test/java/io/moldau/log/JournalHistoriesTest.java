package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.moldau.env.InvariantError;
import io.moldau.testing.PlantedJournalBug;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs random histories of several logs with one journal.
///
/// `-Dmoldau.journal.histories=20000` sets their number, and `-Dmoldau.journal.origin=7` the first.
class JournalHistoriesTest {
    private static final long HISTORIES = Long.getLong("moldau.journal.histories", 200);

    @Test
    void keepsSyncedRecordsAndRestoresNoRemovedOnes() {
        long origin = Long.getLong("moldau.journal.origin", 0);
        long entries = 0;
        for (long seed = origin; seed < origin + HISTORIES; seed++) {
            var history = new JournalHistory(seed);
            try {
                history.run();
            } catch (RuntimeException | AssertionError | InvariantError e) {
                fail(
                        "%s%n%s%nreplay: -Dmoldau.journal.origin=%s"
                                .formatted(e, String.join("\n", history.trace), seed),
                        e);
            }
            entries += history.journaledEntries;
        }
        assertThat(entries).as("entries that the journal has synced").isGreaterThan(10 * HISTORIES);
    }

    @ParameterizedTest
    @EnumSource
    void findsThePlantedBug(PlantedJournalBug bug) {
        assertThatThrownBy(() ->
                        LongStream.range(0, 500)
                                .forEach(seed -> {
                                    var history = new JournalHistory(seed);
                                    bug.plant(history.disk);
                                    history.run();
                                }))
                .isInstanceOf(AssertionError.class);
    }
}
