package io.moldau.broker.replication.stream;

import com.google.protobuf.WireFormat;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// A frame that a follower has received. The header is parsed, and the records stay in the receive
/// buffer until the frame is closed.
public final class IncomingFrame implements AutoCloseable {
    private static final int NO_TAG = 0;
    private static final int HEADER_TAG =
            LeaderFrame.HEADER_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int RECORDS_TAG =
            LeaderFrame.RECORDS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final LeaderHeader header;
    private final ByteBuf records;

    private IncomingFrame(LeaderHeader header, ByteBuf records) {
        this.header = header;
        this.records = records;
    }

    /// Decodes the result of [OutgoingFrame#encode()] and takes ownership of `bytes`.
    ///
    /// @throws IOException if the frame is malformed
    public static IncomingFrame decode(ByteBuf bytes) throws IOException {
        try {
            var header = LeaderHeader.getDefaultInstance();
            int tag = readTag(bytes);
            if (tag == HEADER_TAG) {
                header = readHeader(bytes);
                tag = readTag(bytes);
            }
            if (tag != NO_TAG && tag != RECORDS_TAG) {
                throw new IOException("leader frame has unknown tag " + tag);
            }
            int declaredBytes = tag == NO_TAG ? 0 : readVarint(bytes);
            checkRecordsBytes(header, declaredBytes, bytes.readableBytes());
            return new IncomingFrame(header, bytes);
        } catch (IOException e) {
            bytes.release();
            throw e;
        }
    }

    private static int readTag(ByteBuf bytes) throws IOException {
        if (!bytes.isReadable()) {
            return NO_TAG;
        }
        int tag = readVarint(bytes);
        if (tag == NO_TAG) {
            throw new IOException("leader frame has the invalid tag 0");
        }
        return tag;
    }

    /// Gives protobuf the header only, because it copies all of a direct buffer to the heap.
    private static LeaderHeader readHeader(ByteBuf bytes) throws IOException {
        int length = readVarint(bytes);
        if (length < 0 || length > bytes.readableBytes()) {
            throw new IOException("leader frame has the invalid header length " + length);
        }
        var header = new byte[length];
        bytes.readBytes(header);
        return LeaderHeader.parseFrom(header);
    }

    private static int readVarint(ByteBuf bytes) throws IOException {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE && bytes.isReadable(); shift += 7) {
            int next = bytes.readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IOException("leader frame has a truncated or oversized varint");
    }

    private static void checkRecordsBytes(LeaderHeader header, int declaredBytes, int actualBytes)
            throws IOException {
        long updatesBytes = 0;
        for (int i = 0; i < header.getUpdatesCount(); i++) {
            updatesBytes += Integer.toUnsignedLong(header.getUpdates(i).getRecordsBytes());
        }
        if (declaredBytes != actualBytes || updatesBytes != actualBytes) {
            throw new IOException(
                    "leader frame has %s bytes of records, but declares %s and has updates for %s"
                            .formatted(actualBytes, declaredBytes, updatesBytes));
        }
    }

    public List<Update> updates() {
        return header.getUpdatesList();
    }

    public int recordsBytes() {
        return records.readableBytes();
    }

    /// Returns a range of the records without copying it. Thread-safe.
    ByteBuffer records(int offset, int length) {
        return records.nioBuffer(records.readerIndex() + offset, length);
    }

    @Override
    public void close() {
        records.release();
    }
}
