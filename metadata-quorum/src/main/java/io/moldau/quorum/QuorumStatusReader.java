package io.moldau.quorum;

import io.moldau.quorum.QuorumStatus.Replica;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.replication.ObserverFeed;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Builds a [QuorumStatus] from Ratis's state.
final class QuorumStatusReader {
    private static final int NO_LEADER = -1;

    private QuorumStatusReader() {}

    static QuorumStatus of(QuorumRuntime runtime, ObserverFeed feed, long nowMs) {
        var division = runtime.node().division();
        var info = division.getInfo();
        var leader = info.getLeaderId();
        var elapsedMs = elapsedByPeer(division);
        var commits = commitsByPeer(division);
        long commitIndex = division.getRaftLog().getLastCommittedIndex();
        long dueIndex = feed.dueIndex(commitIndex);
        var members = division.getRaftConf();
        var voting = votersOf(members, commitIndex, runtime.committedVoters());
        var voters =
                voting.stream()
                        .map(peer ->
                                replica(peer, division, elapsedMs, commits, commitIndex, nowMs))
                        .toList();
        var observers =
                Stream.concat(
                                members.getAllPeers(RaftPeerRole.LISTENER).stream(),
                                members.getCurrentPeers().stream())
                        .distinct()
                        .filter(peer -> !voting.contains(peer))
                        .map(peer -> replica(peer, division, elapsedMs, commits, dueIndex, nowMs))
                        .toList();
        return new QuorumStatus(
                leader == null ? NO_LEADER : PeerIds.nodeId(leader),
                info.getCurrentTerm(),
                commitIndex,
                voters,
                observers);
    }

    /// Ratis uses a membership as soon as it is appended, but an election may need the old voters
    /// until the change is committed.
    private static Collection<RaftPeer> votersOf(
            RaftConfiguration members, long commitIndex, List<RaftPeer> committedVoters) {
        if (!members.getPreviousPeers().isEmpty()) {
            return members.getPreviousPeers();
        }
        return members.getLogEntryIndex() > commitIndex && !committedVoters.isEmpty()
                ? committedVoters
                : members.getCurrentPeers();
    }

    private static Replica replica(
            RaftPeer peer,
            RaftServer.Division division,
            Map<String, Long> elapsedMs,
            Map<String, Long> commits,
            long dueIndex,
            long nowMs) {
        int id = PeerIds.nodeId(peer.getId());
        var directoryId = PeerIds.directoryId(peer.getId());
        if (peer.getId().equals(division.getId())) {
            return new Replica(id, directoryId, endOf(division.getRaftLog()), nowMs, nowMs);
        }
        long lastResponseMs = nowMs - elapsedMs.getOrDefault(peer.getId().toString(), nowMs + 1);
        long end = commits.getOrDefault(peer.getId().toString(), -1L) + 1;
        boolean caughtUp = end > dueIndex;
        return new Replica(id, directoryId, end, lastResponseMs, caughtUp ? lastResponseMs : -1);
    }

    /// Falls back to the commit index if the log is closed, because this node is stopping.
    private static long endOf(RaftLog log) {
        try {
            return log.getNextIndex();
        } catch (IllegalStateException closed) {
            return log.getLastCommittedIndex() + 1;
        }
    }

    private static Map<String, Long> elapsedByPeer(RaftServer.Division division) {
        var elapsed = new HashMap<String, Long>();
        for (var follower :
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            elapsed.put(
                    follower.getId().getId().toStringUtf8(), follower.getLastRpcElapsedTimeMs());
        }
        return elapsed;
    }

    static Map<Uuid, Long> commitsByDirectory(RaftServer.Division division) {
        var commits = new HashMap<Uuid, Long>();
        commitsByPeer(division)
                .forEach((id, index) ->
                        commits.put(PeerIds.directoryId(RaftPeerId.valueOf(id)), index));
        return commits;
    }

    private static Map<String, Long> commitsByPeer(RaftServer.Division division) {
        var commits = new HashMap<String, Long>();
        for (CommitInfoProto commit : division.getCommitInfos()) {
            commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex());
        }
        return commits;
    }
}
