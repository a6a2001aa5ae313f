package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.ScrubPosition;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses two partitions with ten flushed segments each.
class ScrubSchedulerTest {
    private static final int SEGMENTS = 10;
    private static final int UNTHROTTLED = Integer.MAX_VALUE;
    private static final long WEEK = 604_800_000;
    private static final int BATCH_BYTES = LogsFixture.batch("k", "x".repeat(100)).remaining();

    @TempDir Path root;
    private LogDirectory logs;
    private DataDir directory;
    private LogsFixture fixture;

    @BeforeEach
    void open() {
        logs = LogDirectory.open(root, Clock.system(), 64);
        directory = DataDirs.of(logs);
        fixture = new LogsFixture(directory);
        var config = LogConfig.defaults().with("segment.bytes", "" + BATCH_BYTES);
        for (var log : fixture.create("orders", 2, config)) {
            for (int i = 0; i < SEGMENTS; i++) {
                log.append(LogsFixture.batch("k", "x".repeat(100)));
            }
            log.flush();
        }
    }

    @AfterEach
    void close() {
        fixture.close();
        directory.close();
    }

    private ScrubScheduler scrubber() {
        return new ScrubScheduler(
                fixture.logs(), fixture.logManager, fixture.clock, WEEK, UNTHROTTLED);
    }

    private long scrubbedSegments() {
        return fixture.logManager.scrubbedBytes() / BATCH_BYTES;
    }

    @Test
    void scrubsAllFlushedSegments() throws Exception {
        assertThat(scrubber().scrubDirectory(directory, logs)).isTrue();
        assertThat(scrubbedSegments()).isEqualTo(2 * SEGMENTS);
    }

    /// Otherwise a node that restarts daily would never scrub its last partitions.
    @Test
    void resumesFromTheSavedPosition() throws Exception {
        // given
        logs.saveScrubPosition(logs.scrubPosition().at(new TopicPartition("orders", 1), 4));

        // when
        scrubber().scrubDirectory(directory, logs);

        // then
        assertThat(scrubbedSegments()).isEqualTo(SEGMENTS - 4);
    }

    @Test
    void savesTheEndOfARound() {
        try (var _ =
                ScrubScheduler.start(
                        fixture.logs(), fixture.logManager, fixture.clock, 1, UNTHROTTLED)) {
            await().atMost(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofMillis(10))
                    .untilAsserted(() -> {
                        assertThat(logs.scrubPosition().endedMs()).isPositive();
                        assertThat(root.resolve("scrub-checkpoint")).exists();
                    });
        }
        assertThat(logs.scrubPosition().startOf(new TopicPartition("orders", 0))).isZero();
    }

    @Test
    void isNotDueBeforeTheIntervalElapses() {
        var ended = ScrubPosition.ended(1_000);

        assertThat(ended.dueInMs(2_000, WEEK)).isEqualTo(WEEK - 1_000);
    }
}
