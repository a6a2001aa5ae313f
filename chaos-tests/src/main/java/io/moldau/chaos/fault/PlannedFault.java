package io.moldau.chaos.fault;

import java.util.Locale;

/// One fault of an episode.
///
/// @param afterMs the delay from the start of the episode
/// @param lastsMs the time from injecting the fault until reverting it
/// @param luck the seed for the choices that are made at injection time, such as which bytes to
///     corrupt
public record PlannedFault(FaultKind kind, Aim aim, long afterMs, long lastsMs, long luck) {
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s %s at %.1f s for %.1f s",
                kind.label(),
                aim.name().toLowerCase(Locale.ROOT),
                afterMs / 1e3,
                lastsMs / 1e3);
    }
}
