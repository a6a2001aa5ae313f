package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.Options;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/// The command-line options of `benchmarks/features`.
@NullMarked
final class FeatureOptions {
    enum Format {
        TABLE,
        JSON,
        MARKDOWN
    }

    enum Label {
        BEFORE,
        AFTER
    }

    @Option(names = "--executable", paramLabel = "FILE", description = "The Moldau executable.")
    Path executable = Options.inCheckout("deploy/target/moldau");

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "Selects the cases in whose SUITE/NAME the expression is found.")
    Pattern only = Pattern.compile(".*");

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "small|usual|tenfold",
            description = "The sizes to measure.")
    Set<Scale> scales = EnumSet.allOf(Scale.class);

    @Option(
            names = "--label",
            paramLabel = "before|after",
            description = "The column in which the timings are stored.")
    Label label = Label.AFTER;

    @Option(names = "--no-peers", description = "Keeps the stored timings of the peers and floors.")
    boolean skipsPeers;

    @Option(names = "--only-peers", description = "Keeps the stored timings of Moldau.")
    boolean skipsMoldau;

    @Option(names = "--report", description = "Prints the stored results, and measures nothing.")
    boolean onlyReports;

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "The time after which a timed operation is stopped.")
    int limitSeconds = 60;

    @Option(
            names = "--format",
            paramLabel = "table|json|markdown",
            description = "The output format. Progress goes to standard error.")
    Format format = Format.TABLE;

    @Option(names = "--results", paramLabel = "DIR", description = "The directory of the results.")
    Path results = Options.inCheckout("benchmarks/results");

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The parent directory for data and logs.")
    Path directory = Options.inCheckout("benchmarks/target");

    @Option(
            names = "--clients",
            paramLabel = "DIR",
            description = "The directory with the jars of each project in chaos-tests/clients.")
    Path clients = Options.inCheckout("chaos-tests/target/clients");

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description = "The first port that the nodes use; 0 for free ones.")
    int firstPort;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;
}
