package io.moldau.broker.partition.fetch;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.FileSlice;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A prefix of a slice that does not fit into a response.
record ShortenedSlice(FileSlice whole, int length) implements FileSlice {
    /// Returns the size of the first batch of `records`, or [Long#MAX_VALUE] if its header cannot
    /// be read; the next read of the partition reports that error.
    static long firstBatchBytes(FileSlice records) {
        var prefix = ByteBuffer.allocate(BatchLayout.PREFIX_BYTES);
        try {
            records.readFully(prefix);
            return BatchLayout.sizeBytes(prefix, 0);
        } catch (UncheckedIOException _) {
            return Long.MAX_VALUE;
        }
    }

    @Override
    public FileChannel channel() {
        return whole.channel();
    }

    @Override
    public long position() {
        return whole.position();
    }

    @Override
    public void readFully(ByteBuffer into) {
        int limit = into.limit();
        into.limit(Math.min(limit, into.position() + length));
        whole.readFully(into);
        into.limit(limit);
    }

    @Override
    public void retain() {
        whole.retain();
    }

    @Override
    public void release() {
        whole.release();
    }
}
