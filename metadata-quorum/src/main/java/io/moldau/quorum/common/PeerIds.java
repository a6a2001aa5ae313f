package io.moldau.quorum.common;

import org.apache.kafka.common.Uuid;
import org.apache.ratis.protocol.RaftPeerId;

/// Formats and parses Raft peer ids: `<node id>@<directory id>`. A node that loses its disk, and
/// with it its vote and its log, becomes a different peer.
public final class PeerIds {
    private PeerIds() {}

    public static RaftPeerId of(int nodeId, Uuid directoryId) {
        return RaftPeerId.valueOf(nodeId + "@" + directoryId);
    }

    public static int nodeId(RaftPeerId id) {
        var text = id.toString();
        return Integer.parseInt(text.substring(0, text.indexOf('@')));
    }

    public static Uuid directoryId(RaftPeerId id) {
        var text = id.toString();
        return Uuid.fromString(text.substring(text.indexOf('@') + 1));
    }
}
