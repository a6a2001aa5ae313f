package io.moldau.cli.records;

import io.moldau.broker.text.JsonOutput;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.OutputTarget;
import io.moldau.cli.text.TerminalEscapes;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Writes records to standard output and tracks how many bytes have been delivered: read from a
/// pipe, or synced to a file.
///
/// On a terminal, each write passes through [TerminalEscapes], so it must have whole characters.
/// Only [#literals()] bypasses that.
///
/// `head` reads everything in the pipe, prints some of it and exits. The first records are
/// therefore flushed one at a time, so that it reads no more records than it prints.
public final class RecordOutput extends OutputStream {
    private static final int INDIVIDUALLY_FLUSHED_RECORDS = 1000;
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(2);
    private static final Duration POLL_INTERVAL = Duration.ofNanos(20_000);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(2);

    /// Below the time that [ConsumerShutdown] allows for the commit after a signal.
    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration NOTICE_DELAY = Duration.ofSeconds(10);

    private static final int BUFFER_BYTES = 1 << 16;

    private final PrintStream out;
    private final PrintStream err;
    private final OutputTarget target;
    private final boolean isTerminal;

    private final JsonOutput json = new JsonOutput(this);
    private final OutputStream literals = new Literals();

    /// Saves the two locks of each write to `out`, once the output is large. A terminal has none,
    /// so that notices stay in their place.
    private byte[] buffer = new byte[0];

    private int buffered;
    private long written;
    private long flushed;
    private long synced;
    private int records;
    private boolean isAbandoned;
    private boolean hasFailedSync;

    public RecordOutput(CliSession session) {
        out = session.rawOut();
        err = session.err();
        target = session.target();
        isTerminal = session.terminal();
    }

    @Override
    public void write(int b) {
        if (isTerminal) {
            write(new byte[] {(byte) b}, 0, 1);
        } else {
            writeUnchanged(b);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (isTerminal) {
            TerminalEscapes.write(
                    ByteBuffer.wrap(bytes, offset, length),
                    text -> writeUnchanged(text, 0, text.length));
        } else {
            writeUnchanged(bytes, offset, length);
        }
    }

    /// Returns the stream for the separators that the user has chosen, which are never escaped.
    public OutputStream literals() {
        return literals;
    }

    /// Returns an output that drains into this one.
    JsonOutput json() {
        return json;
    }

    private final class Literals extends OutputStream {
        @Override
        public void write(int b) {
            writeUnchanged(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            writeUnchanged(bytes, offset, length);
        }
    }

    private void writeUnchanged(int b) {
        writeUnchanged(new byte[] {(byte) b}, 0, 1);
    }

    private void writeUnchanged(byte[] bytes, int offset, int length) {
        if (length > buffer.length - buffered) {
            drain();
            if (buffer.length == 0 && !isTerminal && written >= BUFFER_BYTES) {
                buffer = new byte[BUFFER_BYTES];
            }
        }
        if (length > buffer.length) {
            out.write(bytes, offset, length);
        } else {
            System.arraycopy(bytes, offset, buffer, buffered, length);
            buffered += length;
        }
        written += length;
    }

    private void drain() {
        if (buffered > 0) {
            out.write(buffer, 0, buffered);
            buffered = 0;
        }
    }

    /// Marks the end of a record.
    ///
    /// @return the byte position of its end, comparable with [#delivered()]
    public long endRecord() {
        if (records++ < INDIVIDUALLY_FLUSHED_RECORDS) {
            flush();
            awaitFastReader();
        }
        return written;
    }

    private void awaitFastReader() {
        var isLate = after(DRAIN_TIMEOUT);
        while (target.unread() > 0 && !isLate.getAsBoolean()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static BooleanSupplier after(Duration timeout) {
        long startNanos = System.nanoTime();
        return () -> System.nanoTime() - startNanos > timeout.toNanos();
    }

    /// Waits until the reading process has read everything or has gone.
    ///
    /// @return false if neither has happened within the timeout
    boolean awaitReader(Duration timeout, ConsumerShutdown shutdown) {
        flush();
        awaitFastReader();
        var isLate = after(timeout);
        var isLateForSignal = after(SIGNAL_TIMEOUT);
        while (target.unread() > 0 && !isClosed()) {
            if (isLate.getAsBoolean()
                    || (shutdown.isRequested() && isLateForSignal.getAsBoolean())) {
                return false;
            }
            LockSupport.parkNanos(SLOW_POLL_INTERVAL.toNanos());
            isAbandoned = target.unread() > 0 && target.isAbandoned();
        }
        return true;
    }

    /// Waits for the reading process for as long as a write to a full pipe would.
    public void awaitReader(ConsumerShutdown shutdown) {
        boolean hasReported = false;
        while (!awaitReader(NOTICE_DELAY, shutdown) && !shutdown.isRequested()) {
            if (!hasReported) {
                err.println(
                        "moldau: Waiting until the last records are read from the pipe, so that the group does not lose them.");
                hasReported = true;
            }
        }
    }

    @Override
    public void flush() {
        drain();
        out.flush();
        if (!out.checkError()) {
            flushed = written;
        }
    }

    /// Returns true if a write has failed, or the reading process has closed the pipe.
    public boolean isClosed() {
        drain();
        return isAbandoned || out.checkError();
    }

    /// Finds out without a write whether the output is open.
    ///
    /// @throws CliException if it is full
    boolean canTakeMore() {
        isAbandoned |= target.isAbandoned();
        if (target.isFull()) {
            throw CliException.failure(
                    "Standard output has no space left, so no further record was read. Free space on its disk, and run the command again.");
        }
        return !isClosed();
    }

    /// Returns the number of bytes that have been delivered.
    public long delivered() {
        if (synced < flushed) {
            // A second sync can succeed although the bytes are lost.
            if (hasFailedSync || !target.sync()) {
                hasFailedSync = true;
                throw CliSession.incompleteOutput();
            }
            synced = flushed;
        }
        return flushed - target.unread();
    }

    public long written() {
        return written;
    }
}
