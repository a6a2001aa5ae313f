package io.moldau.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.benchmarks.features.FeatureOptions.Label;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GapTest {
    private static final Case LIST =
            new Case("list", "topics", 10, 500, _ -> {}, Peer.tool("tool", _ -> {}));

    private static CaseResult result(
            double usualSeconds, double tenfoldSeconds, double peerSeconds) {
        var result = new CaseResult();
        var run = result.update(Label.BEFORE, "a");
        run.moldau().put(Scale.USUAL, timing(usualSeconds));
        run.moldau().put(Scale.TENFOLD, timing(tenfoldSeconds));
        run.peer().put(Scale.TENFOLD, timing(peerSeconds));
        return result;
    }

    private static Timing timing(double seconds) {
        return new Timing(seconds, 100, /* isCutOff= */ false);
    }

    @Test
    void growthBeyondTheWorkRanksAboveAnyRatio() {
        var quadratic = Gap.of(LIST, result(1, 90, 180));
        var slow = Gap.of(LIST, result(1, 10, 1));
        var noisy = Gap.of(LIST, result(0.001, 0.05, 1));

        assertThat(Stream.of(noisy, slow, quadratic).sorted(Gap.WORST_FIRST))
                .containsExactly(quadratic, slow, noisy);
    }

    @Test
    void laterRunAddsToTheStoredOne(@TempDir Path directory) throws IOException {
        var store = new ResultStore(directory);
        var suite = new Suite("admin", List.of(LIST));
        store.write(suite, Map.of("list", result(1, 90, 4)));

        var results = store.read(suite);
        results.get("list").update(Label.AFTER, "b").moldau().put(Scale.TENFOLD, timing(2));
        store.write(suite, results);

        assertThat(GapTables.markdown(List.of(Gap.of(LIST, store.read(suite).get("list")))))
                .endsWith(
                        "| list | 500 topics | - / 1 / 90 | - / - / 2 (growth unknown) | 100 | tool | - / - / 4 | 0.5 |\n");
    }

    @Test
    void aTimingThatWasCutOffGivesNeitherRatioNorGrowth() {
        var result = result(10, 60, 1);
        result.update(Label.BEFORE, "a")
                .moldau()
                .put(Scale.TENFOLD, new Timing(60, 0, /* isCutOff= */ true));

        var gap = Gap.of(LIST, result);

        assertThat(gap.ratio()).isNaN();
        assertThat(gap.isGrowthKnown()).isFalse();
    }

    @Test
    void caseNamesAreUnique() {
        assertThat(Suites.all().stream().flatMap(suite -> suite.cases().stream()).map(Case::name))
                .doesNotHaveDuplicates();
    }
}
