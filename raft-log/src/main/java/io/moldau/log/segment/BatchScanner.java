package io.moldau.log.segment;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Iterates over the batches in a range of a file.
///
/// Stops at the end of the range or at the first incomplete or invalid batch, which [#error()] then
/// describes. Not thread-safe.
public final class BatchScanner {
    private static final int ATTRIBUTES_AT = 21;
    private static final String CRC_MISMATCH = "CRC mismatch";

    /// The size of the first read, when the typical batch size is not known yet.
    private static final int FIRST_READ_BYTES = 512;

    /// A system call costs about as much as copying this many bytes from the page cache.
    private static final int SKIPPED_BYTES_MIN = 10 * 1024;

    private final ByteSource file;
    private final ByteBuffer buffer;
    private final long end;
    private final boolean checksCrc;
    private final @Nullable CRC32C crc;
    private long bufferStart;
    private long position;
    private int sizeBytes;
    private int previousBatchBytes;

    /// The read buffer, or [#keptHeader] if that has moved past the start of the batch.
    private ByteBuffer header;

    private @Nullable ByteBuffer keptHeader;
    private int headerAt;
    private String error;
    private long corruptEndOffset = -1;

    /// @param scratch the read buffer, at least as large as a batch header; the scanner needs
    ///   exclusive use of it
    /// @param end the end of the range, which should be the end of a batch
    /// @param checksCrc true to read each batch entirely and verify its CRC
    public BatchScanner(
            ByteSource file, ByteBuffer scratch, long start, long end, boolean checksCrc) {
        this.file = file;
        this.buffer = scratch;
        this.header = scratch;
        this.end = end;
        this.checksCrc = checksCrc;
        this.crc = checksCrc ? new CRC32C() : null;
        this.position = start;
        this.bufferStart = start;
        buffer.clear().limit(0);
    }

    /// Advances to the next batch. Returns false at the end of the range or at an invalid batch.
    public boolean next() {
        previousBatchBytes = sizeBytes;
        position += previousBatchBytes;
        sizeBytes = 0;
        if (position >= end) {
            return false;
        }
        if (end - position < BatchLayout.HEADER_BYTES
                || !ensureBuffered(BatchLayout.HEADER_BYTES)) {
            return fail("the file ends inside a batch header");
        }
        return checkHeader() && (!checksCrc || checkCrc());
    }

    private boolean checkHeader() {
        long size = BatchLayout.sizeBytes(header, headerAt);
        if (size < BatchLayout.HEADER_BYTES || size > Integer.MAX_VALUE) {
            return fail("invalid batch size " + size);
        }
        if (BatchLayout.magic(header, headerAt) != BatchLayout.MAGIC) {
            return fail("unsupported message format v" + BatchLayout.magic(header, headerAt));
        }
        if (size > end - position) {
            return fail(
                    "batch of %s bytes is truncated after %s bytes"
                            .formatted(size, end - position));
        }
        if (baseOffset() < 0 || BatchLayout.lastOffsetDelta(header, headerAt) < 0) {
            return fail("negative base offset or last offset delta");
        }
        sizeBytes = (int) size;
        return true;
    }

    private boolean checkCrc() {
        int stored = BatchLayout.crc(header, headerAt);
        long batchEndOffset = lastOffset() + 1;
        crc.reset();
        long at = position + ATTRIBUTES_AT;
        long batchEnd = position + sizeBytes;
        if (batchEnd > bufferEnd()) {
            keepHeader();
        }
        while (at < batchEnd) {
            int index = (int) (at - bufferStart);
            int count = (int) (Math.min(batchEnd, bufferEnd()) - at);
            crc.update(buffer.slice(index, count));
            at += count;
            if (at < batchEnd && !fill(at)) {
                return fail("the file ends inside a batch");
            }
        }
        if ((int) crc.getValue() != stored) {
            corruptEndOffset = batchEndOffset;
            return fail(CRC_MISMATCH);
        }
        return true;
    }

    private void keepHeader() {
        if (keptHeader == null) {
            keptHeader = ByteBuffer.allocate(BatchLayout.HEADER_BYTES);
        }
        header = keptHeader.put(0, buffer, headerAt, BatchLayout.HEADER_BYTES);
        headerAt = 0;
    }

