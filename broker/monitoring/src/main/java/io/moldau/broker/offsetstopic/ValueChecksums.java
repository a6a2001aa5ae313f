package io.moldau.broker.offsetstopic;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A map from partition to the checksum of a record's value. It uses sorted arrays, because a node
/// may hold millions of entries.
final class ValueChecksums {
    /// The checksum of a tombstone or a missing record, and of no value.
    static final long ABSENT = 0;

    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private int[] partitions = new int[1];
    private long[] checksums = new long[1];
    private int size;

    static long of(@Nullable ByteBuffer value) {
        if (value == null) {
            return ABSENT;
        }
        long hash = FNV_OFFSET_BASIS;
        for (int i = value.position(); i < value.limit(); i++) {
            hash = (hash ^ Byte.toUnsignedLong(value.get(i))) * FNV_PRIME;
        }
        return hash == ABSENT ? 1 : hash;
    }

    long get(int partition) {
        int index = Arrays.binarySearch(partitions, 0, size, partition);
        return index < 0 ? ABSENT : checksums[index];
    }

    /// @param checksum [#ABSENT] removes the entry
    void set(int partition, long checksum) {
        int index = Arrays.binarySearch(partitions, 0, size, partition);
        if (checksum == ABSENT) {
            if (index >= 0) {
                moveTail(index + 1, index);
            }
            return;
        }
        if (index < 0) {
            index = -index - 1;
            moveTail(index, index + 1);
            partitions[index] = partition;
        }
        checksums[index] = checksum;
    }

    private void moveTail(int from, int to) {
        int count = size - from;
        size = to + count;
        if (size > partitions.length) {
            partitions = Arrays.copyOf(partitions, size + size / 2);
            checksums = Arrays.copyOf(checksums, partitions.length);
        }
        System.arraycopy(partitions, from, partitions, to, count);
        System.arraycopy(checksums, from, checksums, to, count);
    }

    IntStream partitions() {
        return Arrays.stream(partitions, 0, size);
    }

    boolean isEmpty() {
        return size == 0;
    }
}
