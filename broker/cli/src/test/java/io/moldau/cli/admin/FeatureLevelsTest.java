package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureLevelsTest {
    /// A supported level of 0 stands for a node that does not respond.
    @ParameterizedTest
    @CsvSource({
        "14, 14, 15, 15, Only some nodes support level 15",
        "14, 15, 14, 15, Only some nodes support level 15",
        "14, 15, 15, 15, All nodes support level 15",
        "13, 14, 15, 14, All nodes support level 14",
        "14, 0, 15, 15, Not all nodes responded",
        "15, 0, 15, 15, Not all nodes responded",
        "15, 15, 15, 15, There is nothing to finalize"
    })
    void theLevelToFinalizeDependsOnAllNodes(
            int finalized, int first, int second, int expected, String advice) {
        var supported = new TreeMap<Integer, OptionalInt>();
        supported.put(1, first == 0 ? OptionalInt.empty() : OptionalInt.of(first));
        supported.put(2, OptionalInt.of(second));

        var levels = new FeatureLevels(supported, finalized);

        assertThat(levels.toFinalize()).isEqualTo(expected);
        assertThat(levels.advice()).startsWith(advice);
    }

    @Test
    void aMissingNodeLeavesOnlyAnOlderLevelInDoubt() {
        int newest = FeatureLevel.NEWEST;

        assertThat(withMissingNode(newest - 1).isConclusive()).isFalse();
        assertThat(withMissingNode(newest).isConclusive()).isTrue();
    }

    private static FeatureLevels withMissingNode(int level) {
        return new FeatureLevels(
                new TreeMap<>(Map.of(1, OptionalInt.empty(), 2, OptionalInt.of(level))), level);
    }
}
