package io.moldau.chaos.check;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.Needle;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Counts all findings and retains the first few of each kind.
final class Findings {
    /// One violation often affects thousands of records, and a few examples are enough to diagnose
    /// it.
    static final int KEPT_OF_A_KIND = 10;

    private final List<Finding> kept = new ArrayList<>();
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    /// Returns true if another finding of this kind would be retained. If not, [#count(Kind)] is
    /// cheaper than adding it.
    boolean keeps(Kind kind) {
        return counts.getOrDefault(kind, 0L) < KEPT_OF_A_KIND;
    }

    void count(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    @FormatMethod
    void add(Kind kind, long index, List<Needle> needles, String format, Object... arguments) {
        if (keeps(kind)) {
            kept.add(
                    new Finding(
                            kind, index, String.format(Locale.ROOT, format, arguments), needles));
        }
        count(kind);
    }

    List<Finding> kept() {
        return List.copyOf(kept);
    }

    /// Returns the number of findings by the label of their kind.
    Map<String, Long> counts() {
        var byLabel = new TreeMap<String, Long>();
        counts.forEach((kind, count) -> byLabel.put(kind.label(), count));
        return byLabel;
    }
}
