package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shards;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;

/// Carries the replication streams between nodes. Thread-safe.
public interface ReplicationTransport {
    /// Passes the streams that followers open to `sender`.
    void serve(ReplicationSender sender);

    /// Opens a stream to a leader's node and sends `hello` on it. The caller sends no frame until
    /// it has received one.
    StreamConnection<FollowerFrame> connect(
            HostPort leader, Hello hello, StreamListener<IncomingFrame> listener);

    /// Returns the transport on the inter-node port. The stream of one shard uses plain frames. A
    /// stream for all shards uses gRPC, which nodes of every version serve.
    static ReplicationTransport of(PeerServer server, PeerChannels channels, Shards shards) {
        var plain = new PlainTransport(server, channels, shards);
        var grpc = new GrpcTransport(server, channels);
        return new ReplicationTransport() {
            @Override
            public void serve(ReplicationSender sender) {
                plain.serve(sender);
                grpc.serve(sender);
            }

            @Override
            public StreamConnection<FollowerFrame> connect(
                    HostPort leader, Hello hello, StreamListener<IncomingFrame> listener) {
                return hello.hasShard()
                        ? plain.connect(leader, hello, listener)
                        : grpc.connect(leader, hello, listener);
            }
        };
    }
}
