package io.moldau.broker.http;

import io.moldau.env.FairMemory;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of the [HttpMemory] that one request holds until its response has been sent. Confined
/// to the request's thread.
///
/// A request waits only while it holds nothing: for a body before it reads it, and for a response
/// after it has dropped that ([#repeatable]).
@NullMarked
public final class ExchangeMemory implements AutoCloseable {
    /// Below the timeouts of the handlers.
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);

    /// The bytes of a body, and the copies with which a parser makes a string of them.
    private static final int HEAP_PER_BODY_BYTE = 6;

    private final HttpMemory memory;
    private String client;
    private FairMemory.@Nullable Reservation reservation;
    private long reservedBytes;
    private long bodyBytes;
    private long otherBytes;
    private boolean isRepeatable;

    ExchangeMemory(HttpMemory memory, String client) {
        this.memory = memory;
        this.client = client;
    }

    /// Names the client whose share the request uses. Must precede the other calls.
    public void setClient(String name) {
        client = name;
    }

    /// Waits for the memory to read and parse a body.
    ///
    /// @throws MemoryShortageException after a timeout
    public void awaitBody(long length) {
        bodyBytes = HEAP_PER_BODY_BYTE * length;
        await(bodyBytes + otherBytes);
    }

    /// Releases what was reserved for a body of unknown length, and is not needed.
    void onBodyRead(long length) {
        long bytes = HEAP_PER_BODY_BYTE * length;
        if (bytes < bodyBytes && reservation != null) {
            bodyBytes = bytes;
            resize(bodyBytes + otherBytes);
        }
    }

    /// Releases what the earlier parts of an [HttpStream] have needed.
    ///
    /// @param length at most that of the last [#awaitBody]
    public void releaseAllButBody(long length) {
        bodyBytes = Math.min(bodyBytes, HEAP_PER_BODY_BYTE * length);
        otherBytes = 0;
        shrinkTo(bodyBytes);
    }

    /// Keeps the body counted until the response, which refers to it, has been sent.
    public void keepBodyForResponse() {
        otherBytes += bodyBytes;
        bodyBytes = 0;
    }

    /// Waits for memory that the response has not allocated yet, in place of that of the body.
    ///
    /// @throws MemoryShortageException after a timeout
    public void awaitResponse(long bytes) {
        bodyBytes = 0;
        otherBytes += bytes;
        await(otherBytes);
    }

    /// Counts memory that the request has just allocated, before it has any effect.
    ///
    /// @throws MemoryShortageException if it does not fit
    public void require(long bytes) {
        otherBytes += bytes;
        if (!tryGrow(bodyBytes + otherBytes)) {
            throw new MemoryShortageException();
        }
    }

    /// Counts a response. That of a change cannot be refused, and may exceed the limit.
    public void addResponse(long bytes) {
        if (isRepeatable) {
            require(bytes);
            return;
        }
        otherBytes += bytes;
        if (!tryGrow(bodyBytes + otherBytes)) {
            resize(bodyBytes + otherBytes);
        }
    }

    /// Runs a read. If its result does not fit, drops it, waits for the memory and reads again.
    ///
    /// @throws MemoryShortageException after a timeout
    public <T> T repeatable(Supplier<T> read) {
        if (isRepeatable || bodyBytes + otherBytes > HttpMemory.UNCOUNTED_BYTES) {
            boolean wasRepeatable = isRepeatable;
            isRepeatable = true;
            try {
                return read.get();
            } finally {
                isRepeatable = wasRepeatable;
            }
        }
        long bytesBefore = otherBytes;
        isRepeatable = true;
        try {
            for (int attempt = 0; ; attempt++) {
                try {
                    return read.get();
                } catch (MemoryShortageException _) {
                    // A result that grows in steps needs few attempts.
                    long bytes = bodyBytes + otherBytes;
                    otherBytes = bytesBefore;
                    close();
                    await(attempt == 0 ? bytes + bytes / 8 : 4 * bytes);
                }
            }
        } finally {
            isRepeatable = false;
        }
    }

    /// Returns what has been counted besides the body.
    public long responseBytes() {
        return otherBytes;
    }

    /// Releases all but the memory of the response.
    void onHandled() {
        bodyBytes = 0;
        shrinkTo(otherBytes);
    }

    private void shrinkTo(long bytes) {
        if (bytes <= HttpMemory.UNCOUNTED_BYTES) {
            close();
        } else if (bytes < reservedBytes) {
            resize(bytes);
        }
    }

    boolean isCounted() {
        return reservation != null;
    }

    boolean delaysOthers() {
        return reservation != null && reservation.delaysOthers();
    }

    private void await(long bytes) {
        if (tryGrow(bytes)) {
            return;
        }
        close();
        var awaited = partFor(bytes).reservationOf(client);
        if (!awaited.await(bytes, WAIT_MAX)) {
            throw new MemoryShortageException();
        }
        replace(awaited, bytes);
    }

    private boolean tryGrow(long bytes) {
        if (bytes <= Math.max(reservedBytes, HttpMemory.UNCOUNTED_BYTES)) {
            return true;
        }
        var grown = reservationFor(bytes);
        if (!grown.tryResize(bytes)) {
            return false;
        }
        replace(grown, bytes);
        return true;
    }

    private void resize(long bytes) {
        var resized = reservationFor(bytes);
        resized.resize(bytes);
        replace(resized, bytes);
    }

    private FairMemory partFor(long bytes) {
        return bytes <= HttpMemory.SMALL_BYTES_MAX ? memory.small() : memory.large();
    }

    private FairMemory.Reservation reservationFor(long bytes) {
        return reservation != null && partFor(bytes).equals(partFor(reservedBytes))
                ? reservation
                : partFor(bytes).reservationOf(client);
    }

    private void replace(FairMemory.Reservation next, long bytes) {
        if (!next.equals(reservation)) {
            close();
        }
        reservation = next;
        reservedBytes = bytes;
    }

    @Override
    public void close() {
        if (reservation != null) {
            reservation.close();
        }
        reservation = null;
        reservedBytes = 0;
    }
}
