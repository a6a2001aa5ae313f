package io.moldau.broker.link.failback;

import io.moldau.broker.partition.ReplicaManager;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.link.LogProbesGrpc;
import io.moldau.proto.link.ProbeRequest;
import io.moldau.proto.link.ProbeResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads single batch headers from any partition of this cluster. This is the only class of the
/// package that a node without a link loads. Thread-safe.
@NullMarked
public final class LogProbes {
    private final ReplicaManager replicaManager;
    private volatile @Nullable PeerChannels channels;

    public LogProbes(ReplicaManager replicaManager) {
        this.replicaManager = replicaManager;
    }

    /// Enables calls to other nodes, and serves theirs.
    public void connect(PeerServer server, PeerChannels peerChannels) {
        channels = peerChannels;
        server.serve(LogProbesGrpc.SERVICE_NAME, () -> ProbeRouter.serviceOf(replicaManager));
    }

    /// Blocks for a few seconds at most.
    public ProbeResponse probe(ProbeRequest request) {
        return new ProbeRouter(replicaManager, channels).probe(request);
    }
}
