package io.moldau.log;

import java.util.concurrent.TimeUnit;

/// Throttles one sweep of the [Trash]. Files are deleted in chunks small enough not to delay
/// requests, with a pause after each. The chunk size grows with the bytes already deleted, so
/// deletion keeps up with any write rate: the first gigabyte takes about twenty seconds, and a
/// hundred take three minutes.
///
/// Each chunk wakes a thread and the disk, which delays requests more than its size does. Long
/// pauses are therefore better than tiny chunks.
final class RemovalPace {
    static final long PIECE_BYTES_MIN = 2L << 20;
    static final long PIECE_BYTES_MAX = 64L << 20;

    private static final int PIECES_OF_WHAT_IS_GONE = 512;
    private static final long REST_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(32);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private long goneBytes;
    private long bytesSinceRest;

    long pieceBytes() {
        return Math.clamp(goneBytes / PIECES_OF_WHAT_IS_GONE, PIECE_BYTES_MIN, PIECE_BYTES_MAX);
    }

    /// Counts the deleted bytes and returns how long to pause. The pause grows with the time that
    /// the deletion took, so a busy machine is throttled more. Returns 0 until small files add up
    /// to a chunk.
    long restNanosAfter(long bytes, long tookNanos) {
        bytesSinceRest += bytes;
        if (bytesSinceRest < pieceBytes()) {
            return 0;
        }
        goneBytes += bytesSinceRest;
        bytesSinceRest = 0;
        return Math.clamp(tookNanos, REST_NANOS_MIN, REST_NANOS_MAX);
    }
}
