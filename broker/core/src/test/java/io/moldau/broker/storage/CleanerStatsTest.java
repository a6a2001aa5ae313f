package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanerStatsTest {
    private static final CleanerLimits LIMITS =
            new CleanerLimits(
                    1, 5, 24 * 64, 8192, 0.9, Double.MAX_VALUE, MemoryAccount.unlimited());

    @TempDir Path root;
    private DataDir directory;
    private LogsFixture fixture;

    @BeforeEach
    void open() {
        directory = DataDirs.of(LogDirectory.open(root, Clock.system(), 64));
        fixture = new LogsFixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
        directory.close();
    }

    @Test
    void reportsTheLastCompaction() {
        // given
        var config =
                LogConfig.defaults().with("cleanup.policy", "compact").with("segment.bytes", "200");
        var log = fixture.create("prices", 1, config).getFirst();
        for (int i = 0; i < 20; i++) {
            log.append(LogsFixture.batch("key", "value-" + i));
        }
        log.flush();
        var stats = fixture.logManager.cleanerStats();

        // when
        try (var cleaner =
                new LogCleanerManager(
                        fixture.logs(),
                        fixture.logManager,
                        fixture.shards,
                        fixture.clock,
                        () -> LIMITS)) {
            cleaner.start();
            await().atMost(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> stats.lastSeconds() > 0);
        }

        // then
        assertThat(stats.lastRecopyPercent()).isBetween(1.0, 50.0);
        assertThat(stats.lastBufferPercent()).isBetween(1.0, 50.0);
        assertThat(stats.maxDirtyPercent()).isBetween(0.0, 100.0);
        assertThat(stats.sinceLastScanMs(fixture.clock.monotonicNanos())).isNotNegative();
        assertThat(stats.uncleanable()).isEmpty();
    }
}
