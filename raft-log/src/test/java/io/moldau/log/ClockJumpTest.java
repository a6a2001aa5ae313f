package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.sim.SimDisk;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Setting the system time neither shortens nor extends a delay.
class ClockJumpTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DELAY_MS = 1_000;

    private final LogFixture fixture =
            new LogFixture(
                    Path.of("/data"),
                    new SimDisk(1),
                    LogConfig.of(
                            Map.of(
                                    "write.caching",
                                    "true",
                                    "flush.ms",
                                    "1000",
                                    "file.delete.delay.ms",
                                    "1000")));

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR_MS, HOUR_MS})
    void flushIsDueAfterFlushMs(long jumpMs) {
        fixture.append(1, 1);

        fixture.clock.jump(jumpMs);

        assertThat(fixture.log.flushDue()).isFalse();
        fixture.clock.advance(DELAY_MS);
        assertThat(fixture.log.flushDue()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR_MS, HOUR_MS})
    void filesAreDeletedAfterTheirDelay(long jumpMs) {
        fixture.directory().deleteLog(fixture.log);

        fixture.clock.jump(jumpMs);

        assertThat(fixture.directory().isSweepDue()).isFalse();
        fixture.clock.advance(DELAY_MS);
        assertThat(fixture.directory().isSweepDue()).isTrue();
    }
}
