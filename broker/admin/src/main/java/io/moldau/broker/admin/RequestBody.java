package io.moldau.broker.admin;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/// The body of a request. It records the handler's progress for the thread that waits for the
/// handler.
final class RequestBody extends FilterInputStream {
    private final HttpTimeouts timeouts;
    private int pieceBytes;
    private volatile boolean isArriving;
    private volatile long deadlineNanos;

    RequestBody(InputStream in, HttpTimeouts timeouts) {
        super(in);
        this.timeouts = timeouts;
        restart(false);
    }

    /// Whether the handler has started to read the body, and has not reached its end.
    boolean isArriving() {
        return isArriving;
    }

    /// Returns the time left for the current piece if [#isArriving], and otherwise for the handler.
    long remainingNanos() {
        return deadlineNanos - System.nanoTime();
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (!isArriving || pieceBytes >= HttpTimeouts.PIECE_BYTES) {
            restart(true);
        }
        int count;
        try {
            count = in.read(bytes, offset, length);
        } catch (IndexOutOfBoundsException e) {
            throw new IOException("the size of a chunk overflows", e);
        }
        if (count < 0) {
            restart(false);
        } else {
            pieceBytes += count;
        }
        return count;
    }

    private void restart(boolean arriving) {
        pieceBytes = 0;
        deadlineNanos =
                System.nanoTime() + (arriving ? timeouts.piece() : timeouts.handler()).toNanos();
        isArriving = arriving;
    }
}
