package io.moldau.quorum.progress;

import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces a leader that does not commit or apply entries, even if it sends heartbeats.
///
/// Every voter, including the leader, runs this. One that has seen no progress of the leader for
/// half of the timeout polls all voters, and asks the [SuccessorChoice] to start an election. That
/// election skips the pre-vote, so the leader's heartbeats do not prevent it, and it needs nothing
/// from the leader.
public final class StalledLeaderReplacer {
    private static final Logger LOGGER = LoggerFactory.getLogger(StalledLeaderReplacer.class);

    /// With fewer voters, there is no majority without the leader.
    private static final int VOTERS_MIN = 3;

    /// A poll costs each follower a sync, so polls become less frequent as the stall continues.
    private static final int STALL_TO_POLL_INTERVAL_RATIO = 8;

    private static final long POLL_INTERVAL_MS_MAX = 2_000;

    /// Requests one voter's progress.
    public interface Voter {
        CompletableFuture<VoterProgress> fetchProgress();
    }

    private final long timeoutMs;
    private final Supplier<List<Voter>> voters;
    private final Consumer<VoterProgress> startElection;
    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile long nextPollMs = Clock.system().monotonicMs();
    private volatile long loggedTerm = -1;

    /// @param voters returns all voters, or none if this node is not one of them
    /// @param startElection asks a voter to start an election, without waiting
    public StalledLeaderReplacer(
            long timeoutMs, Supplier<List<Voter>> voters, Consumer<VoterProgress> startElection) {
        this.timeoutMs = timeoutMs;
        this.voters = voters;
        this.startElection = startElection;
    }

    /// Handles a new sample of this node's progress. Does not block.
    public void onProgress(VoterProgress own) {
        long stalledMs = own.leaderStalledMs();
        long nowMs = Clock.system().monotonicMs();
        if (stalledMs < timeoutMs / 2 || nowMs - nextPollMs < 0) {
            return;
        }
        var polled = voters.get();
        if (polled.size() < VOTERS_MIN || !polling.compareAndSet(false, true)) {
            return;
        }
        nextPollMs =
                nowMs + Math.min(stalledMs / STALL_TO_POLL_INTERVAL_RATIO, POLL_INTERVAL_MS_MAX);
        var responses = polled.stream().map(Voter::fetchProgress).toList();
        var poll = new Poll(own, responses.size());
        responses.forEach(response -> {
            var _ = response.whenComplete((report, _) -> poll.onResponse(report));
        });
    }

    /// Decides when all followers have responded, because a leader that has vanished would delay
    /// each poll by its timeout, and again when the leader has.
    private final class Poll {
        private final VoterProgress own;
        private final int voterCount;
        private final List<VoterProgress> reports = new ArrayList<>();
        private int responseCount;
        private boolean hasEnded;
        private boolean hasChosen;

        Poll(VoterProgress own, int voterCount) {
            this.own = own;
            this.voterCount = voterCount;
        }

        /// @param report `null` if the voter has not responded in time
        void onResponse(@Nullable VoterProgress report) {
            choose(report).ifPresent(successor -> replace(own, successor));
        }

        private synchronized Optional<VoterProgress> choose(@Nullable VoterProgress report) {
            responseCount++;
            if (report != null) {
                reports.add(report);
            }
            long followers =
                    reports.stream().filter(each -> each.nodeId() != own.leaderId()).count();
            if (hasChosen || (responseCount < voterCount && followers < voterCount - 1)) {
                return Optional.empty();
            }
            if (!hasEnded) {
                hasEnded = true;
                polling.set(false);
            }
            var successor =
                    SuccessorChoice.of(own.term(), own.leaderId(), voterCount, reports, timeoutMs);
            hasChosen = successor.isPresent();
            return successor;
        }
    }

    private void replace(VoterProgress own, VoterProgress successor) {
        if (loggedTerm != own.term()) {
            loggedTerm = own.term();
            LOGGER.atWarn()
                    .addKeyValue("controller", own.leaderId())
                    .addKeyValue("stalledMs", own.leaderStalledMs())
                    .addKeyValue("successor", successor.nodeId())
                    .log(
                            "electing another controller, because the current one makes no progress"
                                    + " while a majority of the voters does: check its machine and its metadata disk");
        }
        startElection.accept(successor);
    }
}
