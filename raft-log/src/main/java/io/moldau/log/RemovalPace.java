package io.moldau.log;

import java.util.concurrent.TimeUnit;

/// How fast one sweep of the [Trash] goes: in pieces so small that no request notices one, with a
/// rest after each. They grow with what the sweep has removed already, so that it keeps up however
/// much is written: the first gigabyte takes some twenty seconds, a hundred take three minutes.
///
/// Each piece wakes a thread and the disk, and that costs requests more than its bytes do: hence
/// long rests rather than tiny pieces.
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

    /// Counts what was removed, and says for how long to rest: at least as long as it took, so that
    /// a busy machine gets more time; not at all until small files have made up a piece.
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
