package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeTimesTest {
    @ParameterizedTest
    @CsvSource({"1, 99, true", "1, 100, false", "2, 100, true", "3, 0, false"})
    void onlyANodeThatStartedWithTheEarlierVersionHasItUntilItsUpgrade(
            int node, long nanos, boolean expected) {
        var times = new UpgradeTimes();
        times.startEarlier(List.of(1, 2));
        times.upgraded(1, 100);

        assertThat(times.hadEarlierVersion(node, nanos)).isEqualTo(expected);
    }
}
