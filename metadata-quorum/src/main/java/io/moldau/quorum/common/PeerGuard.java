package io.moldau.quorum.common;

import org.apache.kafka.common.Uuid;

/// Decides whether two members of the quorum may exchange Raft calls. The caller sends its
/// description with each unary call, and a node that rejects it responds with its own. Appends on a
/// `QuorumStream` carry none. The methods must not block.
///
/// In both methods, `peer` is the other node's directory id, and `lastIndex` is where this node's
/// log ends, or [#UNKNOWN_INDEX] unless the call is a vote request.
public interface PeerGuard {
    long UNKNOWN_INDEX = Long.MAX_VALUE;

    PeerGuard NONE =
            new PeerGuard() {
                @Override
                public byte[] describe(Uuid peer, long lastIndex) {
                    return new byte[0];
                }

                @Override
                public boolean accepts(Uuid peer, byte[] description, long lastIndex) {
                    return true;
                }
            };

    /// Returns what this node tells `peer`.
    byte[] describe(Uuid peer, long lastIndex);

    /// @param description what `peer` has told this node
    boolean accepts(Uuid peer, byte[] description, long lastIndex);
}
