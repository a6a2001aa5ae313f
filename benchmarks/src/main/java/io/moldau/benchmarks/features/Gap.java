package io.moldau.benchmarks.features;

import io.moldau.benchmarks.features.FeatureOptions.Label;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/// How a case compares with its peer, and with itself at a tenth of the size.
///
/// @param latest the timings after a change, or those before it if it has no later run
/// @param peer the latest timings of the peer
@NullMarked
record Gap(
        Case subject,
        Map<Scale, Timing> before,
        Map<Scale, Timing> latest,
        Map<Scale, Timing> peer) {
    /// Cases that grow faster than their work come first. Tools precede floors, because the ratio
    /// to a floor cannot reach 1.
    static final Comparator<Gap> WORST_FIRST =
            Comparator.comparing((Gap gap) -> !gap.timeOutgrowsWork() && !gap.memoryOutgrowsWork())
                    .thenComparing(gap -> gap.subject.peer().isFloor())
                    .thenComparingDouble(gap -> -gap.ratio());

    /// Ten, and a margin for the noise of single timings.
    private static final double GROWTH_MAX = 13;

    // Growth is judged from at least these values, below which it is mostly noise.
    private static final double BASE_SECONDS_MIN = 0.02;
    private static final double BASE_MIB_MIN = 32;

    static Gap of(Case subject, CaseResult result) {
        var gap =
                new Gap(
                        subject,
                        new EnumMap<>(Scale.class),
                        new EnumMap<>(Scale.class),
                        new EnumMap<>(Scale.class));
        for (var label : Label.values()) {
            var run = result.runs().get(label);
            if (run != null) {
                gap.latest.clear();
                gap.latest.putAll(run.moldau());
                gap.peer.putAll(run.peer());
                if (label == Label.BEFORE) {
                    gap.before.putAll(run.moldau());
                }
            }
        }
        return gap;
    }

    /// Returns Moldau's time divided by the peer's at the largest size, or NaN unless both have
    /// completed it.
    double ratio() {
        var own = latest.get(Scale.TENFOLD);
        var other = peer.get(Scale.TENFOLD);
        return own == null || other == null || own.isCutOff() || other.isCutOff()
                ? Double.NaN
                : own.seconds() / other.seconds();
    }

    boolean isGrowthKnown() {
        var tenfold = latest.get(Scale.TENFOLD);
        return latest.containsKey(Scale.USUAL) && tenfold != null && !tenfold.isCutOff();
    }

    boolean timeOutgrowsWork() {
        return outgrowsWork(Timing::seconds, BASE_SECONDS_MIN);
    }

    boolean memoryOutgrowsWork() {
        return outgrowsWork(Timing::memoryMib, BASE_MIB_MIN);
    }

    private boolean outgrowsWork(ToDoubleFunction<Timing> figure, double baseMin) {
        var usual = latest.get(Scale.USUAL);
        var tenfold = latest.get(Scale.TENFOLD);
        return usual != null
                && tenfold != null
                && figure.applyAsDouble(tenfold)
                        > GROWTH_MAX * Math.max(baseMin, figure.applyAsDouble(usual));
    }
}
