package io.moldau.quorum.progress;

/// What a voter reports when the leader is suspected of making no progress. [ProgressTracker]
/// defines the durations.
///
/// @param leaderId the leader of `term` as the voter knows it, or -1
/// @param lastIndex the last entry in the voter's log
public record VoterProgress(
        int nodeId,
        long term,
        int leaderId,
        long lastIndex,
        long stalledMs,
        long longestStallMs,
        long leaderWaitMs) {

    boolean isLeader() {
        return leaderId == nodeId;
    }

    /// Returns for how long the leader has made no progress, as far as this voter can tell.
    long leaderStalledMs() {
        return isLeader() ? stalledMs : leaderWaitMs;
    }
}
