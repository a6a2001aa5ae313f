package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Allocations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class RepetitionLimiterTest {
    private final Deque<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final Logger logger = new SubstituteLogger("log", events, false);
    private final ManualClock clock = new ManualClock();
    private final RepetitionLimiter limiter = new RepetitionLimiter(clock);

    private void log(String message, Object subject) {
        limiter.event(logger, Level.WARN, message, subject).log();
    }

    @Test
    void logsEachSubjectOfEachMessageOnce() {
        for (int i = 0; i < 1_000; i++) {
            log("no TLS", "host-1");
            log("no TLS", "host-2");
            log("no password", "host-1");
        }

        assertThat(events)
                .extracting(SubstituteLoggingEvent::getMessage)
                .containsExactly("no TLS", "no TLS", "no password");
    }

    @Test
    void manySubjectsAreLoggedOnceASecondAndDoNotSuppressAnotherMessage() {
        for (int i = 0; i < 10_000; i++) {
            log("rejected", "group-" + i);
            clock.advance(1);
        }
        log("failed", "group-1");

        assertThat(events).hasSize(100 + 9 + 1);
        assertThat(events.getLast().getMessage()).isEqualTo("failed");
    }

    @Test
    void theNextEventCountsTheSuppressedOnes() {
        for (int i = 0; i < 4; i++) {
            log("rejected", "host-1");
        }
        clock.advance(60_000);

        log("rejected", "host-1");

        assertThat(events)
                .extracting(SubstituteLoggingEvent::getMessage)
                .containsExactly("rejected", "suppressed=3 rejected");
    }

    @Test
    void aMessageWithoutASubjectIsLoggedOnceASecond() {
        long startNanos = System.nanoTime();

        for (int i = 0; i < 1_000; i++) {
            RepetitionLimiter.atWarn(logger, "overdue").addKeyValue("clientId", "c" + i).log();
        }

        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        assertThat(events).hasSizeBetween(1, 1 + (int) seconds);
    }

    @Test
    void aSuppressedEventAllocatesNothing() {
        log("rejected", "host-1");
        log("rejected", "host-1");
        long before = Allocations.ofThisThread();

        for (int i = 0; i < 10_000; i++) {
            log("rejected", "host-1");
        }

        assertThat(Allocations.ofThisThread() - before).isLessThan(10_000);
    }
}
