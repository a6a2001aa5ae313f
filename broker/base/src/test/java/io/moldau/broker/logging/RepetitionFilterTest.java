package io.moldau.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.ManualClock;
import io.moldau.env.RepetitionLimiter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;

final class RepetitionFilterTest {
    private static final String OWN = "io.moldau.broker.replica.Replica";

    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<LogEvent> summaries = new ArrayList<>();
    private final RepetitionFilter filter =
            new RepetitionFilter(clock, timers::add, summaries::add);

    private LogEvent event(String logger, String message, KeyValuePair... pairs) {
        return new LogEvent(
                clock.wallMs(), Level.WARN, logger, "t", message, List.of(pairs), Optional.empty());
    }

    private long written(int count, IntFunction<LogEvent> events) {
        return IntStream.range(0, count).mapToObj(events).filter(filter::admit).count();
    }

    private List<Long> reportedCounts() {
        timers.remove().run();
        return summaries.stream().map(line -> (Long) line.keyValues().getFirst().value).toList();
    }

    @Test
    void anEventThatRecursForAnHourIsWrittenOnceAMinuteAndCounted() {
        long written = 0;
        for (int second = 0; second < 3_600; second++) {
            written += written(10, _ -> event(OWN, "failed"));
            clock.advance(1_000);
        }

        assertThat(written).isEqualTo(10 + 59);
        assertThat(reportedCounts()).containsExactly(36_000 - written);
        assertThat(timers).isEmpty();
    }

    @Test
    void theSummaryNamesTheLastEventAndItsTime() {
        written(6, i -> event("io.grpc.Channel", "attempt " + i + " failed"));
        clock.advance(60_000);

        timers.remove().run();

        assertThat(new TextFormat(false).format(summaries.getFirst()))
                .isEqualTo(
                        "1970-01-01T00:01:00.000Z WARN  io.grpc.Channel  suppressed repeated log events count=1 lastTime=1970-01-01T00:00:00.000Z lastEvent=\"attempt 5 failed\"\n");
    }

    @Test
    void eachPeriodIsReportedSeparately() {
        written(12, _ -> event(OWN, "failed"));
        timers.remove().run();

        written(3, _ -> event(OWN, "failed"));

        assertThat(reportedCounts()).containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @CsvSource({
        "io.grpc.internal.ManagedChannelImpl, [Channel<%s>: (n3:9093)] Failed to resolve name, 5",
        "org.apache.ratis.util.JvmPauseMonitor, paused for 1.%ss, 5",
        "io.netty.channel.Pipeline, [id: 0xa%sf] failed, 5",
        "org.apache.kafka.clients.NetworkClient, correlation id %s failed, 5",
        "org.apache.kafka.clients.Fetcher, unknown partition orders-%s, 1000",
        "io.moldau.Any, retrying partition=orders-1 attempt=%s, 100",
        "io.moldau.Any, rejected client=/10.0.0.1:%s, 100",
        "io.moldau.Any, log failed partition=orders-%s, 2000",
        "io.moldau.Any, log failed topic=orders partition=%s, 2000",
        "io.moldau.Any, created topic=orders%s, 2000",
        "io.moldau.Any, node fenced nodeId=%s, 2000",
        "com.example.Authorizer, denied user%s, 2000"
    })
    void numbersDistinguishEventsOnlyAsPartsOfNames(String logger, String text, long expected) {
        assertThat(written(2_000, i -> event(logger, text.formatted(i)))).isEqualTo(expected);
    }

    @Test
    void moreSubjectsThanKeysAreAllWrittenWhileARepeatedEventStaysLimited() {
        int subjects = RepetitionLimiter.KEYS_MAX;
        long distinct = 0;
        long repeated = 0;

        for (int i = 0; i < subjects; i++) {
            var partition = new KeyValuePair("partition", "t-" + i);
            distinct += written(1, _ -> event(OWN, "failed", partition));
            repeated += written(1, _ -> event(OWN, "failed"));
        }

        assertThat(distinct).isEqualTo(subjects);
        assertThat(repeated).isEqualTo(10);
    }

    @Test
    void theLeastRecentlyUsedKeysAreForgotten() {
        written(20, _ -> event(OWN, "failed"));

        written(RepetitionLimiter.KEYS_MAX / 2, i -> event(OWN, "t-" + i));

        assertThat(filter.admit(event(OWN, "failed"))).isTrue();
    }

    @Test
    void manyRepeatedEventsShareACount() {
        written(11 * 500, i -> event(OWN, "t-" + i % 500));

        assertThat(reportedCounts()).hasSize(SuppressedEvents.KEYS_MAX + 1).endsWith(1L, 400L);
    }

    @Test
    void theCountIncludesWhatTheCallerHasSuppressed() {
        written(12, _ -> event(OWN, "rejected", new KeyValuePair("suppressed", 7L)));

        assertThat(reportedCounts()).containsExactly(16L);
    }
}
