package io.moldau.quorum.durability;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Rejects a leader whose log contradicts what this node has committed, which Raft rules out.
///
/// Ratis does not notice that. It responds to such an append as to a repeated one, for ever, and
/// reports such a snapshot as installed. After a restart it knows of no commit after the snapshot,
/// and truncates the entries. Thread-safe.
public final class CommittedEntries {
    /// A state machine that knows what an earlier process has applied.
    public interface History {
        long appliedBeforeStart();
    }

    /// @param finding completes the sentence "The leader"
    public record Conflict(String leader, long term, String finding) {}

    private record Leader(ByteString id, long term) {
        boolean hasSent(AppendEntriesRequestProto request) {
            return term == request.getLeaderTerm()
                    && id.equals(request.getServerRequest().getRequestorId());
        }
    }

    private final RaftServer.Division division;

    /// The last leader that has shown that its log contains all committed entries.
    private volatile Leader verified = new Leader(ByteString.EMPTY, -1);

    private volatile @Nullable Conflict conflict;

    CommittedEntries(RaftServer.Division division) {
        this.division = division;
    }

    /// Returns the last conflict, unless a later term has begun on this node.
    public @Nullable Conflict conflict() {
        var last = conflict;
        return last == null || division.getInfo().getCurrentTerm() > last.term() ? null : last;
    }

    /// @throws IOException if the request must not reach Ratis. This also applies to all later
    ///   requests of that leader, so that its heartbeats do not prevent an election.
    void check(AppendEntriesRequestProto request) throws IOException {
        if (verified.hasSent(request)) {
            return;
        }
        var leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        long term = request.getLeaderTerm();
        // Ratis changes the term and the leader, and installs snapshots, under this lock.
        synchronized (division) {
            if (term < division.getInfo().getCurrentTerm()) {
                return; // A former leader may have any entries. Ratis rejects it.
            }
            var last = conflict;
            boolean isKnown =
                    last != null && last.term() == term && last.leader().equals(leader.toString());
            var finding = isKnown ? last.finding() : findConflict(request, leader);
            if (finding != null) {
                conflict = new Conflict(leader.toString(), term, finding);
                throw new IOException("the metadata has diverged: the leader " + finding);
            }
        }
    }

    private @Nullable String findConflict(AppendEntriesRequestProto request, RaftPeerId leader) {
        var info = division.getInfo();
        var followed = info.getLeaderId();
        if (request.getLeaderTerm() == info.getCurrentTerm()
                && followed != null
                && !followed.equals(leader)) {
            return "is the second leader of term " + request.getLeaderTerm();
        }
        var log = division.getRaftLog();
        var committed = lastCommitted(log);
        boolean isVerified = false;
        for (var entry : entriesOf(request)) {
            if (committed != null && contradicts(entry, committed, log)) {
                return "lacks an entry that this node has committed at or before offset "
                        + Math.min(entry.getIndex(), committed.getIndex());
            }
            isVerified |=
                    committed == null
                            || entry.equals(committed)
                            || (entry.getIndex() > committed.getIndex() && log.contains(entry));
        }
        if (isVerified) {
            var id = request.getServerRequest().getRequestorId();
            verified = new Leader(ByteString.copyFrom(id.toByteArray()), request.getLeaderTerm());
        }
        return null;
    }

    private @Nullable TermIndex lastCommitted(RaftLog log) {
        var machine = division.getStateMachine();
        long index = log.getLastCommittedIndex();
        if (machine instanceof History history) {
            index = Math.max(index, history.appliedBeforeStart());
        }
        if (index > log.getSnapshotIndex()) {
            return log.getTermIndex(index);
        }
        var snapshot = machine.getLatestSnapshot();
        return snapshot == null ? null : snapshot.getTermIndex();
    }

    private static List<TermIndex> entriesOf(AppendEntriesRequestProto request) {
        var entries = new ArrayList<TermIndex>();
        if (request.getPreviousLog().getTerm() > 0) {
            entries.add(TermIndex.valueOf(request.getPreviousLog()));
        }
        request.getEntriesList().forEach(entry -> entries.add(TermIndex.valueOf(entry)));
        return entries;
    }

    /// Terms never decrease along a log, which also decides for entries that this node lacks.
    private static boolean contradicts(TermIndex entry, TermIndex committed, RaftLog log) {
        long index = entry.getIndex();
        if (index > committed.getIndex()) {
            return entry.getTerm() < committed.getTerm();
        }
        if (index == committed.getIndex()) {
            return entry.getTerm() != committed.getTerm();
        }
        // The entries before a received snapshot may never have been committed.
        var own = index > log.getSnapshotIndex() ? log.getTermIndex(index) : null;
        return own == null ? entry.getTerm() > committed.getTerm() : !own.equals(entry);
    }
}
