package io.moldau.broker.logging;

import io.moldau.broker.text.ControlCharacters;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Locale;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;

/// Formats events for people: `2026-11-21T09:30:00.123Z WARN broker.net message key=value …`.
///
/// Control characters are escaped, so that external input cannot forge a line. A stack trace
/// follows on separate lines.
record TextFormat(boolean colour) implements EventFormat {
    private static final String MOLDAU_PREFIX = "io.moldau.";
    private static final String DIM = "\033[2m";
    private static final String PLAIN = "\033[0m";

    @Override
    public String format(LogEvent event) {
        StringBuilder line = new StringBuilder(160);
        appendAnsi(line, DIM);
        Timestamps.append(line, event.timeMs());
        appendAnsi(line, PLAIN);
        line.append(' ');
        appendAnsi(line, colourOf(event.level()));
        String level = event.level().name();
        line.append(level).repeat(' ', 5 - level.length());
        appendAnsi(line, PLAIN);
        line.append(' ').append(displayName(event.logger())).append("  ");
        escape(line, event.message());
        for (KeyValuePair pair : event.keyValues()) {
            line.append(' ');
            appendAnsi(line, DIM);
            escape(line, pair.key);
            line.append('=');
            appendAnsi(line, PLAIN);
            value(line, String.valueOf(pair.value));
        }
        line.append('\n');
        event.failure().ifPresent(failure -> line.append(stackTrace(failure)));
        return line.toString();
    }

    /// Shortens the name of a Moldau logger to its package. Other loggers keep their full name.
    private static String displayName(String logger) {
        int end = logger.lastIndexOf('.');
        return logger.startsWith(MOLDAU_PREFIX) && end > MOLDAU_PREFIX.length()
                ? logger.substring(MOLDAU_PREFIX.length(), end)
                : logger;
    }

    private static void value(StringBuilder line, String value) {
        boolean quoted =
                value.isEmpty() || value.chars().anyMatch(c -> c <= ' ' || c == '"' || c == '=');
        if (!quoted) {
            escape(line, value);
            return;
        }
        line.append('"');
        escape(line, value.replace("\\", "\\\\").replace("\"", "\\\""));
        line.append('"');
    }

    private static void escape(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (ControlCharacters.contains(c)) {
                        line.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                    } else {
                        line.append(c);
                    }
                }
            }
        }
    }

    private static String colourOf(Level level) {
        return switch (level) {
            case ERROR -> "\033[31m";
            case WARN -> "\033[33m";
            case INFO -> "\033[32m";
            case DEBUG, TRACE -> DIM;
        };
    }

    private void appendAnsi(StringBuilder line, String code) {
        if (colour) {
            line.append(code);
        }
    }

    /// The message of an exception may contain a name that a client chose, so each line that the
    /// JDK prints stays one line.
    static String stackTrace(Throwable failure) {
        var text = new StringBuilder();
        failure.printStackTrace(
                new PrintWriter(Writer.nullWriter()) {
                    @Override
                    public void println(Object line) {
                        println(String.valueOf(line));
                    }

                    @Override
                    public void println(String line) {
                        var content = line.stripLeading();
                        escape(text.repeat('\t', line.length() - content.length()), content);
                        text.append('\n');
                    }
                });
        return text.toString();
    }
}
