package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The entry point of `benchmarks/compare`.
@Command(
        name = "benchmarks/compare",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = {
            "Starts Apache Kafka and Moldau on 127.0.0.1, one after the other, runs the same workloads against each and prints the results.",
            "Pass --build as the first argument to rebuild Moldau first. See docs/benchmarks.md."
        })
public final class Compare implements Callable<Integer> {
    @Mixin private final Options options = new Options();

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
        var results = new WorkloadRunner(options, directory).runAll();
        System.out.print(
                switch (options.format) {
                    case TABLE -> Report.table(results);
                    case JSON -> Report.json(options.describe(), results);
                });
        return results.stream().anyMatch(Result::failed) ? 1 : 0;
    }
}
