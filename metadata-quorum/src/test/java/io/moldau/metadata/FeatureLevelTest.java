package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
    @Test
    void keepsTheStoredNumbers() {
        assertThat(Stream.of(FeatureLevel.values()).map(level -> level + "=" + level.number()))
                .startsWith(
                        "INITIAL=1",
                        "OFFSET_BLOCKS=2",
                        "ALTER_PARTITION_BATCHES=2",
                        "TRANSACTIONS=2",
                        "SECURITY=3",
                        "CONSUMER_GROUPS=3",
                        "OFFSET_HISTORY=3",
                        "EXPECTED_PARTITIONS=4",
                        "ORDERED_TRANSACTIONS=5",
                        "LARGE_COMMANDS=5");
    }

    @Test
    void newestIsTheHighestLevel() {
        assertThat(Stream.of(FeatureLevel.values()).mapToInt(FeatureLevel::number).max())
                .hasValue(FeatureLevel.NEWEST);
    }
}
