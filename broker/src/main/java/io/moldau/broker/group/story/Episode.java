package io.moldau.broker.group.story;

import java.util.List;

/// One rebalance of a group.
///
/// @param atMs wall-clock time
/// @param epoch the resulting group epoch or generation
/// @param stoodStillMs how long the members waited for each other; 0 for a consumer group
/// @param moved the partitions whose owner changed
/// @param causes oldest first; limited to the first few
/// @param moreCauses the number of further reasons
public record Episode(
        long atMs,
        int epoch,
        int memberCount,
        long stoodStillMs,
        Moves moved,
        List<Cause> causes,
        int moreCauses) {}
