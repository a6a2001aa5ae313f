package io.moldau.broker.backup.create;

import io.moldau.env.FailureCauses;
import io.moldau.log.LogCut;
import io.moldau.log.batch.BatchLayout;
import io.moldau.proto.backup.BatchMark;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads the batches of a [LogCut] as one sequence of bytes. Blocks.
final class CutReader {
    private static final int SCAN_BYTES = 64 << 10;

    private final LogCut cut;

    /// The position at which each part starts, followed by the size of all.
    private final long[] starts;

    CutReader(LogCut cut) {
        this.cut = cut;
        this.starts = new long[cut.parts().size() + 1];
        for (int i = 0; i < cut.parts().size(); i++) {
            starts[i + 1] = starts[i] + cut.parts().get(i).sizeBytes();
        }
    }

    long sizeBytes() {
        return starts[starts.length - 1];
    }

    private int partAt(long position) {
        int found = Arrays.binarySearch(starts, position);
        return found >= 0 ? found : -found - 2;
    }

    /// Fills `target` up to its limit, and rewinds it.
    ByteBuffer read(long position, ByteBuffer target) throws IOException {
        for (int done = 0; done < target.limit(); ) {
            if (position + done >= sizeBytes()) {
                throw new EOFException("the last batch is incomplete");
            }
            int index = partAt(position + done);
            var part = cut.parts().get(index);
            long within = position + done - starts[index];
            int count = (int) Math.min(target.limit() - done, part.sizeBytes() - within);
            try {
                if (part.file().read(target.slice(done, count), part.position() + within) < count) {
                    throw new EOFException("a segment was truncated");
                }
            } catch (UncheckedIOException e) {
                throw new IOException(FailureCauses.describe(e), e);
            }
            done += count;
        }
        return target.rewind();
    }

    ByteBuffer header(long position) throws IOException {
        return read(position, ByteBuffer.allocate(BatchLayout.HEADER_BYTES));
    }

    BatchMark markOf(long position) throws IOException {
        var header = header(position);
        int index = partAt(position);
        return BatchMark.newBuilder()
                .setPosition((int) (cut.parts().get(index).position() + position - starts[index]))
                .setLeaderEpoch(BatchLayout.leaderEpoch(header, 0))
                .setCrc(BatchLayout.crc(header, 0))
                .build();
    }

    /// Returns the position of the marked batch, or -1 if the log has another one there. Another
    /// replica rolls its segments elsewhere, so it has to search one of them.
    long find(long endOffset, BatchMark mark) throws IOException {
        int index = 0;
        while (index < cut.parts().size() && cut.parts().get(index).endOffset() < endOffset) {
            index++;
        }
        if (index == cut.parts().size()) {
            return -1;
        }
        long end = starts[index + 1];
        long hint = starts[index] + mark.getPosition() - cut.parts().get(index).position();
        if (hint >= starts[index]
                && hint + BatchLayout.HEADER_BYTES <= end
                && matches(header(hint), 0, endOffset, mark)) {
            return hint;
        }
        var window = ByteBuffer.allocate(SCAN_BYTES);
        for (long from = starts[index]; from + BatchLayout.HEADER_BYTES <= end; ) {
            read(from, window.limit((int) Math.min(SCAN_BYTES, end - from)));
            long at = 0;
            while (at + BatchLayout.HEADER_BYTES <= window.limit()) {
                long size = BatchLayout.sizeBytes(window, (int) at);
                if (size < BatchLayout.HEADER_BYTES
                        || BatchLayout.lastOffset(window, (int) at) + 1 >= endOffset) {
                    return matches(window, (int) at, endOffset, mark) ? from + at : -1;
                }
                at += size;
            }
            from += at;
        }
        return -1;
    }

    private static boolean matches(ByteBuffer bytes, int at, long endOffset, BatchMark mark) {
        return BatchLayout.lastOffset(bytes, at) + 1 == endOffset
                && BatchLayout.leaderEpoch(bytes, at) == mark.getLeaderEpoch()
                && BatchLayout.crc(bytes, at) == mark.getCrc();
    }
}
