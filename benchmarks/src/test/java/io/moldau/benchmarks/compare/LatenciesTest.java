package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LatenciesTest {
    @Test
    void percentilesUseTheNearestRank() {
        var latencies = new Latencies();
        for (long ms = 2000; ms > 0; ms--) {
            latencies.add(ms * 1_000_000);
        }

        assertThat(latencies.percentileMs(500)).isEqualTo(1000);
        assertThat(latencies.percentileMs(990)).isEqualTo(1980);
        assertThat(latencies.percentileMs(999)).isEqualTo(1998);
    }

    @Test
    void percentileOfNoSamplesFails() {
        assertThatThrownBy(() -> new Latencies().percentileMs(500))
                .hasMessage("no latency was recorded");
    }

    @Test
    void longestGapCountsFromTheStartAndIgnoresEarlierEvents() {
        long[] eventsNs = {1_000_000, 108_000_000, 107_000_000, 110_000_000};

        assertThat(Latencies.longestGapMs(eventsNs, 100_000_000)).isEqualTo(7);
    }
}
