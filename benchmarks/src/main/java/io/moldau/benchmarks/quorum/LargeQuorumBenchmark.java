package io.moldau.benchmarks.quorum;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The entry point of `benchmarks/quorum`.
@NullMarked
@Command(
        name = "benchmarks/quorum",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = {
            "Runs the metadata quorum, the sessions and the controller of a large cluster on 127.0.0.1, without brokers. Measures a join of all nodes, offset commits, new topics, a kill and a pause of the controller, and a restart of all nodes.",
            "Pass --build as the first argument to rebuild Moldau first. See docs/reference/benchmarks.md."
        })
public final class LargeQuorumBenchmark implements Callable<Integer> {
    @Mixin private final LargeQuorumOptions options = new LargeQuorumOptions();
    private final long startNanos = System.nanoTime();

    /// @param metrics those that were measured before a failure remain
    /// @param error empty if the run succeeded
    record Result(int nodes, Map<String, Double> metrics, String error) {}

    private LargeQuorumBenchmark() {}

    public static void main(String[] args) {
        System.exit(
                new CommandLine(new LargeQuorumBenchmark())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws IOException {
        try {
            options.validate();
        } catch (IllegalArgumentException e) {
            System.err.println("quorum: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        var directory = Files.createTempDirectory(Files.createDirectories(options.dir), "quorum-");
        printProgress("the logs are in " + directory);
        var results = new ArrayList<Result>();
        for (int size : options.nodes) {
            results.add(measure(size, directory.resolve(size + "-nodes")));
        }
        System.out.print(
                switch (options.format) {
                    case TABLE -> table(results);
                    case JSON ->
                            new ObjectMapper()
                                            .writerWithDefaultPrettyPrinter()
                                            .writeValueAsString(Map.of("results", results))
                                    + "\n";
                });
        return results.stream().allMatch(result -> result.error().isEmpty()) ? 0 : 1;
    }

    private Result measure(int size, Path home) {
        var metrics = new LinkedHashMap<String, Double>();
        try (var cluster = new HostedCluster(options, size, home)) {
            new LargeQuorumRun(
                            options,
                            size,
                            cluster,
                            event -> printProgress(size + " nodes: " + event),
                            (name, value) -> {
                                metrics.put(name, value);
                                System.err.println("  " + name + " " + number(value));
                            })
                    .run();
            return new Result(size, metrics, "");
        } catch (Exception e) {
            printProgress(size + " nodes: " + e);
            return new Result(size, metrics, e.toString());
        }
    }

    private void printProgress(String event) {
        System.err.printf(
                Locale.ROOT, "[%3.0f s] %s%n", (System.nanoTime() - startNanos) / 1e9, event);
    }

    private static String table(List<Result> results) {
        var table = new StringBuilder("%-40s".formatted("METRIC"));
        results.forEach(result -> table.append("%12s".formatted(result.nodes() + " NODES")));
        var names =
                results.stream().flatMap(result -> result.metrics().keySet().stream()).distinct();
        for (var name : names.toList()) {
            table.append("\n%-40s".formatted(name));
            for (var result : results) {
                var value = result.metrics().get(name);
                table.append("%12s".formatted(value == null ? "-" : number(value)));
            }
        }
        results.stream()
                .filter(result -> !result.error().isEmpty())
                .forEach(result ->
                        table.append(
                                "\nFAILED %s nodes: %s".formatted(result.nodes(), result.error())));
        return table + "\n";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value % 1 == 0 ? "%,.0f" : "%.2f", value);
    }
}
