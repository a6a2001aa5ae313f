package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Runs a sequence on two clusters concurrently and compares their responses.
final class Comparison implements AutoCloseable {
    private final Cluster reference;
    private final Cluster tested;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// @param reference the cluster whose responses are the expected ones
    Comparison(Cluster reference, Cluster tested) {
        this.reference = reference;
        this.tested = tested;
    }

    /// The first step whose responses differ without a known reason.
    ///
    /// @param before the exchanges with the reference cluster, up to and including that step
    record Finding(List<Exchange> before, List<Difference> differences) {
        /// Returns the index of the step that differs.
        int index() {
            return before.size() - 1;
        }

        boolean shows(String kind) {
            return differences.stream().anyMatch(each -> each.kind().equals(kind));
        }

        /// Formats the steps, the differences and the command that replays them.
        String told(String kind, long seed, int nodeCount) {
            var text = new StringBuilder("%s (%s node(s))\n".formatted(kind, nodeCount));
            before.forEach(each -> text.append("    ").append(each.asked()).append('\n'));
            differences.forEach(each -> text.append("  ").append(each).append('\n'));
            return text.append("  replay: ./mvnw verify -Dit.test=DifferentialIT -Dtest=None")
                    .append(" -Dsurefire.failIfNoSpecifiedTests=false")
                    .append(" -Dmoldau.differential.operations=1 -Dmoldau.differential.nodes=")
                    .append(nodeCount)
                    .append(" -Dmoldau.differential.seed=")
                    .append(seed)
                    .append('\n')
                    .toString();
        }
    }

    /// @param compared the number of steps whose responses were compared
    /// @param end why the remaining steps were not compared; empty if all were
    record Result(int compared, String end, Optional<Finding> finding) {}

    /// Runs each step on both clusters, until one differs or the clusters' states diverge.
    ///
    /// @param number the prefix of the sequence's resource names; must not be reused on the same
    ///     clusters
    Result run(List<Step> steps, long number, Times times) {
        try (var kafka = new Session(reference, number, times);
                var moldau = new Session(tested, number, times)) {
            var before = new ArrayList<Exchange>();
            for (var step : steps) {
                var pending = CompletableFuture.supplyAsync(() -> moldau.carryOut(step), threads);
                var expected = kafka.carryOut(step);
                before.add(expected);
                var result = compare(before, pending.join());
                if (result.isPresent()) {
                    return result.get();
                }
            }
            return new Result(steps.size(), "", Optional.empty());
        }
    }

    /// @return empty if the sequence continues
    private static Optional<Result> compare(List<Exchange> before, Exchange actual) {
        var expected = before.getLast();
        int count = before.size();
        var divergence = expected.divergence().or(actual::divergence);
        if (divergence.isPresent()) {
            return Optional.of(new Result(count - 1, divergence.get(), Optional.empty()));
        }
        if (expected.targets().isAlternativeTo(actual.targets())) {
            return Optional.of(
                    new Result(count - 1, "equivalent target assignments", Optional.empty()));
        }
        var differences = new ArrayList<>(Difference.between(expected, actual));
        Difference.ofTargets(expected, actual).ifPresent(differences::add);
        var unexplained = IntendedDifferences.unexplained(differences);
        if (!unexplained.isEmpty()) {
            return Optional.of(
                    new Result(
                            count, "unexplained difference", Optional.of(new Finding(before, unexplained))));
        }
        return differences.stream()
                .filter(IntendedDifferences::isParting)
                .findFirst()
                .map(each ->
                        new Result(
                                count,
                                "intended difference in " + each.key().name,
                                Optional.empty()));
    }

    @Override
    public void close() {
        threads.close();
    }
}