    /// Reads the whole batch and verifies its CRC, for a scanner whose [#next()] does not.
    ///
    /// @return true if the CRC matches; otherwise [#error()] is set and the scan has ended
    public boolean verifyCrc() {
        if (BatchLayout.computeCrc(wholeBatch(), 0, sizeBytes)
                == BatchLayout.crc(header, headerAt)) {
            return true;
        }
        corruptEndOffset = lastOffset() + 1;
        return fail(CRC_MISMATCH);
    }

    private boolean fail(String reason) {
        error = reason;
        sizeBytes = 0;
        return false;
    }

    /// Loads the first `count` bytes of the current batch into the buffer. Returns false if the
    /// range has fewer.
    private boolean ensureBuffered(int count) {
        if (position < bufferStart || position + count > bufferEnd()) {
            fill(position);
        }
        header = buffer;
        headerAt = (int) (position - bufferStart);
        return position + count <= bufferEnd();
    }

    private boolean fill(long from) {
        buffer.clear();
        buffer.limit((int) Math.min(fillBytes(), end - from));
        bufferStart = from;
        file.read(buffer, from);
        buffer.flip();
        return buffer.hasRemaining();
    }

    /// Returns the size of the next read: the whole buffer, or only a header if the previous batch
    /// was so large that the buffer would not hold two, or that skipping it is cheaper.
    private int fillBytes() {
        if (checksCrc) {
            return buffer.capacity();
        }
        if (previousBatchBytes == 0) {
            return Math.min(FIRST_READ_BYTES, buffer.capacity());
        }
        return previousBatchBytes > Math.min(buffer.capacity() / 2, SKIPPED_BYTES_MIN)
                ? BatchLayout.HEADER_BYTES
                : buffer.capacity();
    }

    private long bufferEnd() {
        return bufferStart + buffer.limit();
    }

    /// Returns the reason why the batch at [#position()] is invalid, or null if no invalid batch
    /// was found.
    public @Nullable String error() {
        return error;
    }

    /// Returns the end offset in the header of a batch with a CRC mismatch, or -1 if the header
    /// itself is invalid.
    long corruptEndOffset() {
        return corruptEndOffset;
    }

    /// Returns the file position of the current batch or, after the scan has ended, the end of the
    /// valid batches.
    public long position() {
        return position;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /// Returns the buffer that holds the current header at index [#headerAt()]. Valid until
    /// [#next()].
    public ByteBuffer header() {
        return header;
    }

    public int headerAt() {
        return headerAt;
    }

    /// Reads the whole batch into a new buffer.
    public ByteBuffer wholeBatch() {
        var batch = ByteBuffer.allocate(sizeBytes);
        file.read(batch, position);
        return batch.flip();
    }

    public long baseOffset() {
        return BatchLayout.baseOffset(header, headerAt);
    }

    public long lastOffset() {
        return BatchLayout.lastOffset(header, headerAt);
    }

    /// Returns true if the batch has records for consumers: it is neither a control batch nor
    /// emptied by compaction.
    public boolean hasDataRecords() {
        return BatchLayout.recordCount(header, headerAt) > 0
                && !BatchLayout.isControl(header, headerAt);
    }

    /// Returns the timestamp of the first record, or the max timestamp if the header does not
    /// contain the former.
    public long firstTimestamp() {
        return BatchLayout.hasAppendTime(header, headerAt)
                        || BatchLayout.hasDeleteHorizon(header, headerAt)
                ? BatchLayout.maxTimestamp(header, headerAt)
                : BatchLayout.baseTimestamp(header, headerAt);
    }

    public int leaderEpoch() {
        return BatchLayout.leaderEpoch(header, headerAt);
    }

    /// Returns the largest record timestamp, or -1 if compaction has removed all records.
    public long maxTimestamp() {
        return BatchLayout.recordCount(header, headerAt) == 0
                ? BatchLayout.NO_TIMESTAMP
                : BatchLayout.maxTimestamp(header, headerAt);
    }
}
