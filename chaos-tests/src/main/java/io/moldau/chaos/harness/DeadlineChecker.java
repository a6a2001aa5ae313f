package io.moldau.chaos.harness;

import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.run.OverdueRequest;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LateFetch;
import io.moldau.chaos.workload.IdleFetchProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Finds the requests that had no response long after their deadline, although no fault had stopped
/// a node's threads or its store. A kill closes the connection and a cut link stops no timer, so
/// neither explains a delay.
final class DeadlineChecker {
    private static final long MARGIN_NANOS = IdleFetchProbe.MARGIN.toNanos();

    private final List<FaultSpan> delays;

    DeadlineChecker(List<FaultSpan> faults) {
        delays =
                faults.stream()
                        .filter(fault -> delaysResponses(fault.kind()))
                        .sorted(Comparator.comparingLong(FaultSpan::startNanos))
                        .toList();
    }

    private static boolean delaysResponses(String label) {
        return Stream.of(FaultKind.values())
                .filter(kind -> kind.label().equals(label))
                .anyMatch(kind ->
                        kind.isPause()
                                || kind.family() == FaultKind.Family.AVAILABILITY
                                || kind.family() == FaultKind.Family.STORE);
    }

    /// Describes each fetch that waited for longer than the margin outside of the faults.
    List<String> checkFetches(List<LateFetch> lateResponses) {
        var problems = new ArrayList<String>();
        for (var late : lateResponses) {
            if (late.nanos() - delayedNanos(late.fromNanos(), late.toNanos()) > MARGIN_NANOS) {
                problems.add(
                        String.format(
                                Locale.ROOT,
                                "a fetch of idle partition %s had no response for %.1f s, from second %.1f, on node %s; no fault explains it",
                                late.partition(),
                                late.nanos() / 1e9,
                                late.fromNanos() / 1e9,
                                late.node()));
            }
        }
        return problems;
    }

    /// Describes each log entry that no fault has preceded within the margin.
    ///
    /// @param startTime the time at which the clock of the faults started
    List<String> checkLogs(List<OverdueRequest> requests, Instant startTime) {
        var problems = new ArrayList<String>();
        for (var request : requests) {
            long nanos = Duration.between(startTime, request.time()).toNanos();
            if (delayedNanos(nanos - MARGIN_NANOS, nanos) == 0) {
                problems.add("a node logged %s; no fault explains it".formatted(request));
            }
        }
        return problems;
    }

    /// Returns the part of a period in which at least one of the faults was active.
    private long delayedNanos(long fromNanos, long toNanos) {
        long sum = 0;
        long countedNanos = fromNanos;
        for (var delay : delays) {
            long startNanos = Math.max(countedNanos, delay.startNanos());
            long endNanos = Math.min(toNanos, delay.endNanos());
            if (endNanos > startNanos) {
                sum += endNanos - startNanos;
                countedNanos = endNanos;
            }
        }
        return sum;
    }
}
