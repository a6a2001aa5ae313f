package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Formats the result of one seed or of a range of seeds as text or JSON.
final class SimReport {
    private static final int TRACE_LINES = 40;

    private final SeedRun run;
    private final long base;
    private final long startNanos;

    SimReport(SeedRun run, long base, long startNanos) {
        this.run = run;
        this.base = base;
        this.startNanos = startNanos;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// Returns a one-line summary of the progress so far.
    String line() {
        double seconds = seconds();
        return String.format(
                Locale.ROOT,
                "%s seeds in %.0f s (%.0f/s), %s with groups, %s with transactions, %.1f virtual"
                        + " hours, %s faults, %s events, %s leader epochs, %s takeovers, %s records and"
                        + " %s commits acknowledged%s",
                run.seeds(),
                seconds,
                run.seeds() / seconds,
                run.seedsWith(Subject.GROUPS),
                run.seedsWith(Subject.TRANSACTIONS),
                run.virtualHours(),
                total(run.struck()),
                run.events(),
                run.leaderEpochs(),
                run.takeovers(),
                run.acknowledgedRecords(),
                run.acknowledgedCommits(),
                run.failedSeeds().isEmpty() ? "" : ", failed: " + run.failedSeeds());
    }

    /// @param failure the shrunk result of the first failed seed, if there is one
    String text(Optional<Verdict> failure) {
        var text = new StringBuilder(line()).append('\n');
        text.append("seeds: %s to %s%n".formatted(base, run.lastSeed()));
        text.append("faults: ").append(faults(run.struck(), "%s %s", ", ")).append('\n');
        if (run.seeds() == 0) {
            text.append("chaos: FAILED  no seed was run\n");
        }
        failure.ifPresent(small -> explain(small, text));
        return text.toString();
    }

    private static void explain(Verdict small, StringBuilder text) {
        var lines = SimCommand.traced(small).trace().lines().toList();
        text.append("chaos: FAILED  ").append(small.failure()).append('\n');
        text.append(small.mix()).append('\n');
        text.append("last events:\n");
        lines.stream()
                .skip(Math.max(0, lines.size() - TRACE_LINES))
                .forEach(line -> text.append("  ").append(line).append('\n'));
        text.append("replay: ").append(replayOf(small)).append('\n');
    }

    String json(Optional<Verdict> failure) {
        return String.format(
                Locale.ROOT,
                """
                {"seeds":%s,"from":%s,"seconds":%.1f,"seedsWithGroups":%s,\
                "seedsWithTransactions":%s,"failedSeeds":%s,\
                "virtualHours":%.2f,"events":%s,"reigns":%s,"acknowledged":%s,"commits":%s,\
                "takeovers":%s,"violations":%s,"faults":{%s}%s}
                """,
                run.seeds(),
                base,
                seconds(),
                run.seedsWith(Subject.GROUPS),
                run.seedsWith(Subject.TRANSACTIONS),
                run.failedSeeds(),
                run.virtualHours(),
                run.events(),
                run.leaderEpochs(),
                run.acknowledgedRecords(),
                run.acknowledgedCommits(),
                run.takeovers(),
                run.failedSeeds().size(),
                faults(run.struck(), "\"%s\":%s", ","),
                failure.map(SimReport::failureJson).orElse(""));
    }

    private static String failureJson(Verdict small) {
        return ",\"seed\":%s,\"failure\":\"%s\",\"replay\":\"%s\""
                .formatted(small.mix().seed(), escaped(small.failure()), replayOf(small));
    }

    /// Formats the result of a replayed seed.
    static String text(Verdict verdict) {
        return String.format(
                Locale.ROOT,
                "%s%n%s%s events, %s leader epochs, %s takeovers, %s records and %s commits"
                        + " acknowledged, trace hash %016x%n%s",
                verdict.mix(),
                verdict.trace(),
                verdict.events(),
                verdict.leaderEpochs(),
                verdict.takeovers(),
                verdict.acknowledgedRecords(),
                verdict.acknowledgedCommits(),
                verdict.traceHash(),
                verdict.failed() ? "chaos: FAILED  %s%n".formatted(verdict.failure()) : "");
    }

    static String json(Verdict verdict) {
        return """
        {"seed":%s,"events":%s,"reigns":%s,"acknowledged":%s,"commits":%s,"takeovers":%s,\
        "traceHash":"%s","violations":%s,"faults":{%s}%s}
        """
                .formatted(
                        verdict.mix().seed(),
                        verdict.events(),
                        verdict.leaderEpochs(),
                        verdict.acknowledgedRecords(),
                        verdict.acknowledgedCommits(),
                        verdict.takeovers(),
                        HexFormat.of().toHexDigits(verdict.traceHash()),
                        verdict.failed() ? 1 : 0,
                        faults(verdict.struck(), "\"%s\":%s", ","),
                        verdict.failed() ? failureJson(verdict) : "");
    }

    private static String faults(Map<Fault, Long> struck, String form, String between) {
        return struck.entrySet().stream()
                .map(entry -> String.format(Locale.ROOT, form, entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(between));
    }

    private static long total(Map<Fault, Long> struck) {
        return struck.values().stream().mapToLong(Long::longValue).sum();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /// Returns the command that replays the shrunk failure.
    private static String replayOf(Verdict small) {
        var drawn = Mix.of(small.mix().seed(), EnumSet.noneOf(Fault.class)).faults();
        var dropped =
                drawn.stream()
                        .filter(fault -> !small.mix().has(fault))
                        .map(Fault::name)
                        .collect(Collectors.joining(","));
        return "moldau chaos sim --seed %s%s --trace"
                .formatted(small.mix().seed(), dropped.isEmpty() ? "" : " --without " + dropped);
    }
}
