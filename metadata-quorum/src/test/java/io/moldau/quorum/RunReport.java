package io.moldau.quorum;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The steps of one seed of [RandomizedQuorumTest], and its first violation. Thread-safe.
final class RunReport {
    private static final boolean TRACES = Boolean.getBoolean("moldau.quorum.random.trace");

    enum Event {
        SEEDS,
        FAULTS,
        TIMED_FAULTS,
        CRASHES,
        ELECTIONS,
        MEMBER_CHANGES,
        TRUNCATIONS,
        TRUNCATIONS_OF_ONE_MEMBERSHIP,
        TRUNCATIONS_OF_SEVERAL_MEMBERSHIPS,
        SNAPSHOTS_INSTALLED,
        LATE_REQUESTS,
        RETURNS_OF_REMOVED_NODES,
        BARE_MAJORITIES,
        WRITTEN_COMMITS,
        UNWRITTEN_COMMITS,
        APPENDS,
        READS
    }

    /// The events of all seeds.
    static final class Counts {
        private final Map<Event, Long> counts = new EnumMap<>(Event.class);

        private synchronized void add(Event event) {
            counts.merge(event, 1L, Long::sum);
        }

        @Override
        public synchronized String toString() {
            return Stream.of(Event.values())
                    .map(event -> counts.getOrDefault(event, 0L) + " " + event)
                    .collect(Collectors.joining(", "))
                    .toLowerCase(Locale.ROOT)
                    .replace('_', ' ');
        }
    }

    private final long seed;
    private final Counts counts;
    private final long startNanos = System.nanoTime();
    private final List<String> steps = new ArrayList<>();
    private volatile @Nullable AssertionError violation;

    RunReport(long seed, Counts counts) {
        this.seed = seed;
        this.counts = counts;
    }

    void count(Event event) {
        counts.add(event);
    }

    synchronized void step(String text) {
        long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        steps.add("%6s ms  %s".formatted(ms, text));
        if (TRACES) {
            System.out.printf("seed %s %s%n", seed, steps.getLast());
        }
    }

    void fail(String message) {
        fail(message, null);
    }

    synchronized void fail(String message, @Nullable Throwable cause) {
        if (violation == null) {
            step("failed: " + message.lines().findFirst().orElse(""));
            violation =
                    new AssertionError(
                            "seed %s: %s\n%s".formatted(seed, message, String.join("\n", steps)),
                            cause);
        }
    }

    void throwIfFailed() {
        var first = violation;
        if (first != null) {
            throw first;
        }
    }
}
