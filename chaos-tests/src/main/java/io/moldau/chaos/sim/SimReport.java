package io.moldau.chaos.sim;

import io.moldau.broker.text.Json;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Formats the result of one seed or of a range of seeds as text or JSON.
record SimReport(SeedRunner runner, long firstSeed, long startNanos) {
    private static final int TRACE_LINES = 40;

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// Returns a one-line summary of the progress so far.
    String summaryLine() {
        double seconds = seconds();
        return String.format(
                Locale.ROOT,
                "%s seeds in %.0f s (%.0f/s), %s with groups, %s with transactions, %s with the balancer and %s moves,"
                        + " %s with tiering and %s uploads, %s with %s backups and %s restores, %.1f virtual"
                        + " hours, %s faults, %s events, %s leader epochs, %s takeovers, %s records and"
                        + " %s commits acknowledged%s",
                runner.seeds(),
                seconds,
                runner.seeds() / seconds,
                runner.seedsWith(OptionalWorkload.GROUPS),
                runner.seedsWith(OptionalWorkload.TRANSACTIONS),
                runner.seedsWith(OptionalWorkload.BALANCER),
                runner.balancerMoves(),
                runner.seedsWith(OptionalWorkload.TIERING),
                runner.uploads(),
                runner.seedsWith(OptionalWorkload.BACKUPS),
                runner.backups(),
                runner.restores(),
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
        text.append("faults: ").append(counts(runner.faultCounts())).append('\n');
        text.append("seeds with rare cases: ").append(counts(runner.marks())).append('\n');
        if (runner.seeds() == 0) {
            text.append("chaos: FAILED  no seed was run\n");
        }
        failure.ifPresent(shrunk -> appendFailure(shrunk, text));
        return text.toString();
    }

    private static void appendFailure(SeedResult shrunk, StringBuilder text) {
        var lines =
                Simulation.run(shrunk.scenario(), MutationHooks.PRODUCTION, true)
                        .trace()
                        .lines()
                        .toList();
        text.append("chaos: FAILED  ").append(shrunk.failure()).append('\n');
        text.append(shrunk.scenario()).append('\n');
        text.append("last events:\n");
        lines.stream()
                .skip(Math.max(0, lines.size() - TRACE_LINES))
                .forEach(line -> text.append("  ").append(line).append('\n'));
        text.append("replay: ").append(replayCommand(shrunk)).append('\n');
    }

    String json(Optional<SeedResult> failure) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("seeds", runner.seeds());
        fields.put("from", firstSeed);
        fields.put("seconds", rounded(seconds(), 1));
        fields.put("seedsWithGroups", runner.seedsWith(OptionalWorkload.GROUPS));
        fields.put("seedsWithTransactions", runner.seedsWith(OptionalWorkload.TRANSACTIONS));
        fields.put("seedsWithBalancer", runner.seedsWith(OptionalWorkload.BALANCER));
        fields.put("balancerMoves", runner.balancerMoves());
        fields.put("seedsWithTiering", runner.seedsWith(OptionalWorkload.TIERING));
        fields.put("uploads", runner.uploads());
        fields.put("seedsWithBackups", runner.seedsWith(OptionalWorkload.BACKUPS));
        fields.put("backups", runner.backups());
        fields.put("restores", runner.restores());
        fields.put("failedSeeds", runner.failedSeeds());
        fields.put("virtualHours", rounded(runner.virtualHours(), 2));
        fields.put("events", runner.events());
        fields.put("leaderEpochs", runner.leaderEpochs());
        fields.put("acknowledged", runner.acknowledgedRecords());
        fields.put("commits", runner.acknowledgedCommits());
        fields.put("takeovers", runner.takeovers());
        var marks = new LinkedHashMap<String, Long>();
        runner.marks().forEach((mark, count) -> marks.put(mark.name(), count));
        fields.put("rareCases", marks);
        fields.put("violations", runner.failedSeeds().size());
        fields.put("faults", byName(runner.faultCounts()));
        failure.ifPresent(shrunk -> putFailure(shrunk, fields));
        return Json.of(fields) + "\n";
    }

    private static BigDecimal rounded(double value, int decimals) {
        return BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP);
    }

    private static void putFailure(SeedResult shrunk, Map<String, Object> fields) {
        fields.put("seed", shrunk.scenario().seed());
        fields.put("failure", shrunk.failure());
        fields.put("replay", replayCommand(shrunk));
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
        var fields = new LinkedHashMap<String, Object>();
        fields.put("seed", result.scenario().seed());
        fields.put("events", result.events());
        fields.put("leaderEpochs", result.leaderEpochs());
        fields.put("acknowledged", result.acknowledgedRecords());
        fields.put("commits", result.acknowledgedCommits());
        fields.put("takeovers", result.takeovers());
        fields.put("traceHash", HexFormat.of().toHexDigits(result.traceHash()));
        fields.put("violations", result.failed() ? 1 : 0);
        fields.put("faults", byName(result.faultCounts()));
        if (result.failed()) {
            putFailure(result, fields);
        }
        return Json.of(fields) + "\n";
    }

    private static String counts(Map<?, Long> counts) {
        return counts.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", "));
    }

    private static Map<String, Long> byName(Map<SimFault, Long> faultCounts) {
        var counts = new LinkedHashMap<String, Long>();
        faultCounts.forEach((fault, count) -> counts.put(fault.name(), count));
        return counts;
    }

    private static long total(Map<SimFault, Long> faultCounts) {
        return faultCounts.values().stream().mapToLong(Long::longValue).sum();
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
