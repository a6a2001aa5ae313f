package io.moldau.chaos.report;

import io.moldau.chaos.timeline.FaultSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Draws one row per fault kind, with a bar for the duration of each fault.
final class FaultTimeline {
    private static final double ROW_HEIGHT = 17;
    private static final double HEADER_HEIGHT = 26;

    private final TimeAxis axis;
    private final Map<String, List<FaultSpan>> byKind = new TreeMap<>();

    FaultTimeline(TimeAxis axis, List<FaultSpan> faults) {
        this.axis = axis;
        faults.forEach(
                fault -> byKind.computeIfAbsent(fault.kind(), _ -> new ArrayList<>()).add(fault));
    }

    double height() {
        return HEADER_HEIGHT + ROW_HEIGHT * Math.max(1, byKind.size()) + 12;
    }

    /// Draws the rows, and shades the interval of each fault in the charts above them.
    void draw(Svg svg, double top, double shadeTop) {
        svg.text(0, top + 14, "start", "title", "faults");
        double y = top + HEADER_HEIGHT - 6;
        for (var entry : byKind.entrySet()) {
            svg.text(TimeAxis.LEFT - 8, y + 11, "end", "name", entry.getKey());
            double trackWidth = axis.right() - TimeAxis.LEFT;
            svg.rect(TimeAxis.LEFT, y + 1, trackWidth, ROW_HEIGHT - 4, "track", "");
            for (var fault : entry.getValue()) {
                double x = axis.x(fault.startNanos());
                double width = Math.max(2.5, axis.x(fault.endNanos()) - x);
                svg.rect(x, shadeTop, width, top - shadeTop, "shade", "");
                svg.rect(x, y + 1, width, ROW_HEIGHT - 4, "fault", tooltip(fault));
            }
            y += ROW_HEIGHT;
        }
    }

    private static String tooltip(FaultSpan fault) {
        return "%s %s  %s%s%s"
                .formatted(
                        Html.elapsedTime(fault.startNanos()),
                        fault.kind(),
                        fault.target(),
                        fault.endNanos() == fault.startNanos()
                                ? ""
                                : "  for " + Html.duration(fault.endNanos() - fault.startNanos()),
                        fault.details().isEmpty() ? "" : "\n" + fault.details());
    }
}
