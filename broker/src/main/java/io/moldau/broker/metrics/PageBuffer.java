package io.moldau.broker.metrics;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The buffer for a scrape response, designed to write hundreds of thousands of lines in a few
/// milliseconds. Not thread-safe.
final class PageBuffer extends OutputStream {
    /// A double represents every integer up to this value exactly.
    private static final double WHOLE_MAX = 1L << 53;

    private byte[] bytes;
    private int length;

    PageBuffer(int expectedBytes) {
        bytes = new byte[expectedBytes];
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    @Override
    public void write(int one) {
        makeRoom(1);
        bytes[length++] = (byte) one;
    }

    @Override
    public void write(byte[] from, int offset, int count) {
        makeRoom(count);
        System.arraycopy(from, offset, bytes, length, count);
        length += count;
    }

    void add(byte[] text) {
        write(text, 0, text.length);
    }

    void add(String text) {
        add(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Formats like `Double.toString`, except that large integers are written without an exponent.
    void add(double value) {
        if (value == Math.rint(value) && Math.abs(value) <= WHOLE_MAX) {
            addWhole((long) value);
        } else if (Double.isInfinite(value)) {
            add(value > 0 ? "+Inf" : "-Inf");
        } else {
            add(Double.toString(value));
        }
    }

    private void addWhole(long value) {
        makeRoom(24);
        if (value < 0) {
            bytes[length++] = '-';
        }
        long rest = Math.abs(value);
        int digits = 1;
        for (long power = 10; power <= rest; power *= 10) {
            digits++;
        }
        for (int at = length + digits - 1; at >= length; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
        bytes[length++] = '.';
        bytes[length++] = '0';
    }

    private void makeRoom(int count) {
        if (bytes.length - length < count) {
            bytes = Arrays.copyOf(bytes, Math.max(length + count, bytes.length * 2));
        }
    }
}
