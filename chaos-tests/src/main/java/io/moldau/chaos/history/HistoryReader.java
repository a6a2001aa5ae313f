package io.moldau.chaos.history;

import io.moldau.env.FailureCauses;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Reads a history with only one line in memory at a time. Empty lines and comments (`;`) are
/// skipped.
public final class HistoryReader {
    private HistoryReader() {}

    /// Passes every operation in `file` to `reader`, in file order.
    ///
    /// @throws IllegalArgumentException if a line is not a valid operation; the message has the
    ///   line number and the reason
    public static void read(Path file, Consumer<Operation> reader) {
        read(file, _ -> {}, reader);
    }

    /// Like [#read(Path, Consumer)], but first passes the format to `onFormat`, unless the file is
    /// empty.
    public static void read(
            Path file, Consumer<HistoryFormat> onFormat, Consumer<Operation> reader) {
        try (var in = TextFile.lines(file)) {
            long lineNumber = 0;
            for (var line = in.readLine(); line != null; line = in.readLine()) {
                lineNumber++;
                if (lineNumber == 1) {
                    onFormat.accept(HistoryFormat.ofFirstLine(line));
                }
                if (!line.isBlank() && line.charAt(0) != ';') {
                    reader.accept(withIndex(parse(line, file, lineNumber), lineNumber));
                }
            }
        } catch (IOException e) {
            var reason =
                    e instanceof NoSuchFileException
                            ? "it does not exist"
                            : Files.isDirectory(file)
                                    ? "it is a directory"
                                    : FailureCauses.describe(e);
            throw new UncheckedIOException("cannot read %s: %s".formatted(file, reason), e);
        }
    }

    /// Parses one line.
    ///
    /// @throws IllegalArgumentException if it is not a valid operation
    public static Operation parse(String line) {
        return OperationParser.parse(line);
    }

    private static Operation parse(String line, Path file, long lineNumber) {
        if (line.indexOf('\ufffd') >= 0) {
            throw new IllegalArgumentException(
                    "%s, line %s: invalid UTF-8; save the file with UTF-8 encoding"
                            .formatted(file, lineNumber));
        }
        try {
            return OperationParser.parse(line);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "%s, line %s: %s".formatted(file, lineNumber, e.getMessage()), e);
        }
    }

    /// Gives an operation without an index its zero-based line number.
    private static Operation withIndex(Operation op, long lineNumber) {
        return op.index() >= 0
                ? op
                : new Operation(
                        lineNumber - 1,
                        op.timeNanos(),
                        op.process(),
                        op.type(),
                        op.f(),
                        op.value(),
                        op.annotations());
    }
}
