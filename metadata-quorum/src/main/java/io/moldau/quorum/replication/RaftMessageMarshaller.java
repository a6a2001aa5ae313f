package io.moldau.quorum.replication;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/// A gRPC marshaller for Ratis's messages. Ratis uses a shaded copy of Protobuf, which gRPC's own
/// marshaller does not accept.
///
/// @param sample any message of the type
record RaftMessageMarshaller<T extends MessageLite>(T sample)
        implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T message) {
        return new MessageStream(message);
    }

    @Override
    public T parse(InputStream bytes) {
        try {
            // The sample's parser returns the sample's type, which the compiler cannot verify.
            @SuppressWarnings("unchecked")
            var message = (T) sample.getParserForType().parseFrom(readAll(bytes));
            return message;
        } catch (IOException corrupt) {
            throw Status.INTERNAL
                    .withDescription("cannot parse a Raft message")
                    .withCause(corrupt)
                    .asRuntimeException();
        }
    }

    /// Protobuf parses an array faster than a stream, for which it allocates a buffer of 4 KB.
    private static byte[] readAll(InputStream in) throws IOException {
        if (!(in instanceof KnownLength)) {
            return in.readAllBytes();
        }
        var bytes = new byte[in.available()];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    /// gRPC normally drains this into its buffers instead of reading it as a stream.
    private static final class MessageStream extends InputStream implements Drainable, KnownLength {
        private final MessageLite message;
        private @Nullable ByteArrayInputStream bytes;

        private MessageStream(MessageLite message) {
            this.message = message;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            message.writeTo(target);
            return message.getSerializedSize();
        }

        @Override
        public int available() {
            return bytes == null ? message.getSerializedSize() : bytes.available();
        }

        @Override
        public int read() {
            return bytes().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            return bytes().read(target, offset, length);
        }

        private ByteArrayInputStream bytes() {
            var buffered = bytes;
            if (buffered == null) {
                buffered = new ByteArrayInputStream(message.toByteArray());
                bytes = buffered;
            }
            return buffered;
        }
    }
}
