package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class RareLogTest {
    private final Queue<SubstituteLoggingEvent> said = new ArrayDeque<>();
    private final RareLog log = new RareLog(new SubstituteLogger("log", said, false), Level.WARN);

    @Test
    void eachKindIsSaidOnceAndNoneHidesAnother() {
        for (int i = 0; i < 1_000; i++) {
            log.event("no TLS").log("no TLS");
            log.event("no password").log("no password");
        }

        assertThat(said)
                .extracting(SubstituteLoggingEvent::getMessage)
                .containsExactly("no TLS", "no password");
    }

    @Test
    void whoMakesUpKindsDoesNotFillTheLog() {
        for (int i = 0; i < 10_000; i++) {
            log.event("kind " + i).log("rejected");
        }

        assertThat(said).hasSizeLessThan(150);
    }
}
