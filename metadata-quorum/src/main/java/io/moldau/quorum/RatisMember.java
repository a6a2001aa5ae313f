package io.moldau.quorum;

import io.moldau.metadata.codec.StateChecksum;
import io.moldau.quorum.divergence.LocalMember;
import io.moldau.quorum.durability.CommittedEntries.Conflict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;

/// Gives the comparison of states access to this node's Ratis server.
record RatisMember(QuorumRuntime runtime, QuorumFailure failure, Path directory)
        implements LocalMember {
    @Override
    public Optional<View> view() {
        var node = runtime.current();
        if (node == null) {
            return Optional.empty();
        }
        var division = node.division();
        var membership = division.getRaftConf();
        var voters = new HashSet<String>();
        membership.getAllPeers().forEach(peer -> voters.add(peer.getId().toString()));
        var members = new HashSet<>(voters);
        membership
                .getAllPeers(RaftPeerRole.LISTENER)
                .forEach(peer -> members.add(peer.getId().toString()));
        try {
            return Optional.of(
                    new View(
                            node.id().toString(),
                            Objects.toString(node.leader(), ""),
                            voters,
                            members,
                            division.getRaftLog().getNextIndex() - 1,
                            division.getStateMachine().getLastAppliedTermIndex().getTerm()));
        } catch (IllegalStateException logClosed) {
            return Optional.empty();
        }
    }

    @Override
    public boolean leadsOthers() {
        var node = runtime.current();
        if (node == null || !node.isReadyLeader()) {
            return false;
        }
        var membership = node.division().getRaftConf();
        return membership.getAllPeers().size() > 1
                || !membership.getAllPeers(RaftPeerRole.LISTENER).isEmpty();
    }

    @Override
    public Optional<Conflict> conflict() {
        var node = runtime.current();
        try {
            return Optional.ofNullable(
                    node == null ? null : node.link().serving().appends().committed().conflict());
        } catch (IOException stopped) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<StateChecksum> checksumAt(long index, long waitMs) throws InterruptedException {
        var machine = (QuorumStateMachine) runtime.node().division().getStateMachine();
        try (var state = machine.captureAt(index, waitMs)) {
            return Optional.ofNullable(state)
                    .map(captured -> StateChecksum.of(captured.image(), captured.offsets()));
        }
    }

    @Override
    public void fail(String reason) {
        if (failure.reason().isEmpty()) {
            DivergenceMark.write(directory, reason);
        }
        failure.report(reason);
    }
}
