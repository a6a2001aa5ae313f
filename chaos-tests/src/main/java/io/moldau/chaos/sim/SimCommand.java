package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ReportFormat;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// Implements `moldau chaos sim`, which runs seeds until one fails or the limit is reached.
///
/// The exit status is 0 only if at least one seed ran and no invariant was violated.
@Command(
        name = "sim",
        mixinStandardHelpOptions = true,
        description = {
            "Simulates clusters under faults, one per seed, on all cores, and checks for lost"
                    + " records and offset commits.",
            "Runs 10,000 seeds unless --seeds or --minutes is given."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:at least one seed ran, and no invariant was violated",
            "1:an invariant was violated, or no seed ran",
            "2:usage error"
        })
public final class SimCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final long DEFAULT_SEEDS = 10_000;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;

    @Option(names = "--seeds", description = "Number of seeds to run.", paramLabel = "N")
    private Long count;

    @Option(
            names = "--minutes",
            description = "Time limit in minutes.",
            paramLabel = "M",
            converter = DurationConverter.Minutes.class)
    private Double minutes;

    @Option(
            names = "--from",
            description = "First seed to run. Default: a random seed.",
            paramLabel = "S")
    private Long first;

    @Option(names = "--seed", description = "Replays only this seed.", paramLabel = "S")
    private Long seed;

    @Option(
            names = "--without",
            split = ",",
            converter = FaultConverter.class,
            description = "Faults to exclude: ${COMPLETION-CANDIDATES}.",
            paramLabel = "FAULT")
    private Set<SimFault> excludedFaults = EnumSet.noneOf(SimFault.class);

    @Option(
            names = "--with",
            split = ",",
            description =
                    "Runs only seeds that have all of these workloads: ${COMPLETION-CANDIDATES}.",
            paramLabel = "WORKLOAD")
    private Set<OptionalWorkload> requiredWorkloads = EnumSet.noneOf(OptionalWorkload.class);

    @Option(
            names = "--keep-going",
            description = "Continues after a failure and lists all seeds that fail.")
    private boolean keepGoing;

    @Option(names = "--trace", description = "With --seed, prints the event trace.")
    private boolean trace;

    @Option(
            names = "--format",
            defaultValue = "text",
            description = "Output format: text or json.",
            paramLabel = "FORMAT")
    private ReportFormat format;

    static final class FaultConverter implements ITypeConverter<SimFault> {
        @Override
        public SimFault convert(String name) {
            return Stream.of(SimFault.values())
                    .filter(fault -> name.equalsIgnoreCase(fault.name()))
                    .findFirst()
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "there is no fault '%s'; --help lists them".formatted(name)));
        }
    }

    @Override
    public Integer call() {
        var out = spec.commandLine().getOut();
        return seed != null ? replay(out) : search(out);
    }

    private int replay(PrintWriter out) {
        var result =
                Simulation.run(Scenario.of(seed, excludedFaults), MutationHooks.PRODUCTION, trace);
        var text = format == ReportFormat.JSON ? SimReport.json(result) : SimReport.text(result);
        out.print(text);
        out.flush();
        return result.failed() ? FAILED : 0;
    }

    private int search(PrintWriter out) {
        long startNanos = System.nanoTime();
        long total = count != null ? count : minutes != null ? Long.MAX_VALUE : DEFAULT_SEEDS;
        long endNanos =
                startNanos
                        + (minutes == null
                                ? Duration.ofDays(365).toNanos()
                                : (long) (minutes * 60e9));
        long firstSeed = first != null ? first : new SimRandom(startNanos, 0).next() >>> 24;
        var runner =
                new SeedRunner(
                        MutationHooks.PRODUCTION, excludedFaults, requiredWorkloads, keepGoing);
        var report = new SimReport(runner, firstSeed, startNanos);
        if (keepGoing && format == ReportFormat.TEXT) {
            runner.onFailure(result ->
                    out.println(
                            "seed %s failed: %s"
                                    .formatted(result.scenario().seed(), result.failure())));
        }
        var progress =
                format == ReportFormat.TEXT
                        ? Thread.ofVirtual().start(() -> printProgress(report, out))
                        : Thread.ofVirtual().unstarted(() -> {});
        var failure = runner.run(firstSeed, total, endNanos);
        progress.interrupt();
        var smallest = failure.map(result -> SeedRunner.shrink(result, MutationHooks.PRODUCTION));
        out.print(format == ReportFormat.JSON ? report.json(smallest) : report.text(smallest));
        out.flush();
        return smallest.isPresent() || runner.seeds() == 0 ? FAILED : 0;
    }

    private static void printProgress(SimReport report, PrintWriter out) {
        try {
            while (true) {
                Thread.sleep(PROGRESS_INTERVAL);
                out.println(report.summaryLine());
                out.flush();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The caller prints the final line.
        }
    }
}
