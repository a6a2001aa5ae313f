package io.moldau.chaos.fault;

import java.util.List;

/// A set of overlapping faults. After all of them are reverted, the cluster gets time to recover,
/// followed by a quiet period.
///
/// @param number the sequence number, starting at 1
public record FaultEpisode(int number, List<PlannedFault> faults, long quietMs) {
    public FaultEpisode {
        faults = List.copyOf(faults);
    }
}
