package io.moldau.chaos.history;

import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.Operation.Stage;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final Map<Integer, Invocation> inFlight = new LinkedHashMap<>();
    private long nextIndex;
    private boolean closed;

    private record Invocation(String f, OperationValue value) {}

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
            var history = new HistoryWriter(new BufferedWriter(writer, BUFFER_CHARS), nanos);
            history.comment(HistoryFormat.HEADER);
            return history;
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

    /// Records that the consumer of a process may continue at any offset of any key, as an empty
    /// `:assign`. The process must have no operation in flight.
    public void resetPositions(int process) {
        retainPositions(process, List.of());
    }

    private void retainPositions(int process, List<Long> keys) {
        var value = new OperationValue.Keys(keys);
        invoke(process, "assign", value);
        succeed(process, "assign", value);
    }

    /// Records the successful completion of a group member's poll.
    ///
    /// Between operations, Jepsen's checker accepts a new position only after an `:assign` that
    /// omits the key. A poll with a rebalance therefore becomes an empty poll, an `:assign` of the
    /// keys that the rebalance did not affect, and a poll with the records.
    public void succeedGroupPoll(
            int process,
            List<Long> subscribedKeys,
            OperationValue value,
            OperationAnnotations annotations) {
        var unaffected = new ArrayList<>(subscribedKeys);
        annotations.rebalances().forEach(rebalance -> unaffected.removeAll(rebalance.keys()));
        if (unaffected.size() < subscribedKeys.size()) {
            succeed(process, "poll", OperationValue.of(new Polled(List.of())));
            retainPositions(process, unaffected);
            invoke(process, "poll", OperationValue.of(new Poll()));
        }
        complete(process, Stage.OK, "poll", value, annotations);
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
        synchronized (this) {
            if (type == Stage.INVOKE) {
                inFlight.put(process, new Invocation(f, value));
            } else {
                inFlight.remove(process);
            }
            return append(body.append('\n'));
        }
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

    private long append(CharSequence body) {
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

    /// Completes the operations in flight with an unknown outcome, because Jepsen's checker fails
    /// on a polled value that is in no completion.
    @Override
    public synchronized void close() {
        new LinkedHashMap<>(inFlight)
                .forEach((process, op) ->
                        write(
                                process,
                                Stage.INFO,
                                op.f(),
                                op.value(),
                                OperationAnnotations.ABANDONED));
        closed = true;
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
