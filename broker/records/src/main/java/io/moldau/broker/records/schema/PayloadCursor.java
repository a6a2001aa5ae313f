package io.moldau.broker.records.schema;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/// Skips through the bytes of a binary payload without copying them or moving their buffer. Each
/// thread reuses one. Its methods throw [InvalidPayload].
@NullMarked
final class PayloadCursor implements AutoCloseable {
    private static final ThreadLocal<PayloadCursor> OF_THREAD =
            ThreadLocal.withInitial(PayloadCursor::new);
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);
    private static final long NON_ASCII = 0x8080808080808080L;

    /// The limit of values that have no bytes of their own: this many, and some for each byte.
    private static final int EMPTY_VALUES_MIN = 1_000_000;

    private static final int EMPTY_VALUES_PER_BYTE = 16;

    private ByteBuffer bytes = NONE;
    private int position;
    private int end;
    private long emptyValuesLeft;

    private PayloadCursor() {}

    static PayloadCursor open(ByteBuffer bytes) {
        var cursor = OF_THREAD.get();
        cursor.moveTo(bytes);
        return cursor;
    }

    void moveTo(ByteBuffer other) {
        bytes = other;
        position = other.position();
        end = other.limit();
        emptyValuesLeft = EMPTY_VALUES_MIN + (long) EMPTY_VALUES_PER_BYTE * other.remaining();
    }

    @Override
    public void close() {
        bytes = NONE;
    }

    int position() {
        return position;
    }

    int remaining() {
        return end - position;
    }

    /// Returns to bytes that have been read, up to `newEnd`.
    void rewind(int newPosition, int newEnd) {
        position = newPosition;
        end = newEnd;
    }

    /// Hides all but the next `length` bytes, and returns the argument of [#popLimit].
    int pushLimit(long length) {
        int outer = end;
        end = position + require(length);
        return outer;
    }

    void popLimit(int outer) {
        end = outer;
    }

    int readByte() {
        if (position == end) {
            throw endsEarly();
        }
        return bytes.get(position++);
    }

    void skip(long length) {
        position += require(length);
    }

    /// Reads an unsigned number of up to 64 bits, with seven bits in each byte.
    long readVarint() {
        int first = readByte();
        return first >= 0 ? first : readLongVarint(first);
    }

    private long readLongVarint(int first) {
        long value = first & 0x7f;
        for (int shift = 7; shift < 63; shift += 7) {
            int next = readByte();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        int last = readByte();
        if (last != 0 && last != 1) {
            throw new InvalidPayload("A number has more than 64 bits.");
        }
        return value | (long) last << 63;
    }

    /// Reads an unsigned number of up to 32 bits, in at most five bytes.
    long readVarint32() {
        int start = position;
        long value = readVarint();
        if (value >>> 32 != 0 || position - start > 5) {
            throw new InvalidPayload("A number has more than 32 bits.");
        }
        return value;
    }

    static long zigzag(long value) {
        return value >>> 1 ^ -(value & 1);
    }

    /// Skips a string, which must be well-formed as table 3-7 of the Unicode Standard defines it.
    void skipUtf8(long length) {
        var text = bytes;
        int at = position;
        int textEnd = at + require(length);
        position = textEnd;
        if (length >= Long.BYTES && isAscii(text, at, textEnd)) {
            return;
        }
        while (at < textEnd) {
            if (textEnd - at >= Long.BYTES && (text.getLong(at) & NON_ASCII) == 0) {
                at += Long.BYTES;
            } else {
                at = text.get(at) >= 0 ? at + 1 : afterSequence(text, at, textEnd);
            }
        }
    }

    /// Tests at least eight bytes. The last word overlaps the others, which saves a loop for the
    /// rest.
    private static boolean isAscii(ByteBuffer text, int from, int to) {
        int lastAt = to - Long.BYTES;
        long bits = text.getLong(lastAt);
        for (int at = from; at < lastAt; at += Long.BYTES) {
            bits |= text.getLong(at);
        }
        return (bits & NON_ASCII) == 0;
    }

    private static int afterSequence(ByteBuffer text, int at, int textEnd) {
        int first = text.get(at) & 0xff;
        int size = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        if (first < 0xc2 || first > 0xf4 || textEnd - at < size) {
            throw notUtf8();
        }
        // These bounds exclude overlong forms, surrogates, and code points above U+10FFFF.
        int low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
        int high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
        int second = text.get(at + 1) & 0xff;
        if (second < low || second > high) {
            throw notUtf8();
        }
        for (int i = 2; i < size; i++) {
            if ((text.get(at + i) & 0xc0) != 0x80) {
                throw notUtf8();
            }
        }
        return at + size;
    }

    /// Counts values that have no bytes of their own, so that the size of a payload bounds the work
    /// of this check and of its consumers.
    void addEmptyValues(long count) {
        if (count > emptyValuesLeft) {
            throw new InvalidPayload(
                    "The data has more than %s values that take no bytes."
                            .formatted(EMPTY_VALUES_MIN));
        }
        emptyValuesLeft -= count;
    }

    private int require(long length) {
        if (length < 0) {
            throw new InvalidPayload("A length is negative.");
        }
        if (length > end - position) {
            throw endsEarly();
        }
        return (int) length;
    }

    private static InvalidPayload notUtf8() {
        return new InvalidPayload("The string is not UTF-8.");
    }

    private static InvalidPayload endsEarly() {
        return new InvalidPayload("The data ends early: it is truncated, or has another schema.");
    }
}
