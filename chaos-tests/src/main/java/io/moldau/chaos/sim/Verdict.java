package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of one seed.
///
/// @param failure the violation message, or null if no invariant was violated
/// @param traceHash a hash of all events, which is identical for the same seed on the same commit
/// @param acknowledgedCommits the number of acknowledged offset commits
/// @param takeovers how many times a node became the coordinator of a group
/// @param struck how many times each fault was injected
/// @param trace one line per event; empty unless tracing is enabled
public record Verdict(
        Mix mix,
        @Nullable String failure,
        long traceHash,
        long events,
        int acknowledgedRecords,
        long acknowledgedCommits,
        long takeovers,
        int leaderEpochs,
        long virtualMs,
        Map<Fault, Long> struck,
        String trace) {
    public boolean failed() {
        return failure != null;
    }
}
