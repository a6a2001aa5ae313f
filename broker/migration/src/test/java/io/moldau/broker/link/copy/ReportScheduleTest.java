package io.moldau.broker.link.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReportScheduleTest {
    private static long[] reportTimes(int partitions, LongPredicate hasJustCaughtUp) {
        var schedule = new ReportSchedule(0);
        return LongStream.iterate(100, nowMs -> nowMs <= 3_000, nowMs -> nowMs + 100)
                .filter(nowMs ->
                        schedule.takeTurn(nowMs, partitions, () -> hasJustCaughtUp.test(nowMs)))
                .toArray();
    }

    @Test
    void copyThatHasCaughtUpReportsBeforeTheInterval() {
        assertThat(reportTimes(0, nowMs -> nowMs == 300)).containsExactly(300, 1_000, 2_000, 3_000);
    }

    @Test
    void copyThatKeepsCatchingUpReportsAtMostTwiceInAnInterval() {
        assertThat(reportTimes(500, _ -> true)).containsExactly(100, 1_500, 1_600, 3_000);
    }
}
