package io.moldau.broker.net;

import io.moldau.broker.api.RecordPayload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// The [Writable] to which a response is serialized. Small record sets are copied into the buffer
/// with the other fields. Large ones are not copied: the buffer is split at their positions.
///
/// ```
/// buffer    |length|header|topic…partition…|topic…partition…|…|
/// splits                                    ^1               ^2
/// on the wire      buffer up to 1, payload 1, buffer up to 2, payload 2, the rest
/// ```
final class ResponseBuffer implements Writable {
    /// Smaller record sets are copied. A separate `sendfile` costs two system calls and a write of
    /// the preceding bytes, which is more than a copy of this size costs.
    static final int OUT_OF_LINE_BYTES_MIN = 32 * 1024;

    private final ByteBuf out;
    private final List<Split> splits = new ArrayList<>(0);
    private final List<RecordPayload> copied = new ArrayList<>(0);
    private int bytesOutOfLine;

    private record Split(int position, BaseRecords records) {}

    ResponseBuffer(ByteBuf out) {
        this.out = out;
    }

    /// Returns the number of bytes written so far, including record sets that were not copied.
    int sizeBytes() {
        return out.readableBytes() + bytesOutOfLine;
    }

    /// Returns the messages to write to the channel, in order, and transfers their ownership to the
    /// caller. Called once, after the whole response has been serialized.
    List<Object> parts() {
        var parts = splits.isEmpty() ? List.<Object>of(out) : splitParts();
        copied.forEach(RecordPayload::release);
        return parts;
    }

    private List<Object> splitParts() {
        List<Object> parts = new ArrayList<>(2 * splits.size() + 1);
        for (var split : splits) {
            if (split.position() > out.readerIndex()) {
                parts.add(out.readRetainedSlice(split.position() - out.readerIndex()));
            }
            parts.add(asPart(split.records()));
        }
        if (out.isReadable()) {
            parts.add(out);
        } else {
            out.release();
        }
        return parts;
    }

    private static Object asPart(BaseRecords records) {
        return switch (records) {
            case RecordPayload payload -> new PayloadRegion(payload);
            case MemoryRecords memory -> Unpooled.wrappedBuffer(memory.buffer());
            default ->
                    throw new IllegalStateException(
                            "unsupported records type: " + records.getClass());
        };
    }

    @Override
    public void writeRecords(BaseRecords records) {
        int size = records.sizeInBytes();
        switch (records) {
            case RecordPayload payload when size < OUT_OF_LINE_BYTES_MIN -> copy(payload, size);
            case MemoryRecords memory when size < OUT_OF_LINE_BYTES_MIN ->
                    out.writeBytes(memory.buffer());
            case RecordPayload _, MemoryRecords _ -> {
                splits.add(new Split(out.writerIndex(), records));
                bytesOutOfLine += size;
            }
            default ->
                    throw new IllegalArgumentException(
                            "unsupported records type: " + records.getClass());
        }
    }

    private void copy(RecordPayload payload, int size) {
        out.ensureWritable(size);
        var target = out.nioBuffer(out.writerIndex(), size);
        payload.readFully(target);
        if (target.hasRemaining()) {
            throw new IllegalStateException(
                    "short read of %s bytes of records: %s bytes are missing"
                            .formatted(size, target.remaining()));
        }
        out.writerIndex(out.writerIndex() + size);
        copied.add(payload);
    }

    @Override
    public void writeByte(byte value) {
        out.writeByte(value);
    }

    @Override
    public void writeShort(short value) {
        out.writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        out.writeInt(value);
    }

    @Override
    public void writeLong(long value) {
        out.writeLong(value);
    }

    @Override
    public void writeDouble(double value) {
        out.writeDouble(value);
    }

    @Override
    public void writeByteArray(byte[] value) {
        out.writeBytes(value);
    }

    @Override
    public void writeByteBuffer(ByteBuffer value) {
        out.writeBytes(value.duplicate());
    }

    /// Writes seven bits per byte, least significant first. The high bit indicates that more bytes
    /// follow.
    @Override
    public void writeUnsignedVarint(int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            out.writeByte((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.writeByte(rest);
    }

    @Override
    public void writeVarint(int value) {
        writeUnsignedVarint((value << 1) ^ (value >> 31));
    }

    @Override
    public void writeVarlong(long value) {
        long rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7fL) != 0) {
            out.writeByte(((int) rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }
}
