package io.moldau.broker.group.consumer;

import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.group.story.Moves;
import java.util.ArrayList;
import java.util.List;

/// Collects the reasons for a consumer group's next rebalance until its target assignment is
/// computed.
final class Diary {
    /// The number of reasons that are recorded for one rebalance. Further reasons are only counted.
    private static final int CAUSES_TOLD = 8;

    private final List<Cause> causes = new ArrayList<>();
    private final List<Episode> episodes = new ArrayList<>();
    private int moreCauses;

    void note(Cause cause) {
        if (causes.size() < CAUSES_TOLD) {
            causes.add(cause);
        } else {
            moreCauses++;
        }
    }

    /// Records a rebalance with the collected reasons. Its pause is 0, because a consumer group has
    /// no synchronization barrier.
    void close(long nowMs, int epoch, int memberCount, Moves moves) {
        episodes.add(
                new Episode(nowMs, epoch, memberCount, 0, moves, List.copyOf(causes), moreCauses));
        causes.clear();
        moreCauses = 0;
    }

    List<Episode> take() {
        var taken = List.copyOf(episodes);
        episodes.clear();
        return taken;
    }
}
