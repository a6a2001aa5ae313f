package io.moldau.quorum.progress;

import java.util.ArrayDeque;
import java.util.Deque;

/// Derives from periodic samples for how long work has been waiting without progress.
///
/// A *stall* is a wait for this node: for its log to be synced, or for its state machine. A *leader
/// wait* is a wait for the leader to commit. The class reads no clock and is not thread-safe.
public final class ProgressTracker {
    public static final long SAMPLE_INTERVAL_MS = 100;

    /// For how long [#longestStallMs()] includes a stall after it has ended.
    static final long HISTORY_MS = 10_000;

    /// A longer gap between samples is a pause of the whole process, which says nothing about the
    /// disk or the leader.
    private static final long SAMPLE_GAP_MS_MAX = 3 * SAMPLE_INTERVAL_MS;

    /// @param leaderId the leader of `term`, or -1
    /// @param isFollowing true if another node is the leader
    /// @param lastIndex the last entry that was passed to the log
    /// @param appliedIndex the last entry whose application has returned
    /// @param hasCommands true if commands of this node wait to be applied
    public record Sample(
            long term,
            int leaderId,
            boolean isFollowing,
            long lastIndex,
            long syncedIndex,
            long commitIndex,
            long appliedIndex,
            boolean hasCommands) {
        public static final Sample NOT_RUNNING = new Sample(0, -1, false, -1, -1, -1, -1, false);
    }

    private record Stall(long atMs, long durationMs) {}

    /// The time for which work has been waiting at the same position.
    private static final class Wait {
        private boolean waiting;
        private long position;
        private long durationMs;

        void update(boolean isWaiting, long newPosition, long elapsedMs) {
            boolean continues = waiting && isWaiting && position == newPosition;
            durationMs = continues ? durationMs + elapsedMs : 0;
            waiting = isWaiting;
            position = newPosition;
        }
    }

    private final Wait sync = new Wait();
    private final Wait apply = new Wait();
    private final Wait leader = new Wait();

    /// Oldest first, with decreasing durations.
    private final Deque<Stall> history = new ArrayDeque<>();

    private long term;
    private long sampledAtMs;

    public void onSample(Sample sample, long nowMs) {
        long elapsedMs = Math.clamp(nowMs - sampledAtMs, 0, SAMPLE_GAP_MS_MAX);
        sampledAtMs = nowMs;

        sync.update(sample.lastIndex() > sample.syncedIndex(), sample.syncedIndex(), elapsedMs);
        apply.update(
                sample.commitIndex() > sample.appliedIndex(), sample.appliedIndex(), elapsedMs);
        // While this node applies a backlog, its commands may be in it. The leader has the same
        // backlog, and accepts no commands until it has applied it.
        boolean awaitsCommit =
                sample.hasCommands() && sample.appliedIndex() >= sample.commitIndex();
        boolean uncommitted = sample.syncedIndex() > sample.commitIndex() || awaitsCommit;
        leader.update(
                sample.isFollowing() && sample.term() == term && uncommitted,
                sample.commitIndex(),
                elapsedMs);
        term = sample.term();
        onStall(stalledMs(), nowMs);
    }

    /// Records a stall that was measured in another way than by samples.
    public void onStall(long durationMs, long nowMs) {
        while (!history.isEmpty() && history.getLast().durationMs() <= durationMs) {
            history.removeLast();
        }
        history.add(new Stall(nowMs, durationMs));
        while (nowMs - history.getFirst().atMs() > HISTORY_MS) {
            history.removeFirst();
        }
    }

    /// Returns the duration of the current stall, or 0.
    public long stalledMs() {
        return Math.max(sync.durationMs, apply.durationMs);
    }

    /// Returns the duration of the longest recent stall, including the current one.
    public long longestStallMs() {
        return history.isEmpty() ? 0 : history.getFirst().durationMs();
    }

    /// Returns for how long the commit index has not advanced although this node has synced later
    /// entries or has submitted commands, or 0.
    public long leaderWaitMs() {
        return leader.durationMs;
    }
}
