package io.moldau.benchmarks.page;

import io.moldau.chaos.store.S3Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// The entry point of `benchmarks/page`.
@NullMarked
@Command(
        name = "benchmarks/page",
        sortOptions = false,
        usageHelpWidth = 100,
        description = {
            "Measures the sections of docs/reference/benchmarks.md that have no stored result of this build. Once all have a result of any build, writes that page and the README's figures.",
            "Pass --build as the first argument to rebuild Moldau first."
        })
public final class PageCommand implements Callable<Integer> {
    private final Path checkout = Path.of(System.getProperty("compare.checkout", "."));

    @Option(
            names = "--sections",
            split = ",",
            paramLabel = "NAME",
            description = "Measures only these sections, also if they have a result.")
    @Nullable List<String> names;

    @Option(
            names = "--list",
            description = "Lists the sections with their estimated times, and measures nothing.")
    boolean lists;

    @Option(
            names = "--warmup-factor",
            paramLabel = "N",
            description = "Multiplies the time limits of the warm-ups.")
    int warmupFactor = 1;

    @Option(
            names = "--smoke",
            description =
                    "Tries the sections with tiny durations and sizes, on any build, and writes copies of the pages to the results directory.")
    boolean smoke;

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description =
                    "The directory for results, data and logs: by default benchmarks/results, or benchmarks/target/smoke with --smoke.")
    Optional<Path> resultsPath = Optional.empty();

    @Option(names = "--moldau", paramLabel = "FILE", description = "The Moldau executable.")
    Path moldau = checkout.resolve("deploy/target/moldau");

    @Option(names = "--s3-server", paramLabel = "PATH", description = "As for benchmarks/tiered.")
    Optional<Path> s3Server = Optional.empty();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;

    private PageCommand() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new PageCommand()).execute(args));
    }

    @Override
    public Integer call() {
        try {
            return run();
        } catch (RejectedException e) {
            System.err.println("page: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (InterruptedException _) {
            System.err.println("page: interrupted; the next run repeats this section");
            return ExitCode.SOFTWARE;
        } catch (IOException e) {
            System.err.println("page: " + (e.getClass() == IOException.class ? e.getMessage() : e));
            return ExitCode.SOFTWARE;
        }
    }

    private int run() throws IOException, InterruptedException {
        if (warmupFactor < 1 || warmupFactor > 100) {
            throw new RejectedException("--warmup-factor must be between 1 and 100");
        }
        if (names != null && names.isEmpty()) {
            throw new RejectedException("--sections needs the name of a section; see --list");
        }
        var directory =
                resultsPath
                        .orElse(
                                checkout.resolve(
                                        smoke ? "benchmarks/target/smoke" : "benchmarks/results"))
                        .toAbsolutePath();
        var run =
                new PageRun(
                        new Sections(smoke, warmupFactor).all(),
                        new ResultsDirectory(directory),
                        new BenchmarkProcess(moldau.toAbsolutePath(), s3Server),
                        this::currentSetup,
                        System.out);
        if (lists) {
            list(run);
            return ExitCode.OK;
        }
        var lockFile = Files.createDirectories(directory).resolve("lock");
        try (var lock =
                FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new RejectedException(
                        "another run uses " + directory + "; wait until it ends");
            }
            return measureAndWrite(run);
        }
    }

    private static void list(PageRun run) throws IOException {
        var stored = run.stored();
        var row = "%-16s %8s  %s%n";
        System.out.printf(Locale.ROOT, row, "SECTION", "MINUTES", "RESULT");
        for (var section : run.sections()) {
            System.out.printf(
                    Locale.ROOT,
                    row,
                    section.name(),
                    section.minutes(),
                    stored.containsKey(section)
                            ? "commit " + stored.get(section).setup().commit()
                            : "missing");
        }
    }

    private int measureAndWrite(PageRun run) throws IOException, InterruptedException {
        var selected =
                names == null
                        ? run.outdated()
                        : names.stream().map(name -> find(run, name)).toList();
        requireS3Server(selected);
        // Only once: a later change to the checkout does not affect what is measured.
        if (!smoke && !selected.isEmpty()) {
            CleanBuild.require(checkout, moldau, System.getenv());
        }
        var failed = run.measure(selected);
        if (!failed.isEmpty()) {
            System.err.println(
                    "page: no page was written, because sections failed; repeat them with --sections "
                            + namesOf(failed));
            return ExitCode.SOFTWARE;
        }
        var missing = run.missing();
        if (!missing.isEmpty()) {
            System.out.println(
                    "The pages will be written once these sections have a result: "
                            + namesOf(missing));
            return ExitCode.OK;
        }
        for (var file : Documents.write(run.stored(), checkout, run.results().path())) {
            System.out.println("Wrote " + file);
        }
        return ExitCode.OK;
    }

    private static Section find(PageRun run, String name) {
        return run.sections().stream()
                .filter(section -> section.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new RejectedException(
                                "there is no section "
                                        + name
                                        + "; choose from "
                                        + namesOf(run.sections())));
    }

    private static String namesOf(List<Section> sections) {
        return sections.stream().map(Section::name).collect(Collectors.joining(","));
    }

    /// The sections that need the server would otherwise fail only after hours.
    private void requireS3Server(List<Section> selected) {
        boolean isNeeded =
                selected.stream()
                        .flatMap(section -> section.invocations().stream())
                        .anyMatch(invocation -> invocation.program().needsS3Server());
        var found =
                s3Server.isPresent()
                        ? S3Program.at(s3Server.get())
                        : S3Program.find(
                                System.getenv().getOrDefault("PATH", ""),
                                checkout.resolve("deploy/target/moldau").toAbsolutePath());
        if (isNeeded && found.isEmpty()) {
            throw new RejectedException(
                    "no S3 server found; set --s3-server to MinIO's executable or to a directory with the jars of S3Proxy");
        }
    }

    private Setup currentSetup() throws IOException, InterruptedException {
        return Setup.of(moldau, smoke);
    }
}
