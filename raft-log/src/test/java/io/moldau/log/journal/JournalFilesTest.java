package io.moldau.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalFilesTest {
    /// A file is filled in four steps, so it can pause at a quarter, a half and three quarters.
    private static final JournalLimits LIMITS =
            new JournalLimits(1 << 20, 1 << 20, 4, 256 << 10, 300_000);

    /// Returns how often this thread has parked or waited.
    private static long waits() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "4, 3", "256, 1", "512, 0"})
    void theFillOfASpareFilePausesOnlyWhileItIsAheadOfTheUse(
            int usedKib, long pauses, @TempDir Path root) {
        var background = new ArrayDeque<Runnable>();
        var files = new JournalFiles(Disk.system(), root, Clock.system(), LIMITS, background::add);
        try {
            files.startWork(true);
            background.remove().run();
            var current = files.current();
            if (usedKib > 0) {
                int bytes = usedKib << 10;
                current.append(JournalFile.alignedBuffer(bytes).position(bytes), 0, 0);
            }
            long before = waits();

            background.remove().run();

            assertThat(waits() - before).isEqualTo(pauses);
            assertThat(root.toFile().listFiles())
                    .hasSize(2)
                    .allMatch(file -> file.length() == LIMITS.fileBytesMax());
        } finally {
            files.closeAndDelete();
        }
    }
}
