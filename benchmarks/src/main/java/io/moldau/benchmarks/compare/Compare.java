package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The entry point of `benchmarks/compare`.
@Command(
        name = "benchmarks/compare",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = {
            "Starts Apache Kafka and Moldau on 127.0.0.1, runs the same workloads against each and prints the results.",
            "Pass --build as the first argument to rebuild Moldau first. See docs/reference/benchmarks.md."
        })
public final class Compare implements Callable<Integer> {
    @Mixin private final Options options = new Options();
    @Spec private CommandSpec spec;

    private Compare() {}

    public static void main(String[] args) {
        System.exit(
                new CommandLine(new Compare())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory;
        try {
            options.validate();
            options.requireFiles();
            directory =
                    Files.createTempDirectory(
                                    Files.createDirectories(options.directory), "compare-")
                            .toAbsolutePath();
        } catch (IllegalArgumentException e) {
            System.err.println("compare: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        } catch (IOException e) {
            System.err.println("compare: cannot create a directory in --dir: " + e);
            return CommandLine.ExitCode.USAGE;
        }
        System.err.println("Logs are in " + directory);
        var parameters = options.describe();
        System.err.println("Commit " + parameters.get("commit"));
        if (options.tls || options.selectedWorkloads().stream().anyMatch(Workload::isBesideLoad)) {
            options.certificate = Optional.of(TlsCertificate.create(directory));
        }
        var rounds = options.steady ? runSteady(directory) : runInSequence(directory);
        if (options.format == Options.Format.JSON) {
            System.out.print(Report.json(parameters, rounds.results(), rounds.warmups()));
        } else if (!options.steady) {
            System.out.print(Report.table(rounds.results()));
        }
        return rounds.failed() ? 1 : 0;
    }

    private Rounds runInSequence(Path directory) throws IOException, InterruptedException {
        return Rounds.withoutWarmup(
                options.growth.isSelected()
                        ? new GrowthRunner(options, directory).runAll()
                        : new WorkloadRunner(options, directory, options.selectedWorkloads())
                                .runAll());
    }

    /// Reports each workload when it ends, so that an interrupted run keeps the earlier ones.
    private Rounds runSteady(Path directory) throws IOException, InterruptedException {
        var all = Rounds.withoutWarmup(List.of());
        var remaining = new ArrayDeque<>(options.selectedWorkloads());
        while (!remaining.isEmpty()) {
            var first = remaining.getFirst();
            var home = directory.resolve(first.toString());
            try (var clusters = new RunningClusters(options, home, first.isBesideLoad())) {
                Rounds rounds;
                do {
                    var workload = remaining.removeFirst();
                    rounds = compare(workload, clusters, home);
                    print(workload, rounds);
                    all = all.plus(rounds);
                } while (options.reusesClusters && !rounds.failed() && !remaining.isEmpty());
            }
        }
        return all;
    }

    private Rounds compare(Workload workload, RunningClusters clusters, Path home)
            throws IOException, InterruptedException {
        if (!workload.hasSteadyState()) {
            return Rounds.withoutWarmup(
                    new WorkloadRunner(options, home, List.of(workload)).runAll());
        }
        return clusters.run(
                new Alternation(
                        (double) options.warmupLimitSeconds * options.systems.size(),
                        options.measuredRounds(),
                        Double.POSITIVE_INFINITY),
                options.systems.stream()
                        .map(system -> clusters.trial(system, workload, options))
                        .toList());
    }

    private void print(Workload workload, Rounds rounds) {
        var out = options.format == Options.Format.TABLE ? System.out : System.err;
        out.println(RepeatCommand.of(spec.commandLine().getParseResult(), workload));
        out.println(Report.table(rounds.results()));
    }
}
