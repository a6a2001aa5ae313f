package io.moldau.log.segment;

import java.util.concurrent.TimeUnit;

/// Throttles one sweep of the [AsyncFileDeleter]. Files are deleted in chunks small enough not to
/// delay requests, with a pause after each. The chunk size grows with the bytes already deleted, so
/// deletion keeps up with any write rate: the first gigabyte takes about twenty seconds, and a
/// hundred take three minutes.
///
/// Each chunk wakes a thread and the disk, which delays requests more than its size does. Long
/// pauses are therefore better than tiny chunks.
final class DeletionThrottler {
    static final long CHUNK_BYTES_MIN = 2L << 20;
    static final long CHUNK_BYTES_MAX = 64L << 20;

    private static final int CHUNK_GROWTH_DIVISOR = 512;
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(32);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private long deletedBytes;
    private long bytesSincePause;

    long chunkBytes() {
        return Math.clamp(deletedBytes / CHUNK_GROWTH_DIVISOR, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
    }

    /// Counts the deleted bytes and returns how long to pause. The pause grows with the time that
    /// the deletion took, so a busy machine is throttled more. Returns 0 until small files add up
    /// to a chunk.
    long pauseNanosAfter(long bytes, long elapsedNanos) {
        bytesSincePause += bytes;
        if (bytesSincePause < chunkBytes()) {
            return 0;
        }
        deletedBytes += bytesSincePause;
        bytesSincePause = 0;
        return Math.clamp(elapsedNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    }
}
