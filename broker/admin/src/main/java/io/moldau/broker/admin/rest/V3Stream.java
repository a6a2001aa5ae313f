package io.moldau.broker.admin.rest;

import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpStream;
import io.moldau.env.Clock;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Splits a chunked body of v3 into groups of records, which are produced one after the other. A
/// body that ends soon is one group, so that the status of its response covers all records.
@NullMarked
final class V3Stream {
    /// For the end of the body, before the first group is produced without it.
    private static final long END_WAIT_MS = 500;

    private static final long STOP_CHECK_INTERVAL_MS = 1_000;

    /// For more than this, the memory of the largest body is reserved, so that a request does not
    /// wait while it holds much.
    private static final int SMALL_BYTES_MAX = 32 << 10;

    private final HttpStream stream;
    private final ExchangeMemory memory;
    private final Clock clock;
    private final int bytesMax;
    private final Runnable requireRunning;
    private final RecordBuffer buffer;

    private boolean isFirst = true;
    private boolean hasBodyEnded;

    /// @param requireRunning throws if the node is stopping
    V3Stream(
            HttpStream stream,
            ExchangeMemory memory,
            RestBackend backend,
            Runnable requireRunning) {
        this.stream = stream;
        this.memory = memory;
        this.clock = backend.clock();
        this.bytesMax = backend.bodyBytesMax();
        this.buffer = new RecordBuffer(bytesMax);
        this.requireRunning = requireRunning;
    }

    /// Whether the last group has been returned.
    boolean hasEnded() {
        return hasBodyEnded && buffer.size() == 0;
    }

    /// Releases the memory of the previous group, and waits for the next. The last may be empty.
    ///
    /// @throws RestException if it is too large or too slow
    byte[] nextGroup() throws IOException {
        memory.releaseAllButBody(reservedBytes());
        long startMs = clock.monotonicMs();
        long lastInputMs = startMs;
        long recordStartMs = startMs;
        while (!hasBodyEnded) {
            requireRunning.run();
            long nowMs = clock.monotonicMs();
            long endWaitMs = isFirst ? startMs + END_WAIT_MS - nowMs : 0;
            boolean isFull = buffer.size() > bytesMax;
            if (buffer.hasRecord() && (endWaitMs <= 0 || isFull)) {
                return take(buffer.takeGroup());
            }
            if (isFull) {
                throw RestException.bodyTooLarge(bytesMax);
            }
            recordStartMs = buffer.size() == 0 ? nowMs : recordStartMs;
            checkTimes(nowMs - lastInputMs, nowMs - recordStartMs);
            if (read(buffer.hasRecord() ? endWaitMs : STOP_CHECK_INTERVAL_MS)) {
                lastInputMs = clock.monotonicMs();
            }
        }
        memory.releaseAllButBody(buffer.size());
        return take(buffer.takeAll());
    }

    private byte[] take(byte[] group) {
        isFirst = false;
        return group;
    }

    /// Returns false if nothing has arrived.
    private boolean read(long timeoutMs) throws IOException {
        var bytes = stream.read(Duration.ofMillis(timeoutMs));
        if (bytes == null) {
            hasBodyEnded = true;
            return false;
        }
        buffer.append(bytes);
        memory.awaitBody(reservedBytes());
        return bytes.length > 0;
    }

    private int reservedBytes() {
        return buffer.size() > SMALL_BYTES_MAX ? bytesMax : buffer.size();
    }

    private void checkTimes(long pauseMs, long recordMs) {
        var limits = RestLimits.HTTP;
        if (pauseMs > limits.idle().toMillis()) {
            throw new RestException(
                    RestException.TIMED_OUT,
                    "The stream has had no data for %s s. Start another request."
                            .formatted(limits.idle().toSeconds()));
        }
        if (recordMs > limits.message().toMillis()) {
            throw new RestException(
                    RestException.TIMED_OUT,
                    "A record has not arrived within %s s, and is not stored. Send it again."
                            .formatted(limits.message().toSeconds()));
        }
    }
}
