package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

/// Reads what the code of this process logs.
final class CapturedLog {
    private CapturedLog() {}

    /// Runs the action, and returns the lines that were logged meanwhile and contain `text`.
    static List<String> linesWith(String text, Runnable action) {
        var log = new ByteArrayOutputStream();
        var original = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(original);
        }
        return log.toString(UTF_8).lines().filter(line -> line.contains(text)).toList();
    }
}
