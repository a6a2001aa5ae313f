package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockOffsetsTest {
    @ParameterizedTest
    @CsvSource({
        "50, 1010, 1010, 1010",
        "50, 1160, 1110, 1160",
        "50, 1300, 1300, 1300",
        "5000, 6110, 1110, 1110",
        "-50, 1060, 1060, 1110",
        "-500, 610, 1110, 1110"
    })
    void aNodesTimeIsCorrectedOnlyByTheOffsetsThatCanExplainIt(
            long offsetMs, long nodeMs, long earliestMs, long latestMs) {
        var offsets = new ClockOffsets(1000);
        offsets.onStart(1, 0, 1000);
        offsets.onStart(1, offsetMs, 1100);
        offsets.onStart(1, 0, 1200);

        var times = offsets.realTimes(nodeMs, 2000);

        assertThat(times.getMin()).isEqualTo(earliestMs);
        assertThat(times.getMax()).isEqualTo(latestMs);
    }
}
