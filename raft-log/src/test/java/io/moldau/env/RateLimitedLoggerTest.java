package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class RateLimitedLoggerTest {
    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final RateLimitedLogger log =
            new RateLimitedLogger(new SubstituteLogger("log", events, false), Level.WARN);

    @Test
    void logsEachKindOnce() {
        for (int i = 0; i < 1_000; i++) {
            log.event("no TLS").log("no TLS");
            log.event("no password").log("no password");
        }

        assertThat(events)
                .extracting(SubstituteLoggingEvent::getMessage)
                .containsExactly("no TLS", "no password");
    }

    @Test
    void manyDistinctKindsDoNotFloodTheLog() {
        for (int i = 0; i < 10_000; i++) {
            log.event("kind " + i).log("rejected");
        }

        assertThat(events).hasSizeLessThan(150);
    }
}
