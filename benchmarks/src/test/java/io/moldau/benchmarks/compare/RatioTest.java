package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatioTest {
    private static Ratio ofRatios(double... ratios) {
        var ones = new double[ratios.length];
        Arrays.fill(ones, 1);
        return Ratio.of(ratios, ones);
    }

    @Test
    void roundsArePairedBeforeTheMedianIsTaken() {
        var ratio = Ratio.of(new double[] {192, 119, 115}, new double[] {88, 47, 80});

        assertThat(ratio.format()).isEqualTo("2.18 (1.31 to 2.79)");
    }

    /// The ranks are those of the tables of the sign test.
    @ParameterizedTest
    @CsvSource({"3,1", "8,1", "9,2", "11,2", "12,3", "20,6", "100,40", "2000,956"})
    void spreadIsTheConfidenceIntervalOfTheMedianAndATenthMore(int pairs, int rank) {
        var ratio = ofRatios(IntStream.rangeClosed(1, pairs).asDoubleStream().toArray());

        assertThat(ratio.low()).isCloseTo(rank / 1.1, within(1e-9));
        assertThat(ratio.high()).isCloseTo((pairs + 1 - rank) * 1.1, within(1e-9));
    }

    @Test
    void spreadThatIncludesOneIsATie() {
        assertThat(ofRatios(0.9, 1.5, 2).format()).isEqualTo("tie: 1.50 (0.82 to 2.20)");
        assertThat(ofRatios(1.05).format()).isEqualTo("tie: 1.05 (one run)");
        assertThat(ofRatios(1.104, 2).format()).isEqualTo("tie: 1.55 (1.00 to 2.20)");
        assertThat(ofRatios(0.0061).format()).isEqualTo("0.0061 (one run)");
    }

    @Test
    void roundWithoutAPartnerOrWithAReferenceOfZeroIsLeftOut() {
        assertThat(Ratio.of(new double[] {5, 4, 9}, new double[] {0, 2}).format())
                .isEqualTo("2.00 (one run)");
        assertThat(Ratio.of(new double[] {5}, new double[] {0}).format()).isEqualTo("-");
    }

    @Test
    void runsOfTheSameSystemsAgreeAndThoseAfterADoublingDoNot() {
        var random = new Random(1);
        int same = 0;
        int doubled = 0;
        for (int i = 0; i < 1000; i++) {
            var first = noisyRun(random, 1);
            same += first.agreesWith(noisyRun(random, 1)) ? 1 : 0;
            doubled += first.agreesWith(noisyRun(random, 2)) ? 1 : 0;
        }

        assertThat(same).isGreaterThan(990);
        assertThat(doubled).isLessThan(200);
    }

    /// A run differs from another by about 5%, and its rounds by about 20%.
    private static Ratio noisyRun(Random random, double ratio) {
        double ofRun = random.nextGaussian(0, 0.05);
        return ofRatios(
                DoubleStream.generate(() -> ratio * Math.exp(random.nextGaussian(ofRun, 0.2)))
                        .limit(12)
                        .toArray());
    }
}
