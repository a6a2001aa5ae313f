package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.StallChecker;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Stall;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests [StallTracker] together with [StallChecker]. Times are in seconds.
class StallsTest {
    private static final long SECOND = 1_000_000_000;

    /// @param observations each `time:position:acknowledgedEnd`
    private static StallTracker tracked(String observations) {
        var tracker = new StallTracker();
        for (var observation : observations.split(" ", -1)) {
            var numbers =
                    Arrays.stream(observation.split(":", -1)).mapToLong(Long::parseLong).toArray();
            tracker.observe(0, numbers[1], numbers[2], numbers[0] * SECOND);
        }
        return tracker;
    }

    @Test
    void anIdlePartitionIsNotAStall() {
        assertThat(tracked("0:5:5 100:5:5 200:9:9").stalls()).isEmpty();
    }

    @Test
    void progressEndsAStallAndOneThatNeverEndsIsReported() {
        assertThat(tracked("0:5:5 1:5:6 3:5:8 4:7:9 9:7:9").stalls())
                .containsExactly(
                        new Stall(0, 5, SECOND, 4 * SECOND),
                        new Stall(0, 7, 4 * SECOND, 9 * SECOND));
    }

    @ParameterizedTest
    @CsvSource({
        "100:5:6 150:6:6, 0-10, true",
        "100:5:6 151:6:6, 0-10, false",
        "100:5:6 210:6:6, 90-160, true",
        "100:5:6 211:6:6, 90-160, false",
        "100:5:6 220:6:6, 95-105 140-170, true",
        "100:5:6 405:5:900, 95-105 107-160 162-300 302-400, false"
    })
    void onlyOutagesAtItsBeginningExplainALongStall(
            String observations, String outages, boolean explained) {
        var spans =
                Arrays.stream(outages.split(" ", -1))
                        .map(outage -> outage.split("-", -1))
                        .map(times ->
                                new FaultSpan(
                                        "episode",
                                        "",
                                        Long.parseLong(times[0]) * SECOND,
                                        Long.parseLong(times[1]) * SECOND,
                                        ""))
                        .toList();
        var checker = new StallChecker(spans, Duration.ofSeconds(50));

        assertThat(checker.isExplained(tracked(observations).stalls().getFirst()))
                .isEqualTo(explained);
    }
}
