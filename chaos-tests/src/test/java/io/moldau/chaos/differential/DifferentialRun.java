package io.moldau.chaos.differential;

import io.moldau.chaos.differential.Comparison.Finding;
import io.moldau.chaos.differential.Draw.Versions;
import io.moldau.chaos.run.Together;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/// Runs sequences with consecutive seeds, several at a time, and reports the results.
final class DifferentialRun {
    /// A sequence spends most of its time waiting for the disk.
    private static final int WORKERS = 3;

    private static final int FINDINGS_MAX = 30;
    private static final int PROGRESS_OPERATIONS = 20 * Sequence.LENGTH;

    /// The number of replays in which a difference must recur to count as reproducible.
    private static final int TRIES = 3;

    /// The age of the record timestamps: old enough never to be in the future, and recent enough
    /// not to be deleted by retention.
    private static final long AGE_MS = TimeUnit.DAYS.toMillis(1);

    private final Listeners kafka;
    private final Listeners moldau;
    private final AtomicLong nextSeed = new AtomicLong();

    /// The source of resource name prefixes. It starts at the current time, so that each sequence
    /// has its own prefix even on clusters that an earlier run has used.
    private final AtomicLong nextNumber = new AtomicLong(System.currentTimeMillis());

    /// The number of compared responses.
    private final AtomicLong operations = new AtomicLong();

    private final Map<String, Integer> endedEarly = new ConcurrentHashMap<>();

    private final Findings findings = new Findings(System.out::println);

    private Map<ApiKeys, Versions> versions = Map.of();
    private String notServed = "";

    /// Both clusters must have the same number of nodes.
    DifferentialRun(Listeners kafka, Listeners moldau) {
        this.kafka = kafka;
        this.moldau = moldau;
    }

    /// @param notServed the APIs that Kafka advertises and Moldau does not
    /// @param endedEarly the number of sequences that were not compared to their end, by reason
    /// @param fleeting the number of differences that did not reproduce, by kind
    /// @param findings the reproducible differences, each with its shrunk sequence
    record Report(
            int nodeCount,
            long operations,
            long seconds,
            String notServed,
            Map<String, Integer> endedEarly,
            Map<String, Integer> fleeting,
            List<String> findings) {
        @Override
        public String toString() {
            return "compared with Apache Kafka on %s node(s): %s operations in %s s, %s differences\n  unsupported APIs: %s\n  sequences ended early: %s\n  differences that did not reproduce: %s"
                    .formatted(
                            nodeCount,
                            operations,
                            seconds,
                            findings.size(),
                            notServed,
                            endedEarly,
                            fleeting);
        }
    }

    Report of(long firstSeed, long wanted) {
        long began = System.nanoTime();
        nextSeed.set(firstSeed);
        learnVersions();
        Together.each(IntStream.range(0, WORKERS).boxed().toList(), _ -> work(wanted));
        return new Report(
                kafka.nodeCount(),
                operations.get(),
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began),
                notServed,
                new TreeMap<>(endedEarly),
                findings.fleeting(),
                findings.all());
    }

    private void learnVersions() {
        try (var reference = new Cluster("Kafka", kafka);
                var tested = new Cluster("Moldau", moldau)) {
            var theirs = reference.versions();
            var ours = tested.versions();
            versions = new EnumMap<>(ApiKeys.class);
            ours.forEach((key, range) -> {
                if (theirs.containsKey(key)) {
                    versions.put(key, range.commonWith(theirs.get(key)));
                }
            });
            notServed =
                    theirs.keySet().stream()
                            .filter(key -> !ours.containsKey(key))
                            .map(key -> key.name)
                            .collect(Collectors.joining(", "));
        }
    }

    private void work(long wanted) {
        try (var reference = new Cluster("Kafka", kafka);
                var tested = new Cluster("Moldau", moldau);
                var comparison = new Comparison(reference, tested)) {
            while (operations.get() < wanted && findings.count() < FINDINGS_MAX) {
                long seed = nextSeed.getAndIncrement();
                var steps = Sequence.of(seed, versions, kafka.nodeCount());
                var result = run(comparison, steps);
                long done = operations.addAndGet(result.compared());
                if (!result.end().isEmpty()) {
                    endedEarly.merge(result.end(), 1, Integer::sum);
                }
                if (done % PROGRESS_OPERATIONS < result.compared()) {
                    System.out.println(done + " operations, " + findings.count() + " differences");
                }
                result.finding().ifPresent(found -> keep(comparison, seed, steps, found));
            }
        }
    }

    private Comparison.Result run(Comparison comparison, List<Step> steps) {
        var times = new Times(System.currentTimeMillis() - AGE_MS);
        return comparison.run(steps, nextNumber.getAndIncrement(), times);
    }

    private void keep(Comparison comparison, long seed, List<Step> steps, Finding found) {
        var kind = found.differences().getFirst().kind();
        var needed = steps.subList(0, found.index() + 1);
        findings.add(
                kind,
                found.told(kind, seed, kafka.nodeCount()),
                () -> comesAgain(comparison, needed, kind),
                () -> {
                    var few = Shrinker.shortest(needed, some -> shows(comparison, some, kind));
                    return run(comparison, few)
                            .finding()
                            .orElse(found)
                            .told(kind, seed, kafka.nodeCount());
                });
    }

    private boolean comesAgain(Comparison comparison, List<Step> steps, String kind) {
        return IntStream.range(0, TRIES).allMatch(_ -> shows(comparison, steps, kind));
    }

    private boolean shows(Comparison comparison, List<Step> steps, String kind) {
        return run(comparison, steps).finding().filter(again -> again.shows(kind)).isPresent();
    }
}
