package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.Ratio;
import io.moldau.benchmarks.compare.Spread;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// One measurement of both systems.
///
/// @param label what is measured, with its unit
/// @param ratio of Moldau's rounds to Kafka's
@NullMarked
record Figure(String label, boolean higherIsBetter, Spread kafka, Spread moldau, Ratio ratio) {
    /// A tie is no loss.
    boolean isLoss() {
        if (ratio.pairs() == 0) {
            // Kafka's figure is 0.
            return !higherIsBetter && moldau.median() > kafka.median();
        }
        return !ratio.isTie() && (ratio.median() < 1) == higherIsBetter;
    }

    /// Returns the label, both systems and the ratio.
    List<String> cells() {
        return List.of(label, format(kafka), format(moldau), ratio.format());
    }

    private static String format(Spread spread) {
        var min = Markdown.number(spread.min());
        var max = Markdown.number(spread.max());
        return Markdown.number(spread.median())
                + (min.equals(max) ? "" : " (" + min + " to " + max + ")");
    }
}
