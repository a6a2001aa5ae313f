package io.moldau.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.text.TextContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/// The body of a response.
@NullMarked
public sealed interface HttpBody {
    /// The heap that the encoding of a text needs, whatever its length.
    int ENCODING_BYTES_MAX = 64 << 10;

    /// @param bytes are not copied, so they must not change
    record Bytes(ByteBuffer bytes) implements HttpBody {
        @Override
        public long length() {
            return bytes.remaining();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        }
    }

    /// Is encoded while the client reads it.
    record Streamed(TextContent content, long length) implements HttpBody {
        static final int PIECE_BYTES = ENCODING_BYTES_MAX / 2;

        @Override
        public void writeTo(OutputStream out) throws IOException {
            encode(content, out);
        }
    }

    long length();

    void writeTo(OutputStream out) throws IOException;

    /// Encodes a short text as UTF-8, and only measures a long one.
    static HttpBody of(TextContent content) {
        var start =
                new ByteArrayOutputStream(0) {
                    long length;

                    @Override
                    @SuppressWarnings("ThreadPriorityCheck") // Nothing preempts a virtual thread.
                    public synchronized void write(byte[] bytes, int offset, int count) {
                        length += count;
                        if (length <= Streamed.PIECE_BYTES) {
                            super.write(bytes, offset, count);
                        } else if (length % (8 * Streamed.PIECE_BYTES) < count) {
                            Thread.yield();
                        }
                    }
                };
        try {
            encode(content, start);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return start.length == start.size()
                ? new Bytes(ByteBuffer.wrap(start.toByteArray()))
                : new Streamed(content, start.length);
    }

    private static void encode(TextContent content, OutputStream out) throws IOException {
        var writer = new OutputStreamWriter(out, UTF_8);
        content.writeTo(writer);
        writer.flush();
    }
}
