package io.moldau.quorum.bootstrap;

import io.moldau.metadata.codec.ProtoValues;
import io.moldau.proto.membership.DirectoryDescription;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import io.moldau.quorum.common.PeerGuard;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// Rejects the Raft calls between two nodes if one knows that the other's metadata directory is an
/// older copy. Both learn of it, whichever of them calls.
///
/// A node concludes that it is the copy only from its current state, so a description that was
/// delayed can fail one call, but cannot stop a node.
public final class RollbackGuard implements PeerGuard {
    private final Supplier<DirectoryHistory> history;
    private final Function<Uuid, Optional<MemberProgress>> known;
    private final Consumer<String> onRolledBack;
    private volatile boolean isRolledBack;

    /// @param known returns what this node knows of the member with a directory id
    /// @param onRolledBack receives the evidence that this node's directory is an older copy
    public RollbackGuard(
            Supplier<DirectoryHistory> history,
            Function<Uuid, Optional<MemberProgress>> known,
            Consumer<String> onRolledBack) {
        this.history = history;
        this.known = known;
        this.onRolledBack = onRolledBack;
    }

    @Override
    public byte[] describe(Uuid peer, long lastIndex) {
        var own = history.get();
        var description =
                DirectoryDescription.newBuilder()
                        .setGeneration(own.generation())
                        .setLastIndex(lastIndex)
                        .setIsOlderCopy(isRolledBack);
        own.incarnations().forEach(id -> description.addIncarnations(ProtoValues.toProto(id)));
        known.apply(peer).map(MembershipCodec::of).ifPresent(description::setReceiver);
        return description.build().toByteArray();
    }

    @Override
    public boolean accepts(Uuid peer, byte[] description, long lastIndex) {
        DirectoryDescription theirs;
        try {
            theirs = DirectoryDescription.parseFrom(description);
        } catch (IOException malformed) {
            return false;
        }
        if (theirs.hasReceiver()) {
            checkSelf(MembershipCodec.from(theirs.getReceiver()), lastIndex);
        }
        return !isRolledBack && !theirs.getIsOlderCopy() && !isOlderCopy(peer, theirs);
    }

    private void checkSelf(MemberProgress progress, long lastIndex) {
        var evidence = history.get().contradiction(progress, lastIndex >= progress.commitIndex());
        if (evidence.isPresent()) {
            isRolledBack = true;
            onRolledBack.accept(evidence.get());
        }
    }

    private boolean isOlderCopy(Uuid peer, DirectoryDescription theirs) {
        var incarnations =
                theirs.getIncarnationsList().stream().map(ProtoValues::fromProto).toList();
        var stated = new DirectoryHistory(theirs.getGeneration(), incarnations);
        return known.apply(peer)
                .flatMap(progress ->
                        stated.contradiction(
                                progress, theirs.getLastIndex() >= progress.commitIndex()))
                .isPresent();
    }
}
