package io.moldau.quorum.replication;

import io.grpc.Metadata;
import io.moldau.quorum.common.PeerGuard;
import io.moldau.quorum.common.PeerIds;
import java.io.IOException;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Carries the descriptions of a [PeerGuard] in the metadata of gRPC calls. A node of an earlier
/// release sends none and ignores them.
public final class PeerGuardHeaders {
    private static final Metadata.Key<byte[]> DESCRIPTION =
            Metadata.Key.of("moldau-directory-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final PeerGuard guard;
    private final RaftLink link;

    /// A call that the guard has rejected.
    static final class RejectedException extends IOException {
        private final transient Metadata trailers;

        private RejectedException(Metadata trailers) {
            super("the metadata of one of the two nodes is an older copy");
            this.trailers = trailers;
        }

        Metadata trailers() {
            return trailers;
        }
    }

    public PeerGuardHeaders(PeerGuard guard, RaftLink link) {
        this.guard = guard;
        this.link = link;
    }

    /// On the caller: returns the headers of a call.
    Metadata forCall(RaftRpcRequestProto call, long lastIndex) {
        return describe(directoryId(call.getReplyId()), lastIndex);
    }

    /// On the called node, before Ratis sees the call.
    void checkCall(RaftRpcRequestProto call, Metadata headers, long lastIndex)
            throws RejectedException {
        var description = headers.get(DESCRIPTION);
        if (description != null) {
            var caller = directoryId(call.getRequestorId());
            if (!guard.accepts(caller, description, lastIndex)) {
                throw new RejectedException(describe(caller, lastIndex));
            }
        }
    }

    /// On the caller: lets the guard see why a call has failed.
    void onFailure(RaftRpcRequestProto call, @Nullable Metadata trailers, long lastIndex) {
        var description = trailers == null ? null : trailers.get(DESCRIPTION);
        if (description != null) {
            var _ = guard.accepts(directoryId(call.getReplyId()), description, lastIndex);
        }
    }

    /// Returns an index at or above every commit index that this node has reported. Takes the lock
    /// of Ratis's log.
    long lastIndex() {
        try {
            var log = link.serving().division().getRaftLog();
            return Math.max(log.getNextIndex() - 1, log.getLastCommittedIndex());
        } catch (IOException | IllegalStateException notRunning) {
            return PeerGuard.UNKNOWN_INDEX;
        }
    }

    private Metadata describe(Uuid peer, long lastIndex) {
        var metadata = new Metadata();
        var description = guard.describe(peer, lastIndex);
        if (description.length > 0) {
            metadata.put(DESCRIPTION, description);
        }
        return metadata;
    }

    private static Uuid directoryId(ByteString peerId) {
        return PeerIds.directoryId(RaftPeerId.valueOf(peerId));
    }
}
