package io.moldau.log.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the keys, values and headers of a valid batch, without allocating per record. The buffers
/// that it returns are reused; the caller may move their positions. Not thread-safe.
///
/// Records that are not in memory are decompressed one at a time, and only those that are
/// [read][#read()] are copied.
@NullMarked
public final class RecordCursor implements AutoCloseable {
    private final int count;
    private final @Nullable RecordReader stream;

    /// All records, or a copy of the current one of the stream.
    private ByteBuffer records;

    private ByteBuffer field;
    private @Nullable ByteBuffer header;
    private int index = -1;
    private int sizeBytes;
    private boolean isRead;

    /// The next byte of `records` to parse.
    private int at;

    private int recordAt;
    private int keyAt;
    private int valueAt;
    private int headersAt;

    /// @param decoded the decompressed records, if they are available
    RecordCursor(ByteBuffer batch, @Nullable ByteBuffer decoded) {
        count = BatchLayout.recordCount(batch, batch.position());
        if (decoded != null || BatchLayout.codec(batch, batch.position()) == 0) {
            stream = null;
            records = decoded != null ? decoded.slice() : BatchLayout.payload(batch);
        } else {
            stream = new RecordReader();
            stream.open(batch, batch.position(), batch.remaining());
            records = ByteBuffer.allocate(0);
        }
        field = records.duplicate();
    }

    /// @param batch one that the [BatchPreparer] has found valid
    public static RecordCursor open(ByteBuffer batch, @Nullable BufferDecoder decoder) {
        return new RecordCursor(batch, decoder == null ? null : decoder.decode(batch));
    }

    /// Moves to the next record. Returns false after the last one.
    public boolean next() {
        if (++index >= count) {
            return false;
        }
        if (stream == null) {
            at = recordAt + sizeBytes;
            sizeBytes = readVarint();
            recordAt = at;
        } else {
            stream.skip(isRead ? 0 : sizeBytes);
            sizeBytes = stream.readVarint();
        }
        isRead = false;
        return true;
    }

    public int index() {
        return index;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /// Returns the heap that this cursor holds once it has read the current record.
    public int memoryBytes() {
        return stream == null ? 0 : Math.max(sizeBytes, records.capacity());
    }

    /// Makes the fields of the current record available. Must be called once for a record.
    public void read() {
        if (stream != null) {
            if (sizeBytes > records.capacity()) {
                records = ByteBuffer.allocate(sizeBytes);
                field = records.duplicate();
                header = null;
            }
            stream.readFully(records.array(), sizeBytes);
        }
        isRead = true;
        at = recordAt + 1; // The attributes.
        skipVarint(); // The timestamp delta.
        skipVarint(); // The offset delta.
        keyAt = at;
        skipField();
        valueAt = at;
        skipField();
        headersAt = at;
    }

    /// The result is valid until the next call of this method or of [#value()].
    public @Nullable ByteBuffer key() {
        return select(keyAt, field);
    }

    /// The result is valid until the next call of this method or of [#key()].
    public @Nullable ByteBuffer value() {
        return select(valueAt, field);
    }

    /// Returns the value of the last header with this name. It is valid until the next call.
    public @Nullable ByteBuffer lastHeader(byte[] name) {
        at = headersAt;
        int found = -1;
        for (int left = readVarint(); left > 0; left--) {
            int length = readVarint();
            boolean matches = length == name.length && startsWith(name);
            at += length;
            found = matches ? at : found;
            skipField();
        }
        if (found < 0) {
            return null;
        }
        if (header == null) {
            header = records.duplicate();
        }
        return select(found, header);
    }

    private boolean startsWith(byte[] name) {
        for (int i = 0; i < name.length; i++) {
            if (records.get(at + i) != name[i]) {
                return false;
            }
        }
        return true;
    }

    private @Nullable ByteBuffer select(int lengthAt, ByteBuffer view) {
        at = lengthAt;
        int length = readVarint();
        return length < 0 ? null : view.limit(at + length).position(at);
    }

    private void skipField() {
        int length = readVarint();
        at += Math.max(0, length);
    }

    private void skipVarint() {
        while (records.get(at) < 0) {
            at++;
        }
        at++;
    }

    private int readVarint() {
        int zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = records.get(at++);
            zigzag |= (next & 0x7f) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }

    @Override
    public void close() {
        if (stream != null) {
            stream.close();
        }
    }
}
