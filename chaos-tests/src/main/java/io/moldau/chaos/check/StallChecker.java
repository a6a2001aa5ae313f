package io.moldau.chaos.check;

import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Stall;
import java.time.Duration;
import java.util.List;

/// Decides whether faults explain a [Stall].
///
/// A stall may last for the allowance. An outage that overlaps this period restarts it, from the
/// end of the outage. Later outages do not: a run injects faults almost continuously, so they would
/// explain a stall of any length.
///
/// @param outages each from the first fault of an episode until all replicas were in sync again
/// @param allowance the longest stall in a cluster without faults
public record StallChecker(List<FaultSpan> outages, Duration allowance) {
    public boolean isExplained(Stall stall) {
        long allowedNanos = allowance.toNanos();
        long restartNanos =
                outages.stream()
                        .filter(outage -> outage.startNanos() <= stall.fromNanos() + allowedNanos)
                        .mapToLong(FaultSpan::endNanos)
                        .reduce(stall.fromNanos(), Math::max);
        return stall.toNanos() <= restartNanos + allowedNanos;
    }
}
