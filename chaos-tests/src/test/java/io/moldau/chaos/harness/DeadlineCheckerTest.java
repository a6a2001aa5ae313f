package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.OverdueRequest;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LateFetch;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadlineCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<LateFetch> WAIT_OF_30_S =
            List.of(new LateFetch(1, 2, 0, 30 * SECOND));

    @ParameterizedTest
    @CsvSource({"disk-hang, 25, 0", "pause, 25, 0", "pause, 8, 1", "isolate, 25, 1", "kill, 25, 1"})
    void onlyTheTimeOfAFaultThatStopsThreadsExplainsALateFetch(
            String kind, int seconds, int problems) {
        var checker = new DeadlineChecker(List.of(fault(kind, 0, seconds)));

        assertThat(checker.checkFetches(WAIT_OF_30_S)).hasSize(problems);
    }

    @Test
    void overlappingFaultsCountOnce() {
        var checker = new DeadlineChecker(List.of(fault("pause", 0, 15), fault("vanish", 1, 16)));

        assertThat(checker.checkFetches(WAIT_OF_30_S))
                .singleElement()
                .asString()
                .contains("idle partition 2 had no response for 30.0 s", "on node 1");
    }

    @ParameterizedTest
    @CsvSource({"55, 0", "45, 1"})
    void onlyARecentFaultExplainsALogEntry(int endSecond, int problems) {
        var checker = new DeadlineChecker(List.of(fault("disk-hang", 30, endSecond)));
        var entry = "1970-01-01T00:01:00.000Z WARN  ConnectionMonitor a request is overdue";

        var found =
                checker.checkLogs(
                        List.of(new OverdueRequest(Path.of("log"), entry)), Instant.EPOCH);

        assertThat(found).hasSize(problems);
    }

    private static FaultSpan fault(String kind, int fromSecond, int toSecond) {
        return new FaultSpan(kind, "node 1", fromSecond * SECOND, toSecond * SECOND, "");
    }
}
