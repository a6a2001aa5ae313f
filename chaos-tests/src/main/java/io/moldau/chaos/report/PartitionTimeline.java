package io.moldau.chaos.report;

import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.ClusterSample.PartitionSample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Draws one row per partition in the colour of its leader, paler while the partition is
/// under-replicated. The first row shows the controller.
final class PartitionTimeline {
    private static final double ROW_HEIGHT = 12;
    private static final double HEADER_HEIGHT = 26;

    private final TimeAxis axis;
    private final List<ClusterSample> samples;
    private final Map<String, List<State>> rows = new TreeMap<>(PartitionTimeline::compare);
    private final List<State> controllers = new ArrayList<>();

    PartitionTimeline(TimeAxis axis, List<ClusterSample> samples) {
        this.axis = axis;
        this.samples = samples;
        for (var sample : samples) {
            add(controllers, new State(sample.nanos(), sample.controllerId(), true, ""));
            for (var partition : sample.partitions()) {
                add(
                        rows.computeIfAbsent(partition.name(), _ -> new ArrayList<>()),
                        State.of(sample.nanos(), partition));
            }
        }
    }

    /// The state that a row shows from `nanos` until the next change.
    private record State(long nanos, int leaderId, boolean fullyReplicated, String description) {
        private static State of(long nanos, PartitionSample partition) {
            return new State(
                    nanos,
                    partition.leaderId(),
                    partition.isr().size() >= partition.replicas().size(),
                    "leader %s, ISR %s of %s"
                            .formatted(
                                    partition.leaderId() < 0 ? "none" : partition.leaderId(),
                                    partition.isr(),
                                    partition.replicas()));
        }

        private boolean isSameState(State other) {
            return leaderId == other.leaderId
                    && fullyReplicated == other.fullyReplicated
                    && description.equals(other.description);
        }
    }

    private static void add(List<State> row, State state) {
        if (row.isEmpty() || !row.getLast().isSameState(state)) {
            row.add(state);
        }
    }

    /// Sorts by topic and then numerically by partition, so that `chaos-0-10` follows `chaos-0-9`.
    private static int compare(String one, String other) {
        return Comparator.comparing(PartitionTimeline::topicOf)
                .thenComparingInt(PartitionTimeline::numberOf)
                .compare(one, other);
    }

    private static String topicOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('-')));
    }

    private static int numberOf(String name) {
        var digits = name.substring(name.lastIndexOf('-') + 1);
        return digits.matches("\\d{1,9}") ? Integer.parseInt(digits) : 0;
    }

    /// Returns the partition names, indexed by history key: sorted by topic and partition. The
    /// history numbers all partitions, so the indexes are wrong if a partition was never sampled.
    List<String> names() {
        return List.copyOf(rows.keySet());
    }

    double height() {
        return HEADER_HEIGHT + ROW_HEIGHT * (rows.size() + 1) + 16;
    }

    void draw(Svg svg, double top, List<UnavailableInterval> intervals) {
        svg.text(0, top + 14, "start", "title", "leaders and ISR");
        double y = top + HEADER_HEIGHT - 4;
        row(svg, y, "controller", controllers);
        y += ROW_HEIGHT + 4;
        int key = 0;
        for (var entry : rows.entrySet()) {
            row(svg, y, entry.getKey(), entry.getValue());
            markUnavailable(svg, y, key++, intervals);
            y += ROW_HEIGHT;
        }
    }

    private void row(Svg svg, double y, String name, List<State> states) {
        svg.text(TimeAxis.LEFT - 8, y + 9, "end", "name", name);
        for (int i = 0; i < states.size(); i++) {
            var state = states.get(i);
            long until =
                    i + 1 < states.size() ? states.get(i + 1).nanos() : samples.getLast().nanos();
            double x = axis.x(state.nanos());
            svg.rect(x, y, axis.x(until) - x, ROW_HEIGHT - 2, style(state), tooltip(name, state));
        }
    }

    private static String style(State state) {
        if (state.leaderId() < 0) {
            return "none";
        }
        int colour = state.leaderId() <= 5 ? state.leaderId() : 0;
        return "n" + colour + (state.fullyReplicated() ? "" : " thin");
    }

    private static String tooltip(String name, State state) {
        var description =
                state.description().isEmpty() ? "node " + state.leaderId() : state.description();
        return "%s %s: %s".formatted(Html.elapsedTime(state.nanos()), name, description);
    }

    private void markUnavailable(Svg svg, double y, int key, List<UnavailableInterval> intervals) {
        for (var interval : intervals) {
            if (interval.key() == key) {
                double x = axis.x(interval.fromNanos());
                double middle = y + ROW_HEIGHT / 2 - 1;
                svg.line(x, middle, Math.max(x + 1, axis.x(interval.toNanos())), middle, "wait");
            }
        }
    }
}
