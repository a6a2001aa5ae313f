package io.moldau.chaos.check;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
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
    static final int RETAINED_PER_KIND = 10;

    private final List<Finding> retained = new ArrayList<>();
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    /// Returns true if another finding of this kind would be retained. If not, [#count(Kind)] is
    /// cheaper than adding it.
    boolean wouldRetain(Kind kind) {
        return counts.getOrDefault(kind, 0L) < RETAINED_PER_KIND;
    }

    void count(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    @FormatMethod
    void add(Kind kind, long index, List<LineFilter> filters, String format, Object... arguments) {
        if (wouldRetain(kind)) {
            retained.add(
                    new Finding(
                            kind, index, String.format(Locale.ROOT, format, arguments), filters));
        }
        count(kind);
    }

    List<Finding> retained() {
        return List.copyOf(retained);
    }

    /// Returns the number of findings by the label of their kind.
    Map<String, Long> counts() {
        var byLabel = new TreeMap<String, Long>();
        counts.forEach((kind, count) -> byLabel.put(kind.label(), count));
        return byLabel;
    }
}
