package io.moldau.broker.logging;

import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Environment;
import io.moldau.env.UrlSecrets;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;

/// Writes log events to standard error in the configured format.
///
/// Each event is a single write, so that events from different threads do not interleave.
final class LogOutput {
    private static final Path ERROR_STREAM = Path.of("/proc/self/fd/2");

    /// Below the lowest `broker.slow.threshold.ms`.
    private static final long WAIT_MS_MAX = 250;

    private static final long QUEUED_BYTES_MAX = 4 << 20;

    private volatile EventFormat format;
    private volatile Consumer<byte[]> destination = LogOutput::writeLine;
    private volatile @Nullable Consumer<String> errorListener;
    private volatile @Nullable RepetitionFilter filter;

    LogOutput(Logging.Format format) {
        this.format = formatter(format);
    }

    void format(Logging.Format changed) {
        format = formatter(changed);
    }

    void startWriter() {
        var writer =
                new LogWriter(
                        LogOutput::writeLine, this::droppedNotice, WAIT_MS_MAX, QUEUED_BYTES_MAX);
        writer.start();
        destination = writer::write;
    }

    void errorListener(@Nullable Consumer<String> listener) {
        errorListener = listener;
    }

    void limitRepetitions() {
        filter =
                new RepetitionFilter(
                        Clock.system(),
                        LogOutput::runInAMinute,
                        summary -> destination.accept(encode(summary)));
    }

    private static void runInAMinute(Runnable task) {
        Executor thread = DaemonThreads.named("log-summary")::start;
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, thread).execute(task);
    }

    void write(LogEvent event, boolean maySuppress) {
        var listener = errorListener;
        if (listener != null && event.level() == Level.ERROR) {
            listener.accept(UrlSecrets.hide(event.message()));
        }
        var repetitions = filter;
        if (!maySuppress || repetitions == null || repetitions.admit(event)) {
            destination.accept(encode(event));
        }
    }

    private byte[] encode(LogEvent event) {
        return UrlSecrets.hide(format.format(event)).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] droppedNotice(long count) {
        return encode(
                new LogEvent(
                        System.currentTimeMillis(),
                        Level.WARN,
                        LogOutput.class.getName(),
                        Thread.currentThread().getName(),
                        "dropped log events: standard error was blocked; check its disk or its reader",
                        List.of(new KeyValuePair("count", count)),
                        Optional.empty()));
    }

    private static void writeLine(byte[] line) {
        // Read on every write, because tests and embedding applications replace the stream.
        PrintStream stream = System.err;
        stream.write(line, 0, line.length);
        stream.flush();
    }

    private static EventFormat formatter(Logging.Format format) {
        EventFormat lines =
                switch (format) {
                    case TEXT ->
                            new TextFormat(
                                    isTerminal(ERROR_STREAM)
                                            && !Environment.ofProcess().has("NO_COLOR"));
                    case JSON -> new JsonFormat();
                };
        return JournalFormat.isJournal(
                        ERROR_STREAM, Environment.ofProcess().get("JOURNAL_STREAM").orElse(null))
                ? new JournalFormat(lines)
                : lines;
    }

    /// Returns true if standard error is a terminal. Java cannot check that stream alone, but Linux
    /// exposes it in `/proc`.
    ///
    /// @param stream the symbolic link for the stream's file descriptor
    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal.
    static boolean isTerminal(Path stream) {
        try {
            String target = Files.readSymbolicLink(stream).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException noProc) {
            var console = System.console();
            return console != null && console.isTerminal();
        }
    }
}
