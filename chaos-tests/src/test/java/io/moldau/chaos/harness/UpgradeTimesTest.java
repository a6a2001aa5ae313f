package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeTimesTest {
    @ParameterizedTest
    @CsvSource({
        "1, 99, true",
        "1, 100, false",
        "2, 100, true",
        "3, 0, false",
        "1, 200, true",
        "1, 300, false"
    })
    void aNodeHasTheEarlierVersionUntilItsUpgradeAndAfterItsRollback(
            int node, long nanos, boolean expected) {
        var times = new UpgradeTimes();
        times.startEarlier(List.of(1, 2));
        times.replaced(1, false, 100);
        times.replaced(1, true, 200);
        times.replaced(1, false, 300);

        assertThat(times.hadEarlierVersion(node, nanos)).isEqualTo(expected);
    }
}
