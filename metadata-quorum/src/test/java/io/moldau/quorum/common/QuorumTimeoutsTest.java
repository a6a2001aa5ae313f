package io.moldau.quorum.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumTimeoutsTest {
    @ParameterizedTest
    @CsvSource({"500, 7000, 10000", "1000, 7000, 10000", "5000, 35000, 38000"})
    void requestsAndCommandsOutlastAnElection(long electionMs, long failoverMs, long submitMs) {
        var timeouts = new QuorumConfig.Timeouts(electionMs, 1_000);

        assertThat(timeouts.failoverMs()).isEqualTo(failoverMs);
        assertThat(timeouts.submitMs()).isEqualTo(submitMs);
    }
}
