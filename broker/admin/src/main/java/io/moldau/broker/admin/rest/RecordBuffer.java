package io.moldau.broker.admin.rest;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/// Holds what has arrived of a stream of JSON objects, and finds where they end. It does not check
/// their syntax.
@NullMarked
final class RecordBuffer {
    /// A group ends with the first record beyond this size.
    private static final int GROUP_BYTES = 64 << 10;

    private final int groupBytesMax;
    private byte[] bytes = {};

    /// `start <= groupEnd <= scanned <= end`
    private int start;

    private int groupEnd;
    private int scanned;
    private int end;

    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    /// @param groupBytesMax a larger record is never complete
    RecordBuffer(int groupBytesMax) {
        this.groupBytesMax = groupBytesMax;
    }

    int size() {
        return end - start;
    }

    boolean hasRecord() {
        return groupEnd > start;
    }

    void append(byte[] more) {
        if (end + more.length > bytes.length) {
            moveTo(2 * size() + more.length);
        }
        System.arraycopy(more, 0, bytes, end, more.length);
        end += more.length;
        scan();
    }

    /// Removes the next complete records.
    byte[] takeGroup() {
        return takeUntil(groupEnd);
    }

    byte[] takeAll() {
        return takeUntil(end);
    }

    private byte[] takeUntil(int index) {
        var taken = Arrays.copyOfRange(bytes, start, index);
        start = index;
        groupEnd = index;
        scanned = index;
        depth = 0;
        isInString = false;
        isEscaped = false;
        scan();
        if (size() < bytes.length / 4) {
            moveTo(size());
        }
        return taken;
    }

    private void moveTo(int capacity) {
        bytes = Arrays.copyOfRange(bytes, start, start + capacity);
        groupEnd -= start;
        scanned -= start;
        end -= start;
        start = 0;
    }

    private void scan() {
        while (scanned < end && scanned - start < groupBytesMax && groupEnd - start < GROUP_BYTES) {
            byte next = bytes[scanned++];
            if (isInString) {
                isInString = isEscaped || next != '"';
                isEscaped = !isEscaped && next == '\\';
            } else if (next == '"') {
                isInString = true;
            } else if (next == '{') {
                depth++;
            } else if (next == '}' && --depth <= 0) {
                groupEnd = scanned;
            } else if (scanned == start + 1 && " \t\r\n".indexOf(next) >= 0) {
                start = scanned;
                groupEnd = scanned;
            }
        }
    }
}
