package io.moldau.quorum;

import io.moldau.quorum.common.PeerIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Reads the Raft state of a running [MetadataQuorum]. Thread-safe.
final class ReplicaSampler {
    /// @param membership `null` if the entry has commands
    record Entry(long index, long term, @Nullable MembershipEntry membership) {}

    /// The state of a node between two appends.
    ///
    /// @param membership the one that the node uses
    record Sample(
            int node,
            long term,
            boolean isLeader,
            boolean hasVotedForItself,
            MembershipEntry membership,
            List<Entry> log,
            long snapshotIndex,
            long commitIndex,
            long syncedIndex) {

        long lastIndex() {
            return Math.max(snapshotIndex, log.isEmpty() ? -1 : log.getLast().index());
        }

        /// Returns the memberships in the log after `index`.
        List<MembershipEntry> membershipsAfter(long index) {
            return log.stream()
                    .filter(entry -> entry.index() > index)
                    .map(Entry::membership)
                    .filter(Objects::nonNull)
                    .toList();
        }

        @Override
        public String toString() {
            return "node %s%s: term %s, snapshot %s, commit %s, last entry %s of term %s, %s"
                    .formatted(
                            node,
                            isLeader ? " (leader)" : "",
                            term,
                            snapshotIndex,
                            commitIndex,
                            lastIndex(),
                            log.isEmpty() ? "-" : log.getLast().term(),
                            membership);
        }
    }

    private final QuorumRuntime runtime;

    /// Keeps samples from loading the segments that Ratis has evicted again and again.
    private final Map<TermIndex, MembershipEntry> memberships = new ConcurrentHashMap<>();

    ReplicaSampler(MetadataQuorum quorum) {
        runtime = (QuorumRuntime) field(quorum, "runtime");
    }

    RaftNode node() {
        return runtime.node();
    }

    /// Does not wait for an append.
    MembershipEntry membership() {
        return MembershipEntry.of(runtime.node().division().getRaftConf());
    }

    boolean isClosed() {
        return runtime.node().division().getInfo().getLifeCycleState() == LifeCycle.State.CLOSED;
    }

    /// Returns nothing if Ratis is not running, or has purged the log meanwhile.
    Optional<Sample> sample() {
        var node = runtime.node();
        try {
            var serving = node.link().serving();
            if (!serving.server().equals(node.server())) {
                return Optional.empty();
            }
            // An append changes the membership under the second lock, and then the log.
            synchronized (field(serving.appends(), "appendLock")) {
                synchronized (node.division()) {
                    var sample = read(node.division());
                    return serving.info().isAlive() ? Optional.of(sample) : Optional.empty();
                }
            }
        } catch (IOException | IllegalStateException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private Sample read(RaftServer.Division division) throws IOException {
        var log = division.getRaftLog();
        var entries = entries(log);
        var vote = log.loadMetadata();
        return new Sample(
                PeerIds.nodeId(division.getId()),
                vote.getTerm(),
                division.getInfo().isLeader(),
                division.getId().equals(vote.getVotedFor()),
                MembershipEntry.of(division.getRaftConf()),
                entries,
                log.getSnapshotIndex(),
                log.getLastCommittedIndex(),
                log.getFlushIndex());
    }

    private List<Entry> entries(RaftLog log) throws IOException {
        var entries = new ArrayList<Entry>();
        var last = log.getLastEntryTermIndex();
        if (last == null) {
            return entries;
        }
        for (var header : log.getEntries(log.getStartIndex(), last.getIndex() + 1)) {
            boolean isMembership =
                    header.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY;
            var membership = isMembership ? membershipAt(header.getTermIndex(), log) : null;
            entries.add(new Entry(header.getIndex(), header.getTerm(), membership));
        }
        return entries;
    }

    private MembershipEntry membershipAt(TermIndex position, RaftLog log) throws IOException {
        if (!memberships.containsKey(position)) {
            var entry = log.get(position.getIndex());
            if (entry == null) {
                throw new IOException("entry %s was purged".formatted(position));
            }
            memberships.put(position, MembershipEntry.of(entry));
        }
        return memberships.get(position);
    }

    static Object field(Object owner, String name) {
        try {
            var field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("cannot read the field " + name, renamed);
        }
    }
}
