package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Formats the result of one seed or of a range of seeds as text or JSON.
final class SimReport {
    private static final int TRACE_LINES = 40;

    private final SeedRunner runner;
    private final long firstSeed;
    private final long startNanos;

    SimReport(SeedRunner runner, long firstSeed, long startNanos) {
        this.runner = runner;
        this.firstSeed = firstSeed;
        this.startNanos = startNanos;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// Returns a one-line summary of the progress so far.
    String summaryLine() {
        double seconds = seconds();
        return String.format(
                Locale.ROOT,
                "%s seeds in %.0f s (%.0f/s), %s with groups, %s with transactions, %.1f virtual"
                        + " hours, %s faults, %s events, %s leader epochs, %s takeovers, %s records and"
                        + " %s commits acknowledged%s",
                runner.seeds(),
                seconds,
                runner.seeds() / seconds,
                runner.seedsWith(OptionalWorkload.GROUPS),
                runner.seedsWith(OptionalWorkload.TRANSACTIONS),
                runner.virtualHours(),
                total(runner.faultCounts()),
                runner.events(),
                runner.leaderEpochs(),
                runner.takeovers(),
                runner.acknowledgedRecords(),
                runner.acknowledgedCommits(),
                runner.failedSeeds().isEmpty() ? "" : ", failed: " + runner.failedSeeds());
    }

    /// @param failure the shrunk result of the first failed seed, if there is one
    String text(Optional<SeedResult> failure) {
        var text = new StringBuilder(summaryLine()).append('\n');
        text.append("seeds: %s to %s%n".formatted(firstSeed, runner.lastSeed()));
        text.append("faults: ").append(faults(runner.faultCounts(), "%s %s", ", ")).append('\n');
        if (runner.seeds() == 0) {
            text.append("chaos: FAILED  no seed was run\n");
        }
        failure.ifPresent(shrunk -> appendFailure(shrunk, text));
        return text.toString();
    }

    private static void appendFailure(SeedResult shrunk, StringBuilder text) {
        var lines = SimCommand.replayWithTrace(shrunk).trace().lines().toList();
        text.append("chaos: FAILED  ").append(shrunk.failure()).append('\n');
        text.append(shrunk.scenario()).append('\n');
        text.append("last events:\n");
        lines.stream()
                .skip(Math.max(0, lines.size() - TRACE_LINES))
                .forEach(line -> text.append("  ").append(line).append('\n'));
        text.append("replay: ").append(replayCommand(shrunk)).append('\n');
    }

    String json(Optional<SeedResult> failure) {
        return String.format(
                Locale.ROOT,
                """
                {"seeds":%s,"from":%s,"seconds":%.1f,"seedsWithGroups":%s,\
                "seedsWithTransactions":%s,"failedSeeds":%s,\
                "virtualHours":%.2f,"events":%s,"reigns":%s,"acknowledged":%s,"commits":%s,\
                "takeovers":%s,"violations":%s,"faults":{%s}%s}
                """,
                runner.seeds(),
                firstSeed,
                seconds(),
                runner.seedsWith(OptionalWorkload.GROUPS),
                runner.seedsWith(OptionalWorkload.TRANSACTIONS),
                runner.failedSeeds(),
                runner.virtualHours(),
                runner.events(),
                runner.leaderEpochs(),
                runner.acknowledgedRecords(),
                runner.acknowledgedCommits(),
                runner.takeovers(),
                runner.failedSeeds().size(),
                faults(runner.faultCounts(), "\"%s\":%s", ","),
                failure.map(SimReport::failureJson).orElse(""));
    }

    private static String failureJson(SeedResult shrunk) {
        return ",\"seed\":%s,\"failure\":\"%s\",\"replay\":\"%s\""
                .formatted(
                        shrunk.scenario().seed(), escaped(shrunk.failure()), replayCommand(shrunk));
    }

    /// Formats the result of a replayed seed.
    static String text(SeedResult result) {
        return String.format(
                Locale.ROOT,
                "%s%n%s%s events, %s leader epochs, %s takeovers, %s records and %s commits"
                        + " acknowledged, trace hash %016x%n%s",
                result.scenario(),
                result.trace(),
                result.events(),
                result.leaderEpochs(),
                result.takeovers(),
                result.acknowledgedRecords(),
                result.acknowledgedCommits(),
                result.traceHash(),
                result.failed() ? "chaos: FAILED  %s%n".formatted(result.failure()) : "");
    }

    static String json(SeedResult result) {
        return """
        {"seed":%s,"events":%s,"reigns":%s,"acknowledged":%s,"commits":%s,"takeovers":%s,\
        "traceHash":"%s","violations":%s,"faults":{%s}%s}
        """
                .formatted(
                        result.scenario().seed(),
                        result.events(),
                        result.leaderEpochs(),
                        result.acknowledgedRecords(),
                        result.acknowledgedCommits(),
                        result.takeovers(),
                        HexFormat.of().toHexDigits(result.traceHash()),
                        result.failed() ? 1 : 0,
                        faults(result.faultCounts(), "\"%s\":%s", ","),
                        result.failed() ? failureJson(result) : "");
    }

    private static String faults(Map<SimFault, Long> faultCounts, String format, String separator) {
        return faultCounts.entrySet().stream()
                .map(entry -> String.format(Locale.ROOT, format, entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(separator));
    }

    private static long total(Map<SimFault, Long> faultCounts) {
        return faultCounts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /// Returns the command that replays the shrunk failure.
    private static String replayCommand(SeedResult shrunk) {
        var dropped =
                faultsToExclude(shrunk.scenario()).stream()
                        .map(SimFault::name)
                        .collect(Collectors.joining(","));
        return "moldau chaos sim --seed %s%s --trace"
                .formatted(
                        shrunk.scenario().seed(), dropped.isEmpty() ? "" : " --without " + dropped);
    }

    /// Returns the faults to exclude so that the seed yields this scenario. Excluding a fault can
    /// enable others that it suppressed, so those are excluded too.
    static Set<SimFault> faultsToExclude(Scenario scenario) {
        var excluded = EnumSet.noneOf(SimFault.class);
        while (true) {
            var surplus =
                    Scenario.of(scenario.seed(), excluded).faults().stream()
                            .filter(fault -> !scenario.has(fault))
                            .toList();
            if (!excluded.addAll(surplus)) {
                return excluded;
            }
        }
    }
}
