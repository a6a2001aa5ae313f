package io.moldau.broker.replication.stream;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.ReplicationGrpc;
import java.io.IOException;
import java.io.InputStream;

/// The descriptor of the replication service's only gRPC method. Its marshaller avoids copying
/// records into protobuf messages.
final class ReplicationMethod {
    static final MethodDescriptor<FollowerFrame, RecordsFrame> FOLLOW =
            ReplicationGrpc.getFollowMethod().toBuilder(
                            ProtoUtils.marshaller(FollowerFrame.getDefaultInstance()),
                            new FrameMarshaller())
                    .build();

    private ReplicationMethod() {}

    private static final class FrameMarshaller
            implements MethodDescriptor.Marshaller<RecordsFrame> {
        @Override
        public InputStream stream(RecordsFrame frame) {
            return switch (frame) {
                case OutgoingFrame outgoing -> outgoing.toStream();
                case IncomingFrame _ ->
                        throw new IllegalArgumentException("an incoming frame cannot be sent");
            };
        }

        @Override
        public RecordsFrame parse(InputStream stream) {
            try {
                return IncomingFrame.read(stream);
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription(e.getMessage())
                        .withCause(e)
                        .asRuntimeException();
            }
        }
    }
}
