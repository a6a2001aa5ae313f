package io.moldau.benchmarks.features;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The entry point of `benchmarks/features`.
@Command(
        name = "benchmarks/features",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = {
            "Times each feature once at a small size, the usual size and ten times the usual size, beside the tool that a user would otherwise pick or a floor. Stores the timings and ranks the gaps.",
            "Needs GNU time. Pass --build as the first argument to rebuild Moldau first."
        })
@NullMarked
public final class FeaturesCommand implements Callable<Integer> {
    @Mixin private final FeatureOptions options = new FeatureOptions();

    private FeaturesCommand() {}

    public static void main(String[] args) {
        System.exit(
                new CommandLine(new FeaturesCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var suites =
                Suites.all().stream()
                        .filter(suite -> !suite.casesMatching(options.only).isEmpty())
                        .toList();
        if (suites.isEmpty()) {
            return reject("no case matches --only; --report lists the cases");
        }
        if (!options.onlyReports && !Files.isExecutable(options.executable)) {
            return reject("no Moldau executable at " + options.executable + "; set --executable");
        }
        var store = new ResultStore(options.results);
        boolean succeeded = options.onlyReports || measure(suites, store);
        var gaps = new ArrayList<Gap>();
        for (var suite : suites) {
            var results = store.read(suite);
            for (var each : suite.casesMatching(options.only)) {
                gaps.add(Gap.of(each, results.getOrDefault(each.name(), new CaseResult())));
            }
        }
        gaps.sort(Gap.WORST_FIRST);
        System.out.print(
                switch (options.format) {
                    case TABLE -> GapTables.text(gaps);
                    case JSON -> GapTables.json(gaps);
                    case MARKDOWN -> GapTables.markdown(gaps);
                });
        return succeeded ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private boolean measure(List<Suite> suites, ResultStore store)
            throws IOException, InterruptedException {
        var home =
                Files.createTempDirectory(Files.createDirectories(options.directory), "features-")
                        .toAbsolutePath();
        System.err.println("Logs are in " + home);
        boolean succeeded = true;
        for (var suite : suites) {
            try (var fixture = new Fixture(options, home.resolve(suite.name()))) {
                succeeded &= new SuiteRunner(options, store, suite, fixture).run();
            }
        }
        return succeeded;
    }

    private static int reject(String message) {
        System.err.println("features: " + message);
        return CommandLine.ExitCode.USAGE;
    }
}
