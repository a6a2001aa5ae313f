package io.moldau.benchmarks.page;

import static io.moldau.benchmarks.compare.BrokerType.KAFKA;
import static io.moldau.benchmarks.compare.BrokerType.MOLDAU;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Measurement;
import io.moldau.benchmarks.compare.Ratio;
import io.moldau.benchmarks.compare.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The figures of both systems under one load.
@NullMarked
final class Load {
    private final String name;
    private final Output output;
    private final String kafkaWorkload;
    private final String moldauWorkload;
    private final List<Figure> figures = new ArrayList<>();

    /// @param name must make sense outside its section
    Load(String name, Output output, String kafkaWorkload, String moldauWorkload) {
        this.name = name;
        this.output = output;
        this.kafkaWorkload = kafkaWorkload;
        this.moldauWorkload = moldauWorkload;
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
                        output.spread(kafkaWorkload, KAFKA, metric),
                        output.spread(moldauWorkload, MOLDAU, metric),
                        Ratio.of(values(MOLDAU, metric), values(KAFKA, metric))));
        return this;
    }

    private double[] values(BrokerType system, String metric) {
        return output.values(system == KAFKA ? kafkaWorkload : moldauWorkload, system, metric);
    }

    String name() {
        return name;
    }

    List<Figure> figures() {
        return figures;
    }

    /// Returns a row for each figure. The first one names the systems that were not warm.
    List<List<String>> rows() {
        var rows = new ArrayList<List<String>>();
        for (var figure : figures) {
            var row = new ArrayList<>(figure.cells());
            row.addFirst(rows.isEmpty() ? name : "");
            row.add(rows.isEmpty() ? compilingSystems() : "");
            rows.add(row);
        }
        return rows;
    }

    private String compilingSystems() {
        return Stream.of(KAFKA, MOLDAU)
                .filter(this::isCompiling)
                .map(system ->
                        "%s %s%%"
                                .formatted(
                                        system == KAFKA ? "Kafka" : "Moldau",
                                        Markdown.rough(jitPercent(system))))
                .collect(Collectors.joining(", "));
    }

    boolean isCompiling(BrokerType system) {
        return jitPercent(system) >= Measurement.WARM_JIT_PERCENT;
    }

    private double jitPercent(BrokerType system) {
        return Spread.of(DoubleStream.of(values(system, Measurement.JIT_PERCENT))).median();
    }
}
