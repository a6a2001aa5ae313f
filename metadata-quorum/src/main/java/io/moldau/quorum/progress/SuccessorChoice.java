package io.moldau.quorum.progress;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides from the voters' reports whether a leader is replaced, and by which voter.
///
/// A follower supports the replacement if
///
/// ```
/// max(its wait for the leader, the leader's own stall) >= timeout + 3 * its longest recent stall
/// ```
///
/// The last term keeps the leader if the others are slow too, because an election would then only
/// add to the delay. The supporters must be a majority of all voters, so the election can succeed
/// without the leader, and a quorum of one or two voters keeps its leader.
final class SuccessorChoice {
    private static final int OWN_STALL_FACTOR = 3;

    /// The longest log gets the votes of all supporters. The order is the same on every node, so
    /// nodes that decide at the same time do not split the vote.
    private static final Comparator<VoterProgress> BEST_FIRST =
            Comparator.comparingLong(VoterProgress::lastIndex)
                    .reversed()
                    .thenComparingInt(VoterProgress::nodeId);

    private SuccessorChoice() {}

    /// @param reports of the voters that responded, which need not include the leader
    static Optional<VoterProgress> of(
            long term, int leaderId, int voterCount, List<VoterProgress> reports, long timeoutMs) {
        var current =
                reports.stream()
                        .filter(report -> report.term() == term && report.leaderId() == leaderId)
                        .toList();
        long leaderStalledMs =
                current.stream()
                        .filter(VoterProgress::isLeader)
                        .mapToLong(VoterProgress::stalledMs)
                        .findAny()
                        .orElse(0);
        var supporters =
                current.stream()
                        .filter(report -> !report.isLeader())
                        .filter(report ->
                                Math.max(report.leaderWaitMs(), leaderStalledMs)
                                        >= timeoutMs + OWN_STALL_FACTOR * report.longestStallMs())
                        .toList();
        return supporters.size() > voterCount / 2
                ? supporters.stream().min(BEST_FIRST)
                : Optional.empty();
    }
}
