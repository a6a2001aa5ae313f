package io.moldau.broker.logging;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Writes log events to standard error in the configured format.
///
/// Each event is a single write, so that events from different threads do not interleave.
final class LogOutput {
    private static final Path ERROR_STREAM = Path.of("/proc/self/fd/2");

    private volatile EventFormat format;

    LogOutput(Logging.Format format) {
        this.format = formatter(format);
    }

    void format(Logging.Format changed) {
        format = formatter(changed);
    }

    void write(LogEvent event) {
        byte[] line = format.format(event).getBytes(StandardCharsets.UTF_8);
        // Read on every write, because tests and embedding applications replace the stream.
        PrintStream stream = System.err;
        stream.write(line, 0, line.length);
        stream.flush();
    }

    private static EventFormat formatter(Logging.Format format) {
        return switch (format) {
            case TEXT ->
                    new TextFormat(isTerminal(ERROR_STREAM) && System.getenv("NO_COLOR") == null);
            case JSON -> new JsonFormat();
        };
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
