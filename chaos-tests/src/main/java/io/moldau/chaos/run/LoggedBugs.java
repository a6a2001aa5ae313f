package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Finds the errors in node logs that no injected fault explains. A node survives a failed log or
/// task, so the history shows such a bug only if further faults coincide with it.
///
/// An error counts if Moldau itself has logged it, and its root cause is an exception that
/// indicates a programming error. Faults cause I/O errors and timeouts, and libraries log errors
/// when they are closed.
final class LoggedBugs {
    private static final Pattern ENTRY =
            Pattern.compile(
                    "\\d{4}-\\S+ (?<level>[A-Z]+) +(?<logger>\\S+) +(?<message>.*?)( \\w+=.*)?");
    private static final Pattern LIBRARY = Pattern.compile("(org|io|com)\\..*");
    private static final Pattern CAUSE =
            Pattern.compile("(Caused by: )?(?<type>([a-z]\\w*\\.)+[A-Z][\\w$]*)(: .*)?");
    private static final Pattern PROGRAMMING_ERROR =
            Pattern.compile(
                    "java\\.(lang|nio|util)\\.(?!.*(Timeout|Cancellation|Interrupted|channels|file)).*|io\\.netty\\.util\\.IllegalReferenceCountException");

    /// The first log with each kind of error.
    private final Map<String, Path> found = new LinkedHashMap<>();

    private String message = "";
    private String rootCause = "";

    private LoggedBugs() {}

    /// Returns one sentence for each combination of message and root cause.
    static List<String> findIn(List<Path> logs) {
        var bugs = new LoggedBugs();
        logs.forEach(bugs::read);
        return bugs.found.entrySet().stream()
                .map(bug ->
                        "a node logged the error %s, see %s"
                                .formatted(bug.getKey(), bug.getValue()))
                .toList();
    }

    private void read(Path log) {
        // Accepts any bytes, because a kill can end the file within a character.
        try (var lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            lines.forEach(line -> onLine(line, log));
            endEntry(log);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + log, e);
        }
    }

    private void onLine(String line, Path log) {
        var entry = ENTRY.matcher(line);
        var cause = CAUSE.matcher(line);
        if (entry.matches()) {
            endEntry(log);
            if (entry.group("level").equals("ERROR")
                    && !LIBRARY.matcher(entry.group("logger")).matches()) {
                message = entry.group("message");
            }
        } else if (cause.matches()) {
            rootCause = cause.group("type");
        }
    }

    private void endEntry(Path log) {
        if (!message.isEmpty() && PROGRAMMING_ERROR.matcher(rootCause).matches()) {
            found.putIfAbsent("'%s' because of %s".formatted(message, rootCause), log);
        }
        message = "";
        rootCause = "";
    }
}
