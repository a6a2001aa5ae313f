package io.moldau.quorum;

import io.moldau.quorum.common.PeerIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Determines the order in which voters start an election after the leader has failed.
///
/// Two simultaneous candidates split the vote, and a candidate whose log is behind another voter's
/// does not get that vote. Either case wastes a term. In a term without a leader Ratis does not
/// accept a forced election, so the next election waits for its timeout of up to a second. The
/// remaining voters therefore exchange their log end offsets and start elections in that order.
final class ElectionOrder {
    /// The timeout for a voter's log end offset. A voter that does not respond is assumed to have
    /// the same log end offset as this node.
    static final long STATUS_TIMEOUT_MS = 100;

    /// The delay per preceding voter. An election completes within this time even on an overloaded
    /// machine, so the next voter learns of it before it starts its own.
    static final long DELAY_PER_RANK_MS = 500;

    /// An additional delay per voter with a lower id. Entries that were in flight during the
    /// exchange can make two voters each rank themselves first; this delay keeps them from starting
    /// together.
    static final long TIE_BREAK_MS = 150;

    private ElectionOrder() {}

    static CompletableFuture<OptionalLong> delayMs(
            RaftServer.Division division,
            int failedLeaderId,
            Function<RaftPeerId, CompletableFuture<QuorumStatus>> fetchStatus) {
        int self = PeerIds.nodeId(division.getId());
        var voters =
                division.getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(voter -> PeerIds.nodeId(voter) != failedLeaderId)
                        .toList();
        var logEnds = new ConcurrentHashMap<Integer, Long>();
        var responses =
                voters.stream()
                        .filter(voter -> PeerIds.nodeId(voter) != self)
                        .map(voter -> logEndAt(voter, fetchStatus, logEnds))
                        .toArray(CompletableFuture[]::new);
        var ids = voters.stream().map(PeerIds::nodeId).toList();
        return CompletableFuture.allOf(responses)
                .completeOnTimeout(null, STATUS_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .thenApply(_ -> {
                    var known = new HashMap<>(logEnds);
                    known.put(self, division.getRaftLog().getNextIndex());
                    return delayMs(self, ids, known);
                });
    }

    private static CompletableFuture<Void> logEndAt(
            RaftPeerId voter,
            Function<RaftPeerId, CompletableFuture<QuorumStatus>> fetchStatus,
            Map<Integer, Long> logEnds) {
        int id = PeerIds.nodeId(voter);
        try {
            return fetchStatus
                    .apply(voter)
                    .handle((status, _) -> {
                        Optional.ofNullable(status)
                                .flatMap(known -> ownLogEnd(id, known))
                                .ifPresent(end -> logEnds.put(id, end));
                        return null;
                    });
        } catch (NoSuchElementException | IllegalStateException unreachable) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /// Reads only the responding node's own log end offset: a follower's view of other voters is
    /// incomplete. A new voter lists itself as an observer until it learns of the commit.
    private static Optional<Long> ownLogEnd(int id, QuorumStatus status) {
        return Stream.concat(status.voters().stream(), status.observers().stream())
                .filter(voter -> voter.id() == id)
                .map(QuorumStatus.Replica::logEndOffset)
                .findFirst();
    }

    /// Returns how long `self` waits before it starts an election. Voters with longer logs go
    /// first, and ties go to the lower id. Empty if `self` is not a voter.
    static OptionalLong delayMs(int self, List<Integer> voters, Map<Integer, Long> logEnds) {
        if (!voters.contains(self)) {
            return OptionalLong.empty();
        }
        long own = logEnds.get(self);
        long rank =
                voters.stream()
                        .filter(voter -> {
                            long end = logEnds.getOrDefault(voter, own);
                            return end > own || (end == own && voter < self);
                        })
                        .count();
        long lower = voters.stream().filter(voter -> voter < self).count();
        return OptionalLong.of(rank * DELAY_PER_RANK_MS + lower * TIE_BREAK_MS);
    }
}
