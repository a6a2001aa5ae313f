package io.moldau.benchmarks.compare;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The median of the ratios of paired rounds, and its spread.
///
/// The spread is the sign test's 95% confidence interval of the median, which assumes no
/// distribution, widened by [#BETWEEN_RUNS]. With fewer than nine pairs, that interval is their
/// range, and with fewer than six its confidence is lower.
///
/// @param pairs 0 if there is no ratio; the other components are then NaN
@NullMarked
public record Ratio(double low, double median, double high, int pairs) {
    /// All rounds of a run share the compiled code, the heap sizes and the placement of leaders.
    /// They cannot show how these differ in another run, so this factor allows for it.
    private static final double BETWEEN_RUNS = 1.1;

    private static final double TAIL_PROBABILITY = 0.025;

    /// Divides each value of `subject` by the value of `reference` that has the same index.
    public static Ratio of(double[] subject, double[] reference) {
        var ratios =
                IntStream.range(0, Math.min(subject.length, reference.length))
                        .filter(i -> reference[i] > 0 && subject[i] >= 0)
                        .mapToDouble(i -> subject[i] / reference[i])
                        .sorted()
                        .toArray();
        int pairs = ratios.length;
        if (pairs == 0) {
            return new Ratio(Double.NaN, Double.NaN, Double.NaN, 0);
        }
        int excluded = excludedAtEachEnd(pairs);
        return new Ratio(
                ratios[excluded] / BETWEEN_RUNS,
                Spread.of(DoubleStream.of(ratios)).median(),
                ratios[pairs - 1 - excluded] * BETWEEN_RUNS,
                pairs);
    }

    /// Returns the largest k for which at most k of the pairs lie below the true median with no
    /// more than [#TAIL_PROBABILITY], or 0. That number has a binomial distribution.
    private static int excludedAtEachEnd(int pairs) {
        double logProbability = pairs * Math.log(0.5);
        double cumulative = Math.exp(logProbability);
        for (int k = 0; ; k++) {
            logProbability += Math.log((pairs - k) / (k + 1.0));
            cumulative += Math.exp(logProbability);
            if (cumulative > TAIL_PROBABILITY) {
                return k;
            }
        }
    }

    /// Returns true if the spread includes 1 when it is rounded as in [#format()].
    public boolean isTie() {
        return low < 1.005 && high >= 0.995;
    }

    /// Returns true if the spreads overlap.
    public boolean agreesWith(Ratio other) {
        return low <= other.high && other.low <= high;
    }

    /// A single pair shows no spread, because nothing is known about its variation.
    public String format() {
        if (pairs == 0) {
            return "-";
        }
        return (isTie() ? "tie: " : "")
                + number(median)
                + (pairs == 1 ? " (one run)" : " (" + number(low) + " to " + number(high) + ")");
    }

    private static String number(double value) {
        return 0.1 <= value && value < 10
                ? String.format(Locale.ROOT, "%.2f", value)
                : BigDecimal.valueOf(value)
                        .round(new MathContext(2))
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
