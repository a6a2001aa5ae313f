package io.moldau.benchmarks.page;

import static io.moldau.benchmarks.compare.BrokerType.KAFKA;
import static io.moldau.benchmarks.compare.BrokerType.MOLDAU;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Measurement;
import io.moldau.benchmarks.compare.Spread;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The figures of both systems under one workload. The first one is its main figure.
@NullMarked
final class Load {
    private final String name;
    private final Output output;
    private final String workload;
    private final List<Figure> figures = new ArrayList<>();
    private boolean isHeadline;

    /// @param name must make sense outside its section, and fit into a panel of the [Chart]
    Load(String name, Output output, String workload) {
        this.name = name;
        this.output = output;
        this.workload = workload;
    }

    /// Adds a figure for which a higher value is better.
    Load higher(String label, String metric) {
        return add(label, true, metric);
    }

    /// Adds a figure for which a lower value is better.
    Load lower(String label, String metric) {
        return add(label, false, metric);
    }

    private Load add(String label, boolean higherIsBetter, String metric) {
        figures.add(
                new Figure(
                        label,
                        higherIsBetter,
                        output.spread(workload, KAFKA, metric),
                        output.spread(workload, MOLDAU, metric)));
        return this;
    }

    /// Adds a rate in the first minute of the warm-up.
    Load firstMinute(String label, String metric) {
        figures.add(
                new Figure(label, true, firstMinute(KAFKA, metric), firstMinute(MOLDAU, metric)));
        return this;
    }

    private Spread firstMinute(BrokerType system, String metric) {
        return Spread.of(
                output.warmup(workload, system).orElseThrow().firstMinute(), system, metric);
    }

    /// Puts the main figure into the README's chart, whatever its result.
    Load headline() {
        isHeadline = true;
        return this;
    }

    String name() {
        return name;
    }

    List<Figure> figures() {
        return figures;
    }

    Figure mainFigure() {
        return figures.getFirst();
    }

    boolean isInChart() {
        return isHeadline || mainFigure().moldauIsWorse();
    }

    /// Returns true if the load was meant to be measured in a steady state, and the system was in
    /// none.
    boolean missedSteadyState(BrokerType system) {
        return output.warmup(workload, system)
                .filter(warmup -> !warmup.isSteadyIn(output.rounds(workload)))
                .isPresent();
    }

    /// Returns a row for each figure, and one that says whether the systems were steady.
    List<List<String>> rows() {
        var rows = new ArrayList<List<String>>();
        for (var figure : figures) {
            var row = new ArrayList<>(figure.cells());
            row.addFirst(rows.isEmpty() ? name : "");
            rows.add(row);
        }
        rows.add(List.of("", "Steady state", steadiness(KAFKA), steadiness(MOLDAU), ""));
        return rows;
    }

    /// Omits the length of the warm-up, because only the first system warms up twice.
    private String steadiness(BrokerType system) {
        var warmup = output.warmup(workload, system);
        if (warmup.filter(one -> one.isSteadyIn(output.rounds(workload))).isPresent()) {
            return "Yes";
        }
        double jitPercent = output.spread(workload, system, Measurement.JIT_PERCENT).median();
        return "No; JIT " + Markdown.rough(jitPercent) + "%";
    }
}
