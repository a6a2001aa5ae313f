package io.moldau.broker.replication.stream;

import io.moldau.env.HostPort;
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
}
