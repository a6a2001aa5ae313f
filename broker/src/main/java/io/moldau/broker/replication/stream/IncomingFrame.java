package io.moldau.broker.replication.stream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.Detachable;
import io.grpc.HasByteBuffer;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.LeaderHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A received frame. The header is parsed, and the records stay in the network buffers.
final class IncomingFrame implements RecordsFrame {
    private static final int HEADER_TAG =
            WireFormat.WIRETYPE_LENGTH_DELIMITED | LeaderFrame.HEADER_FIELD_NUMBER << 3;
    private static final int RECORDS_TAG =
            WireFormat.WIRETYPE_LENGTH_DELIMITED | LeaderFrame.RECORDS_FIELD_NUMBER << 3;

    /// A per-thread buffer for records that span several network buffers.
    private static final ThreadLocal<ByteBuffer> COPY_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(64 * 1024));

    private final LeaderHeader header;
    private final List<ByteBuffer> buffers;
    private final int recordsBytes;
    private final InputStream memory;

    private IncomingFrame(
            LeaderHeader header, List<ByteBuffer> buffers, int recordsBytes, InputStream memory) {
        this.header = header;
        this.buffers = buffers;
        this.recordsBytes = recordsBytes;
        this.memory = memory;
    }

    /// Reads a frame, and retains the network buffers instead of copying them if possible.
    ///
    /// @throws IOException if the frame is malformed
    static IncomingFrame read(InputStream in) throws IOException {
        var header = LeaderHeader.getDefaultInstance();
        int tag = in.read();
        if (tag == HEADER_TAG) {
            header = LeaderHeader.parseFrom(in.readNBytes(lengthFrom(in)));
            tag = in.read();
        }
        if (tag < 0) {
            return new IncomingFrame(header, List.of(), 0, InputStream.nullInputStream());
        }
        if (tag != RECORDS_TAG) {
            throw new IOException("leader frame has unknown tag " + tag);
        }
        int length = lengthFrom(in);
        if (length != in.available()) {
            throw new IOException(
                    "leader frame declares %s bytes of records but contains %s"
                            .formatted(length, in.available()));
        }
        if (in instanceof HasByteBuffer source
                && in instanceof Detachable detachable
                && source.byteBufferSupported()
                && in.markSupported()) {
            var buffers = buffers(in, source, length);
            return new IncomingFrame(header, buffers, length, detachable.detach());
        }
        var copy = ByteBuffer.wrap(in.readNBytes(length));
        return new IncomingFrame(header, List.of(copy), length, InputStream.nullInputStream());
    }

    private static int lengthFrom(InputStream in) throws IOException {
        int length = CodedInputStream.readRawVarint32(in.read(), in);
        if (length < 0 || length > in.available()) {
            throw new IOException("leader frame has a field with invalid length " + length);
        }
        return length;
    }

    /// Returns slices of the network buffers. The mark prevents skipped buffers from being
    /// released.
    private static List<ByteBuffer> buffers(InputStream in, HasByteBuffer source, int length)
            throws IOException {
        var buffers = new ArrayList<ByteBuffer>();
        in.mark(length);
        int left = length;
        while (left > 0) {
            var next = source.getByteBuffer();
            int count = Math.min(next.remaining(), left);
            buffers.add(next.slice(next.position(), count));
            in.skipNBytes(count);
            left -= count;
        }
        in.reset();
        return buffers;
    }

    @Override
    public LeaderHeader header() {
        return header;
    }

    @Override
    public int recordsBytes() {
        return recordsBytes;
    }

    /// Returns a range of the records, either as a slice of a network buffer or copied into the
    /// calling thread's buffer. It is valid until the frame is closed or the same thread calls this
    /// method again.
    ByteBuffer records(int offset, int length) {
        if (length == 0) {
            return ByteBuffer.allocate(0);
        }
        int index = 0;
        int start = 0;
        while (offset >= start + buffers.get(index).remaining()) {
            start += buffers.get(index++).remaining();
        }
        var first = buffers.get(index);
        int at = offset - start;
        return at + length <= first.remaining()
                ? first.slice(at, length)
                : copyRange(index, at, length);
    }

    private ByteBuffer copyRange(int firstBuffer, int firstPosition, int length) {
        var into = COPY_BUFFER.get();
        if (into.capacity() < length) {
            into = ByteBuffer.allocateDirect(Math.max(length, 2 * into.capacity()));
            COPY_BUFFER.set(into);
        }
        into.clear();
        int at = firstPosition;
        for (int i = firstBuffer; into.position() < length; i++) {
            var buffer = buffers.get(i);
            int count = Math.min(buffer.remaining() - at, length - into.position());
            into.put(into.position(), buffer, at, count);
            into.position(into.position() + count);
            at = 0;
        }
        return into.flip();
    }

    @Override
    public void close() {
        try {
            memory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
