package io.moldau.quorum;

import io.moldau.quorum.common.PeerIds;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;

/// The check before every change of the members: a majority of the resulting voters is online and
/// has caught up. A change cannot be undone once it is in the log, and nothing is committed until
/// that majority has it.
///
/// Recent heartbeats would not show that, because a node may have failed since, or be unable to
/// write. The leader therefore appends an entry, and counts the voters that sync it.
final class MajorityCheck {
    private static final long TIMEOUT_MS = 3_000;
    private static final long POLL_MS = 2;

    private final Supplier<CompletableFuture<?>> appendEntry;

    /// @param appendEntry starts to append an entry that has no effect
    MajorityCheck(Supplier<CompletableFuture<?>> appendEntry) {
        this.appendEntry = appendEntry;
    }

    /// Blocks until the check has passed, or until `leader` is no longer the leader.
    ///
    /// @throws UnsafeChangeException if it does not pass in time
    void await(RaftNode leader, List<RaftPeer> voters) throws InterruptedException {
        long index = leader.division().getRaftLog().getNextIndex();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        var _ = appendEntry.get();
        while (leader.isReadyLeader()) {
            boolean isLast = System.nanoTime() - deadlineNanos > 0;
            var missing =
                    voters.stream()
                            .filter(voter -> leader.syncedIndex(voter.getId()) < index)
                            .toList();
            if (voters.size() - missing.size() > voters.size() / 2) {
                return;
            }
            if (isLast) {
                throw new UnsafeChangeException(
                        ("the quorum would need %s of the voters %s, but %s offline or behind;"
                                        + " try again once %s caught up")
                                .formatted(
                                        voters.size() / 2 + 1,
                                        nodeIds(voters),
                                        (missing.size() == 1 ? "node %s is" : "nodes %s are")
                                                .formatted(nodeIds(missing)),
                                        missing.size() == 1 ? "it has" : "they have"));
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static String nodeIds(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> PeerIds.nodeId(peer.getId()))
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }
}
