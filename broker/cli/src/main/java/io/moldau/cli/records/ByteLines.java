package io.moldau.cli.records;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Splits a stream at its line feeds. It returns a line without waiting for more input.
@NullMarked
final class ByteLines {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private int position;
    private int limit;

    ByteLines(InputStream in) {
        this.in = in;
    }

    /// Returns the next line without its line feed, or null at the end of the input.
    byte @Nullable [] next() throws IOException {
        int end = lineEnd();
        if (end == limit) {
            return nextAcrossReads();
        }
        var line = Arrays.copyOfRange(buffer, position, end);
        position = end + 1;
        return line;
    }

    private byte @Nullable [] nextAcrossReads() throws IOException {
        var line = new ByteArrayOutputStream();
        int end = limit;
        while (end == limit) {
            line.write(buffer, position, limit - position);
            position = 0;
            limit = Math.max(0, in.read(buffer));
            if (limit == 0) {
                return line.size() == 0 ? null : line.toByteArray();
            }
            end = lineEnd();
        }
        line.write(buffer, 0, end);
        position = end + 1;
        return line.toByteArray();
    }

    /// Returns the index of the next line feed, or `limit`. It tests eight bytes at a time: after
    /// the XOR, the lowest byte that is zero is the lowest whose subtraction sets its high bit.
    private int lineEnd() {
        int at = position;
        for (; at <= limit - Long.BYTES; at += Long.BYTES) {
            long bytes = (long) LONGS.get(buffer, at) ^ (LOW_BITS * '\n');
            long zeros = (bytes - LOW_BITS) & ~bytes & HIGH_BITS;
            if (zeros != 0) {
                return at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (at < limit && buffer[at] != '\n') {
            at++;
        }
        return at;
    }
}
