package io.moldau.broker.replication.stream;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.shard.Shards;
import io.moldau.env.HostPort;
import io.moldau.peer.FrameConnection;
import io.moldau.peer.FrameListener;
import io.moldau.peer.FrameService;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries the stream of one follower shard on a [FrameConnection] of its own.
///
/// The connection runs on that shard's thread, and at the leader on the socket shard with the same
/// index. If both nodes have one data directory and the same number of shards, those two own the
/// stream's partitions.
public record PlainTransport(PeerServer server, PeerChannels channels, Shards shards)
        implements ReplicationTransport {
    /// See [FrameService#name()].
    public static final String SERVICE_NAME = "moldau.replication.Replication";

    @Override
    public void serve(ReplicationSender sender) {
        server.serveFrames(
                new FrameService() {
                    @Override
                    public String name() {
                        return SERVICE_NAME;
                    }

                    @Override
                    public EventLoop loopFor(int clientLoopIndex) {
                        var candidates = shards.ofSockets();
                        return candidates.get(clientLoopIndex % candidates.size()).eventLoop();
                    }

                    @Override
                    public FrameListener newListener() {
                        return new LeaderEnd(sender);
                    }
                });
    }

    @Override
    public StreamConnection<FollowerFrame> connect(
            HostPort leader, Hello hello, StreamListener<IncomingFrame> listener) {
        var end = new FollowerEnd(hello, listener);
        var loop = shards.all().get(hello.getShard()).eventLoop();
        channels.connectFrames(leader, loop, hello.getShard(), end);
        return end;
    }

    private static final class LeaderEnd implements FrameListener, StreamConnection<OutgoingFrame> {
        private final ReplicationSender sender;
        private volatile FrameConnection connection;
        private @Nullable StreamListener<FollowerFrame> stream;

        LeaderEnd(ReplicationSender sender) {
            this.sender = sender;
        }

        @Override
        public void onOpened(FrameConnection opened) {
            connection = opened;
            stream = sender.accept(this);
        }

        @Override
        public void onFrame(ByteBuf frame) {
            try {
                stream.onFrame(FollowerFrame.parseFrom(ByteBufUtil.getBytes(frame)));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            } finally {
                frame.release();
            }
        }

        @Override
        public void onWritable() {
            stream.onWritable();
        }

        @Override
        public void onClosed(String reason) {
            if (stream != null) {
                stream.onClosed(reason);
            }
        }

        @Override
        public void send(OutgoingFrame frame) {
            connection.send(frame.head(), frame.records());
        }

        @Override
        public boolean isWritable() {
            return connection.isWritable();
        }

        @Override
        public void close(String reason) {
            connection.close(reason);
        }
    }

    private static final class FollowerEnd
            implements FrameListener, StreamConnection<FollowerFrame> {
        private final Hello hello;
        private final StreamListener<IncomingFrame> stream;
        private volatile @Nullable FrameConnection connection;
        private volatile @Nullable String closeReason;

        FollowerEnd(Hello hello, StreamListener<IncomingFrame> stream) {
            this.hello = hello;
            this.stream = stream;
        }

        @Override
        public void onOpened(FrameConnection opened) {
            connection = opened;
            var reason = closeReason;
            if (reason == null) {
                send(FollowerFrame.newBuilder().setHello(hello).build());
            } else {
                opened.close(reason);
            }
        }

        @Override
        public void onFrame(ByteBuf frame) {
            try {
                stream.onFrame(IncomingFrame.decode(frame));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void onWritable() {
            stream.onWritable();
        }

        @Override
        public void onClosed(String reason) {
            stream.onClosed(reason);
        }

        @Override
        public void send(FollowerFrame frame) {
            connection.send(frame.toByteArray(), List.of());
        }

        @Override
        public boolean isWritable() {
            var opened = connection;
            return opened != null && opened.isWritable();
        }

        @Override
        public void close(String reason) {
            closeReason = reason;
            var opened = connection;
            if (opened != null) {
                opened.close(reason);
            }
        }
    }
}
