package io.moldau.broker.replication.stream.compat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.broker.replication.stream.OutgoingFrame;
import io.moldau.broker.replication.stream.ReplicationSender;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.broker.replication.stream.StreamConnection;
import io.moldau.broker.replication.stream.StreamListener;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.ReplicationGrpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;

/// Carries a stream for all shards of a follower as a gRPC call. Clusters use it until they reach
/// [io.moldau.metadata.FeatureLevel#SHARD_STREAMS].
record GrpcTransport(PeerServer server, PeerChannels channels) implements ReplicationTransport {
    /// The bytes that gRPC may buffer while the socket is not writable.
    private static final int READY_BYTES = 512 * 1024;

    /// Leader frames pass through gRPC as bytes, which keeps their records off the heap.
    private static final MethodDescriptor<FollowerFrame, ByteBuf> FOLLOW =
            ReplicationGrpc.getFollowMethod().toBuilder(
                            ProtoUtils.marshaller(FollowerFrame.getDefaultInstance()),
                            new BytesMarshaller())
                    .build();

    @Override
    public void serve(ReplicationSender sender) {
        server.serveOnEventLoop(
                ServerServiceDefinition.builder(ReplicationGrpc.SERVICE_NAME)
                        .addMethod(
                                FOLLOW,
                                ServerCalls.asyncBidiStreamingCall(call ->
                                        new LeaderEnd(
                                                sender, (ServerCallStreamObserver<ByteBuf>) call)))
                        .build());
    }

    @Override
    public StreamConnection<FollowerFrame> connect(
            HostPort leader, Hello hello, StreamListener<IncomingFrame> listener) {
        // A single batch can be as large as its topic allows.
        var options =
                CallOptions.DEFAULT
                        .withExecutor(Runnable::run)
                        .withMaxInboundMessageSize(Integer.MAX_VALUE);
        var end = new FollowerEnd(channels.to(leader).newCall(FOLLOW, options), listener);
        end.start(hello);
        return end;
    }

    private static final class LeaderEnd
            implements StreamObserver<FollowerFrame>, StreamConnection<OutgoingFrame> {
        private final ServerCallStreamObserver<ByteBuf> call;
        private final StreamListener<FollowerFrame> stream;
        private boolean closed;

        LeaderEnd(ReplicationSender sender, ServerCallStreamObserver<ByteBuf> call) {
            this.call = call;
            this.stream = sender.accept(this);
            call.setOnReadyThreshold(READY_BYTES);
            call.setOnReadyHandler(stream::onWritable);
            call.setOnCancelHandler(() -> stream.onClosed("the call was cancelled"));
        }

        @Override
        public void onNext(FollowerFrame frame) {
            stream.onFrame(frame);
        }

        @Override
        public void onError(Throwable failure) {
            stream.onClosed(failure.toString());
        }

        @Override
        public void onCompleted() {
            close("the follower closed the stream");
            stream.onClosed("the follower closed the stream");
        }

        @Override
        public synchronized void send(OutgoingFrame frame) {
            var bytes = Unpooled.wrappedBuffer(frame.encode().toArray(ByteBuf[]::new));
            try {
                if (!closed) {
                    call.onNext(bytes); // Copies the bytes before it returns.
                }
            } finally {
                bytes.release();
            }
        }

        @Override
        public boolean isWritable() {
            return call.isReady();
        }

        @Override
        public synchronized void close(String reason) {
            if (!closed) {
                closed = true;
                call.onError(
                        Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException());
            }
        }
    }

    private static final class FollowerEnd extends ClientCall.Listener<ByteBuf>
            implements StreamConnection<FollowerFrame> {
        private final ClientCall<FollowerFrame, ByteBuf> call;
        private final StreamListener<IncomingFrame> stream;
        private boolean closed;

        FollowerEnd(ClientCall<FollowerFrame, ByteBuf> call, StreamListener<IncomingFrame> stream) {
            this.call = call;
            this.stream = stream;
        }

        void start(Hello hello) {
            call.start(this, new Metadata());
            call.request(2);
            send(FollowerFrame.newBuilder().setHello(hello).build());
        }

        @Override
        public void onMessage(ByteBuf bytes) {
            call.request(1);
            try {
                stream.onFrame(IncomingFrame.decode(bytes));
            } catch (IOException e) {
                throw Status.INTERNAL.withDescription(e.getMessage()).asRuntimeException();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            stream.onClosed(status.toString());
        }

        @Override
        public synchronized void send(FollowerFrame frame) {
            if (!closed) {
                call.sendMessage(frame);
            }
        }

        @Override
        public boolean isWritable() {
            return call.isReady();
        }

        @Override
        public void close(String reason) {
            synchronized (this) {
                closed = true;
            }
            call.cancel(reason, null);
        }
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<ByteBuf> {
        @Override
        public InputStream stream(ByteBuf bytes) {
            return new KnownLengthStream(bytes);
        }

        /// gRPC passes complete messages, so `available` is their length.
        @Override
        public ByteBuf parse(InputStream in) {
            var bytes = Unpooled.EMPTY_BUFFER;
            try {
                bytes = PooledByteBufAllocator.DEFAULT.directBuffer(in.available());
                while (in.available() > 0) {
                    bytes.writeBytes(in, in.available());
                }
                return bytes;
            } catch (IOException e) {
                bytes.release();
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }
    }

    private static final class KnownLengthStream extends ByteBufInputStream implements KnownLength {
        KnownLengthStream(ByteBuf bytes) {
            super(bytes);
        }
    }
}
