package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventLimiterTest {
    private final ManualClock clock = new ManualClock();
    private final List<Map<String, Object>> summaries = new ArrayList<>();

    private EventLimiter limiter(EventLimiter.Overflow overflow) {
        return new EventLimiter(clock, Duration.ofMinutes(1), 2, overflow, summaries::add);
    }

    private static long admitted(EventLimiter limiter, IntStream hosts) {
        return hosts.filter(host -> limiter.admit(Map.of("host", host))).count();
    }

    @Test
    void limitsEachSourceAndReportsTheRestWithoutAFurtherEvent() {
        var limiter = limiter(EventLimiter.Overflow.SHARE_LIMIT);
        assertThat(admitted(limiter, IntStream.generate(() -> 1).limit(25))).isEqualTo(10);
        assertThat(admitted(limiter, IntStream.of(2))).isOne();

        clock.advance(60_000);
        limiter.endWindowIfDue();

        assertThat(summaries).containsExactly(Map.of("host", 1, "suppressed", 15L));
        assertThat(admitted(limiter, IntStream.of(1))).isOne();
    }

    @Test
    void excessSourcesShareOneLimit() {
        var limiter = limiter(EventLimiter.Overflow.SHARE_LIMIT);

        assertThat(admitted(limiter, IntStream.range(0, 100))).isEqualTo(12);
        limiter.endWindow();

        assertThat(summaries).containsExactly(Map.of("suppressed", 88L));
    }

    @Test
    void excessSourcesCanEndTheWindowInstead() {
        assertThat(admitted(limiter(EventLimiter.Overflow.END_WINDOW), IntStream.range(0, 100)))
                .isEqualTo(100);
    }
}
