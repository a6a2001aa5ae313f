package io.moldau.quorum;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.replication.QuorumStream;
import io.moldau.quorum.replication.QuorumStream.MessageType;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftService;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// The leader's end of a real [QuorumStream] to a follower. The test sends its messages.
final class TestLeaderStream implements QuorumStream.Receiver, AutoCloseable {
    private final PeerServer server =
            PeerServer.open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty());
    private final PeerChannels channels = PeerChannels.open(Optional.empty());
    private final QuorumStream stream = new QuorumStream(server.eventLoop(), this);
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<Long> synced = new CompletableFuture<>();
    private final CompletableFuture<String> closed = new CompletableFuture<>();
    private final AtomicInteger heartbeats = new AtomicInteger();

    TestLeaderStream(RaftLink follower, AppendEntriesRequestProto first) {
        var loop = server.eventLoop();
        server.serveQuorumFrames(
                RaftService.SERVICE, () -> new AppendReceiver(loop, follower, _ -> {}).stream());
        channels.connectQuorumFrames(
                new HostPort("127.0.0.1", server.address().getPort()), loop, stream);
        opened.join();
        stream.send(MessageType.OPEN, 0, first.toByteString());
    }

    void send(LogEntryProto entry) {
        stream.send(MessageType.ENTRY, 0, entry.toByteString());
    }

    void sendHeartbeat() {
        stream.send(MessageType.HEARTBEAT, 0);
    }

    /// Counts the responses to the first message and to heartbeats.
    int heartbeats() {
        return heartbeats.get();
    }

    void commit(long index) {
        stream.send(MessageType.COMMIT, index);
    }

    /// Completes with the first index that the follower acknowledges.
    CompletableFuture<Long> synced() {
        return synced;
    }

    CompletableFuture<String> closed() {
        return closed;
    }

    @Override
    public void onOpened() {
        opened.complete(null);
    }

    @Override
    public void onMessage(MessageType type, long number, ByteString body) {
        if (type == MessageType.SYNCED) {
            synced.complete(number);
        } else if (type == MessageType.HEARTBEAT) {
            heartbeats.incrementAndGet();
        }
    }

    @Override
    public void onClosed(String reason) {
        opened.completeExceptionally(new IllegalStateException(reason));
        closed.complete(reason);
    }

    @Override
    public void close() {
        server.close();
        channels.close();
    }
}
