package io.moldau.metadata;

import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets of up to 64 consecutive partitions, in columns of primitive values. A
/// commit overwrites its rows, so it leaves no garbage in the old generation. Not thread-safe.
///
/// Only partitions with an offset have a row. The row of a partition is the number of lower bits
/// that are set in `present`.
final class OffsetPage {
    static final int PARTITIONS = Long.SIZE;

    private static final long NO_EXPIRY = -1;

    /// This object and the headers of its arrays.
    private static final int OVERHEAD_BYTES = 104;

    /// Bit `partition % 64` is set if the partition has an offset.
    private long present;

    private long[] offsets = new long[1];
    private long[] commitTimestampsMs = new long[1];
    private int[] leaderEpochs = new int[1];

    // These columns are null until a row has a value other than the default.
    private long @Nullable [] expireTimestampsMs;
    private String @Nullable [] metadata;

    private int metadataBytes;

    int heapBytes() {
        int rowBytes =
                2 * Long.BYTES
                        + Integer.BYTES
                        + (expireTimestampsMs == null ? 0 : Long.BYTES)
                        + (metadata == null ? 0 : Integer.BYTES);
        return OVERHEAD_BYTES + offsets.length * rowBytes + metadataBytes;
    }

    int size() {
        return Long.bitCount(present);
    }

    boolean contains(int partition) {
        return (present & bit(partition)) != 0;
    }

    private static long bit(int partition) {
        return 1L << (partition % PARTITIONS);
    }

    private int rowOf(int partition) {
        return Long.bitCount(present & (bit(partition) - 1));
    }

    /// Copies one row of a commit.
    void put(CommittedOffsetRows rows, int sourceRow) {
        int partition = rows.partition(sourceRow);
        int row = rowOf(partition);
        if (!contains(partition)) {
            if (size() == offsets.length) {
                grow(size() + rows.count() - sourceRow);
            }
            moveRows(row, row + 1);
            if (metadata != null) {
                metadata[row] = ""; // The string has moved with its row.
            }
            present |= bit(partition);
        }
        offsets[row] = rows.offset(sourceRow);
        commitTimestampsMs[row] = rows.commitTimestampMs();
        leaderEpochs[row] = rows.leaderEpoch(sourceRow);
        setExpireTimestamp(row, rows.expireTimestampMs());
        setMetadata(row, rows.metadata(sourceRow));
    }

    private void setExpireTimestamp(int row, long timestampMs) {
        if (expireTimestampsMs == null && timestampMs != NO_EXPIRY) {
            expireTimestampsMs = new long[offsets.length];
            Arrays.fill(expireTimestampsMs, NO_EXPIRY);
        }
        if (expireTimestampsMs != null) {
            expireTimestampsMs[row] = timestampMs;
        }
    }

    private void setMetadata(int row, String value) {
        if (metadata == null && !value.isEmpty()) {
            metadata = new String[offsets.length];
            Arrays.fill(metadata, "");
        }
        // Keeping an equal string lets the new one be collected in the young generation.
        if (metadata != null && !value.equals(metadata[row])) {
            metadataBytes += (int) (HeapSize.ofString(value) - HeapSize.ofString(metadata[row]));
            metadata[row] = value;
        }
    }

    /// Removes the offset of a partition that has one.
    void remove(int partition) {
        int row = rowOf(partition);
        metadataBytes -= (int) HeapSize.ofString(metadata(row));
        moveRows(row + 1, row);
        present &= ~bit(partition);
        if (metadata != null) {
            metadata[size()] = "";
        }
    }

    /// Moves the rows that start at `from`, so that they start at `to`.
    private void moveRows(int from, int to) {
        int count = size() - from;
        if (count == 0) {
            return;
        }
        System.arraycopy(offsets, from, offsets, to, count);
        System.arraycopy(commitTimestampsMs, from, commitTimestampsMs, to, count);
        System.arraycopy(leaderEpochs, from, leaderEpochs, to, count);
        if (expireTimestampsMs != null) {
            System.arraycopy(expireTimestampsMs, from, expireTimestampsMs, to, count);
        }
        if (metadata != null) {
            System.arraycopy(metadata, from, metadata, to, count);
        }
    }

    private void grow(int expectedRows) {
        int capacity = Math.min(PARTITIONS, Math.max(expectedRows, offsets.length * 2));
        offsets = Arrays.copyOf(offsets, capacity);
        commitTimestampsMs = Arrays.copyOf(commitTimestampsMs, capacity);
        leaderEpochs = Arrays.copyOf(leaderEpochs, capacity);
        if (expireTimestampsMs != null) {
            expireTimestampsMs = Arrays.copyOf(expireTimestampsMs, capacity);
        }
        if (metadata != null) {
            metadata = Arrays.copyOf(metadata, capacity);
        }
    }

    /// Receives a row, whose columns it can read until it returns.
    interface RowVisitor {
        void visit(int partition, OffsetPage page, int row);
    }

    /// Visits the rows in ascending order of partition.
    void forEach(int firstPartition, RowVisitor visitor) {
        int row = 0;
        for (long rest = present; rest != 0; rest &= rest - 1) {
            visitor.visit(firstPartition + Long.numberOfTrailingZeros(rest), this, row++);
        }
    }

    /// Returns the offset of a partition that has one.
    OffsetAndMetadata get(int partition, Uuid topicId) {
        int row = rowOf(partition);
        return new OffsetAndMetadata(
                offset(row),
                leaderEpoch(row),
                metadata(row),
                commitTimestampMs(row),
                expireTimestampMs(row),
                topicId);
    }

    long offset(int row) {
        return offsets[row];
    }

    int leaderEpoch(int row) {
        return leaderEpochs[row];
    }

    String metadata(int row) {
        return metadata == null ? "" : metadata[row];
    }

    long commitTimestampMs(int row) {
        return commitTimestampsMs[row];
    }

    long expireTimestampMs(int row) {
        return expireTimestampsMs == null ? NO_EXPIRY : expireTimestampsMs[row];
    }
}
