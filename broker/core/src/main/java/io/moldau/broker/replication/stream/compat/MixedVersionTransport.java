package io.moldau.broker.replication.stream.compat;

import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.broker.replication.stream.PlainTransport;
import io.moldau.broker.replication.stream.ReplicationSender;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.broker.replication.stream.StreamConnection;
import io.moldau.broker.replication.stream.StreamListener;
import io.moldau.broker.shard.Shards;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;

/// Selects the transport of each stream. The stream of one shard uses plain frames. A stream for
/// all shards uses gRPC, which nodes of every version serve.
public final class MixedVersionTransport implements ReplicationTransport {
    private final PlainTransport plain;
    private final GrpcTransport grpc;

    public MixedVersionTransport(PeerServer server, PeerChannels channels, Shards shards) {
        plain = new PlainTransport(server, channels, shards);
        grpc = new GrpcTransport(server, channels);
    }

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
}
