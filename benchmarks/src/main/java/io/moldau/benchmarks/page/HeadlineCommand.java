package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.HeadlineRun;
import io.moldau.benchmarks.compare.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// The entry point of `benchmarks/headline`.
@NullMarked
@Command(
        name = "benchmarks/headline",
        sortOptions = false,
        usageHelpWidth = 100,
        description = {
            "Compares three nodes of Moldau with three of Apache Kafka, with their default settings, in ten minutes.",
            "Pass --build as the first argument to rebuild Moldau first. See docs/internals/benchmark-methods.md."
        })
public final class HeadlineCommand implements Callable<Integer> {
    private static final int WARMUP_SECONDS = 330;
    private static final int DURATION_SECONDS = 240;

    enum Format {
        TABLE,
        JSON
    }

    private final Path checkout = Path.of(System.getProperty("compare.checkout", "."));

    @Option(
            names = "--format",
            paramLabel = "table|json",
            description =
                    "The output format. Progress goes to standard error, and with json, so does the table.")
    Format format = Format.TABLE;

    @Option(
            names = "--compare",
            arity = "2",
            paramLabel = "FILE",
            description =
                    "Measures nothing, but compares the JSON of two runs. Exits with 1 unless the spreads of each ratio overlap.")
    @Nullable List<Path> compared;

    @Option(
            names = "--write",
            paramLabel = "FILE",
            description =
                    "Measures nothing, but stores the JSON of a run in benchmarks/results, and writes the benchmark page and the README's figures.")
    Optional<Path> written = Optional.empty();

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description =
                    "The longest time from the start to the measured rounds; ${DEFAULT-VALUE} by default.")
    int warmupSeconds = WARMUP_SECONDS;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "The time of the measured rounds; ${DEFAULT-VALUE} by default.")
    int durationSeconds = DURATION_SECONDS;

    @Option(names = "--moldau", paramLabel = "FILE", description = "The Moldau executable.")
    Path moldau = checkout.resolve("deploy/target/moldau");

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The parent directory for data and logs.")
    Path directory = checkout.resolve("benchmarks/target");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;

    private HeadlineCommand() {}

    public static void main(String[] args) {
        System.exit(
                new CommandLine(new HeadlineCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (compared == null) {
                return written.isPresent() ? write(written.get()) : measure();
            }
            if (compared.size() > 2 || written.isPresent()) {
                throw new RejectedException("--compare takes two files, and excludes --write");
            }
            return compare(compared.getFirst(), compared.getLast());
        } catch (RejectedException | IllegalArgumentException e) {
            System.err.println("headline: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (IOException e) {
            System.err.println(
                    "headline: " + (e.getClass() == IOException.class ? e.getMessage() : e));
            return ExitCode.SOFTWARE;
        }
    }

    private int measure() throws IOException, InterruptedException {
        if (warmupSeconds < 0 || durationSeconds < 1) {
            throw new RejectedException(
                    "--duration must be positive, and --warmup must not be negative");
        }
        var setup = Setup.of(moldau, /* smoke= */ false);
        try {
            CleanBuild.require(checkout, moldau, System.getenv());
        } catch (RejectedException e) {
            System.err.println("Warning: the result will not describe a commit: " + e.getMessage());
        }
        var rounds = new HeadlineRun(moldau, directory, warmupSeconds, durationSeconds).run();
        var result = new HeadlineResult(setup, command(), rounds.results(), rounds.warmups());
        if (format == Format.JSON) {
            System.out.print(result.json());
        }
        if (rounds.failed()) {
            System.err.print(Report.failures(rounds.results()));
            return ExitCode.SOFTWARE;
        }
        (format == Format.JSON ? System.err : System.out).print(result.text().plain());
        return ExitCode.OK;
    }

    private String command() {
        return "benchmarks/headline"
                + (warmupSeconds == WARMUP_SECONDS ? "" : " --warmup " + warmupSeconds)
                + (durationSeconds == DURATION_SECONDS ? "" : " --duration " + durationSeconds);
    }

    private static int compare(Path firstFile, Path secondFile) {
        var first = HeadlineResult.read(firstFile);
        var second = HeadlineResult.read(secondFile);
        var agreement = first.compareWith(second);
        System.out.println("First:  " + first.setup());
        System.out.println("Second: " + second.setup());
        System.out.println(Report.aligned(agreement.rows()));
        System.out.println(agreement.isComplete() ? "The runs agree." : "The runs do NOT agree.");
        return agreement.isComplete() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private int write(Path file) throws IOException {
        var results = new ResultsDirectory(checkout.resolve("benchmarks/results"));
        for (var page : Documents.writeHeadline(HeadlineResult.read(file), results, checkout)) {
            System.out.println("Wrote " + page);
        }
        return ExitCode.OK;
    }
}
