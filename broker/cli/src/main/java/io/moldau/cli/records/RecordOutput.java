package io.moldau.cli.records;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/// Writes records to standard output and tracks how many bytes the reading process has consumed.
///
/// `head` reads everything in the pipe, prints some of it and exits. The first records are
/// therefore flushed one at a time, so that it reads no more records than it prints.
public final class RecordOutput extends OutputStream {
    private static final int INDIVIDUALLY_FLUSHED_RECORDS = 1000;
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(2);
    private static final Duration POLL_INTERVAL = Duration.ofNanos(20_000);

    private final PrintStream out;
    private final IntSupplier unread;
    private long written;
    private long flushed;
    private int records;

    /// @param unread the number of bytes that are still in the pipe; 0 if that is unknown
    public RecordOutput(PrintStream out, IntSupplier unread) {
        this.out = out;
        this.unread = unread;
    }

    @Override
    public void write(int b) {
        out.write(b);
        written++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        out.write(bytes, offset, length);
        written += length;
    }

    /// Marks the end of a record.
    ///
    /// @return the byte position of its end, comparable with [#consumed()]
    public long endRecord() {
        if (records++ < INDIVIDUALLY_FLUSHED_RECORDS) {
            flush();
            long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
            while (unread.getAsInt() > 0 && System.nanoTime() < deadline) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        return written;
    }

    @Override
    public void flush() {
        out.flush();
        if (!out.checkError()) {
            flushed = written;
        }
    }

    /// Returns true if the reading process has closed the pipe.
    public boolean isClosed() {
        return out.checkError();
    }

    /// Returns the number of bytes that the reading process has consumed.
    public long consumed() {
        return flushed - unread.getAsInt();
    }

    /// Returns the number of bytes written, which a reading process that is still running will
    /// consume.
    public long written() {
        return written;
    }
}
