package io.moldau.chaos.soak;

import io.moldau.chaos.soak.load.Activity;
import io.moldau.chaos.soak.load.OperationCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/// Compares the first third of a run's second half with its last third.
@NullMarked
final class SampleAnalysis {
    /// In a shorter run, the nodes' histories may still be filling in the second half, and a window
    /// may contain no purge of the quorum's log.
    static final Duration DURATION_MIN = Duration.ofMinutes(60);

    /// A leak of small objects is far below the variation of the heap's size, so the objects of
    /// each class are a series of their own.
    private static final long OBJECTS_TOLERANCE = 1_000;

    /// Ratis has one object of this class for each entry of the quorum's log.
    static final String LOG_ENTRY =
            "org.apache.ratis.server.raftlog.segmented.LogSegment$LogRecord";

    private static final int FAILED_PERCENT_MAX = 1;
    private static final int COMPLETED_PERCENT_MIN = 25;

    private final List<Sample> samples;
    private final long seconds;
    private final List<Sample> early;
    private final List<Sample> late;

    /// @param samples in the order of their times
    SampleAnalysis(List<Sample> samples) {
        this.samples = samples;
        seconds = samples.isEmpty() ? 0 : samples.getLast().seconds();
        early = between(seconds / 2, seconds * 2 / 3);
        late = between(seconds * 5 / 6, seconds);
    }

    private List<Sample> between(long fromSeconds, long toSeconds) {
        return samples.stream()
                .filter(sample -> sample.seconds() >= fromSeconds && sample.seconds() <= toSeconds)
                .toList();
    }

    /// Returns the totals at the last sample.
    LoadTotals totals() {
        return new LoadTotals(seconds, operations());
    }

    /// Returns true if the run was long enough to tell growth from a steady state.
    boolean isConclusive() {
        return seconds >= DURATION_MIN.toSeconds()
                && Math.min(early.size(), late.size()) >= Trend.RANK;
    }

    private Map<Activity, OperationCounts> operations() {
        return samples.isEmpty() ? Map.of() : samples.getLast().operations();
    }

    /// Returns the trend of each node's measures, and those of the classes whose objects grow.
    List<Trend> trends() {
        var trends = new ArrayList<Trend>();
        for (int node = 1; !early.isEmpty() && node <= early.getFirst().nodes().size(); node++) {
            for (var measure : Measure.values()) {
                trends.add(
                        trend(
                                node,
                                measure.label(),
                                usage -> usage.value(measure),
                                measure.tolerance()));
            }
            for (var type :
                    new TreeSet<>(late.getLast().nodes().get(node - 1).objects().keySet())) {
                boolean isEntry = type.equals(LOG_ENTRY);
                long tolerance = OBJECTS_TOLERANCE + (isEntry ? largestPurge(node) : 0);
                var trend = trend(node, "objects of " + type, objectsOf(type), tolerance);
                if (trend.grows() && (isEntry || growsApartFromTheLog(node, type))) {
                    trends.add(trend);
                }
            }
        }
        return trends;
    }

    private static ToLongFunction<Sample.Usage> objectsOf(String type) {
        return usage -> usage.objects().getOrDefault(type, ClassHistogram.OBJECTS_MIN);
    }

    /// Returns the most entries that the quorum's log lost between two samples. The entries that a
    /// purge keeps vary by less.
    private long largestPurge(int node) {
        var entries = objectsOf(LOG_ENTRY);
        long largest = 0;
        for (int i = 1; i < samples.size(); i++) {
            largest = Math.max(largest, -changeAt(i, node, entries));
        }
        return largest;
    }

    /// Returns the change of a node's value from the previous sample to the one with this index.
    private long changeAt(int index, int node, ToLongFunction<Sample.Usage> value) {
        return value.applyAsLong(samples.get(index).nodes().get(node - 1))
                - value.applyAsLong(samples.get(index - 1).nodes().get(node - 1));
    }

    /// A purge of the quorum's log keeps up to a segment more than it must. The number of kept
    /// entries drifts from purge to purge, so the lowest values of their objects can rise without a
    /// leak.
    private boolean growsApartFromTheLog(int node, String type) {
        var objects = objectsOf(type);
        var entries = objectsOf(LOG_ENTRY);
        // A least-squares fit of the changes between samples, which the purges dominate.
        double products = 0;
        double squares = 0;
        for (int i = 1; i < samples.size(); i++) {
            double added = (double) changeAt(i, node, entries);
            products += added * (double) changeAt(i, node, objects);
            squares += added * added;
        }
        long perEntry = squares == 0 ? 0 : Math.max(0, Math.round(products / squares));
        return trend(
                        node,
                        type,
                        usage -> objects.applyAsLong(usage) - perEntry * entries.applyAsLong(usage),
                        OBJECTS_TOLERANCE)
                .grows();
    }

    private Trend trend(int node, String name, ToLongFunction<Sample.Usage> value, long tolerance) {
        ToLongFunction<Sample> ofNode = sample -> value.applyAsLong(sample.nodes().get(node - 1));
        return Trend.of(
                node,
                name,
                early.stream().mapToLong(ofNode),
                late.stream().mapToLong(ofNode),
                tolerance);
    }

    /// Describes each activity that has not run as planned and, if the run is conclusive, each
    /// series that grows.
    List<String> problems() {
        var problems = new ArrayList<String>();
        operations()
                .forEach((activity, counts) ->
                        loadProblem(activity, counts).ifPresent(problems::add));
        if (isConclusive()) {
            for (var trend : trends()) {
                if (trend.grows()) {
                    problems.add(
                            "%s grew on node %s, from %s to at least %s"
                                    .formatted(
                                            trend.measure(),
                                            trend.node(),
                                            trend.baseline(),
                                            trend.floor()));
                }
            }
        }
        return problems;
    }

    private Optional<String> loadProblem(Activity activity, OperationCounts counts) {
        long attempts = counts.completed() + counts.failed();
        if (counts.failed() * 100 > attempts * FAILED_PERCENT_MAX) {
            return Optional.of(
                    "%s of %s operations of the kind %s failed, the last with %s"
                            .formatted(
                                    counts.failed(),
                                    attempts,
                                    activity.label(),
                                    counts.lastError()));
        }
        if (counts.completed() == 0) {
            return Optional.of("no operation of the kind %s completed".formatted(activity.label()));
        }
        if (isConclusive() && (isTooSlow(activity, early) || isTooSlow(activity, late))) {
            return Optional.of(
                    "fewer than %s %% of the planned operations of the kind %s completed in a compared window; the machine is too busy, or the nodes are too slow"
                            .formatted(COMPLETED_PERCENT_MIN, activity.label()));
        }
        return Optional.empty();
    }

    private static boolean isTooSlow(Activity activity, List<Sample> window) {
        var first = window.getFirst();
        var last = window.getLast();
        long completed = last.completed(activity) - first.completed(activity);
        double planned = activity.perSecond() * (double) (last.seconds() - first.seconds());
        return (double) completed * 100 < planned * COMPLETED_PERCENT_MIN;
    }
}
