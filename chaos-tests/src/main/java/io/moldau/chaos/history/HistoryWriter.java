package io.moldau.chaos.history;

import io.moldau.chaos.history.Operation.Stage;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Writes a history during a run. Thread-safe: the index and the timestamp of a line are assigned
/// atomically, so the file is ordered by both.
///
/// Lines are flushed when the buffer is full and by [#close()].
public final class HistoryWriter implements AutoCloseable {
    private static final int BUFFER_CHARS = 1 << 16;

    private final BufferedWriter out;
    private final LongSupplier nanos;
    private final AtomicInteger nextProcess = new AtomicInteger();
    private final StringBuilder head = new StringBuilder();
    private long nextIndex;
    private boolean closed;

    private HistoryWriter(BufferedWriter out, LongSupplier nanos) {
        this.out = out;
        this.nanos = nanos;
    }

    /// Creates a history file, replacing an existing one.
    ///
    /// @param nanos the clock of the run
    public static HistoryWriter open(Path file, LongSupplier nanos) {
        try {
            var writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
            return new HistoryWriter(new BufferedWriter(writer, BUFFER_CHARS), nanos);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns an unused process number.
    public int newProcess() {
        return nextProcess.getAndIncrement();
    }

    /// Records an invocation. Must be called before the operation starts.
    ///
    /// @return the timestamp of the line
    public long invoke(int process, String f, OperationValue value) {
        return write(process, Stage.INVOKE, f, value, OperationAnnotations.NONE);
    }

    /// Records a completion. Must be called after the operation has ended.
    ///
    /// @return the timestamp of the line
    public long complete(
            int process,
            Stage type,
            String f,
            OperationValue value,
            OperationAnnotations annotations) {
        return write(process, type, f, value, annotations);
    }

    /// Records a completion whose only annotation is `error`, which may be empty.
    public void complete(int process, Stage type, String f, OperationValue value, String error) {
        write(process, type, f, value, OperationAnnotations.ofError(error));
    }

    /// Records a successful completion without annotations.
    public void succeed(int process, String f, OperationValue value) {
        complete(process, Stage.OK, f, value, OperationAnnotations.NONE);
    }

    /// Records that the client of a process crashed.
    public void crash(int process, OperationAnnotations annotations) {
        invoke(process, "crash", new OperationValue.None());
        complete(process, Stage.INFO, "crash", new OperationValue.None(), annotations);
    }

    private long write(
            int process,
            Stage type,
            String f,
            OperationValue value,
            OperationAnnotations annotations) {
        var body = new StringBuilder(64);
        OperationFormatter.body(body, process, type, f, value, annotations);
        return append(body.append('\n'));
    }

    /// Writes a comment line, which parsers skip.
    public synchronized void comment(String text) {
        if (closed) {
            return;
        }
        try {
            out.append("; ").append(text.replace('\n', ' ')).append('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized long append(CharSequence body) {
        long now = nanos.getAsLong();
        if (closed) {
            return now; // An abandoned client may complete after the run.
        }
        head.setLength(0);
        OperationFormatter.head(head, nextIndex++, now);
        try {
            out.append(head).append(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return now;
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
