package io.moldau.quorum.common;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the quorum leader as this node knows it and notifies listeners of changes.
///
/// Ratis reports changes while it holds its locks, so the listeners run on another thread.
public final class LeadershipNotifier {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipNotifier.class);
    private static final Executor EXECUTOR =
            task -> Thread.ofVirtual().name("leadership-notifier").start(task);
    public static final int NO_LEADER = -1;

    private record LeaderInfo(long term, int leader, boolean isLocalLeader) {}

    private final List<QuorumLeaderListener> listeners = new ArrayList<>();
    private LeaderInfo current = new LeaderInfo(0, NO_LEADER, false);
    private CompletableFuture<Void> lastNotification = CompletableFuture.completedFuture(null);

    public synchronized void listen(QuorumLeaderListener listener) {
        listeners.add(listener);
        if (current.term() > 0) {
            notifyListeners(List.of(listener), current);
        }
    }

    public synchronized void update(long term, int leader, boolean isLocalLeader) {
        var next = new LeaderInfo(term, leader, isLocalLeader);
        if (next.equals(current) || term < current.term()) {
            return;
        }
        current = next;
        notifyListeners(new ArrayList<>(listeners), next);
    }

    private void notifyListeners(List<QuorumLeaderListener> targets, LeaderInfo info) {
        for (var listener : targets) {
            lastNotification =
                    lastNotification
                            .thenRunAsync(
                                    () ->
                                            listener.onLeaderChanged(
                                                    info.term(),
                                                    info.leader(),
                                                    info.isLocalLeader()),
                                    EXECUTOR)
                            .exceptionally(failure -> {
                                LOGGER.atError()
                                        .setCause(failure)
                                        .log("quorum leader listener failed");
                                return null;
                            });
        }
    }
}
