package io.moldau.chaos.fault;

import java.util.Locale;

/// One fault of an episode.
///
/// @param startDelayMs the delay from the start of the episode
/// @param durationMs the time from injecting the fault until reverting it
/// @param seed the seed for the choices that are made at injection time, such as which bytes to
///   corrupt
public record PlannedFault(
        FaultKind kind, FaultTarget target, long startDelayMs, long durationMs, long seed) {
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s %s at %.1f s for %.1f s",
                kind.label(),
                target.name().toLowerCase(Locale.ROOT),
                startDelayMs / 1e3,
                durationMs / 1e3);
    }
}
