package io.moldau.broker.logging;

import java.util.Locale;
import java.util.Set;
import org.slf4j.event.KeyValuePair;

/// Formats each event as one line of JSON: `time`, `level`, `logger`, `thread` and `message`, then
/// the event's key-value pairs, then `error` and `stack` if there is an exception.
final class JsonFormat implements EventFormat {
    private static final Set<String> RESERVED_KEYS =
            Set.of("time", "level", "logger", "thread", "message", "error", "stack");

    @Override
    public String format(LogEvent event) {
        StringBuilder line = new StringBuilder(256).append("{\"time\":\"");
        Timestamps.append(line, event.timeMs());
        line.append("\",\"level\":\"").append(event.level().name()).append('"');
        text(line, "logger", event.logger());
        text(line, "thread", event.thread());
        text(line, "message", event.message());
        for (KeyValuePair pair : event.keyValues()) {
            keyValue(line, pair);
        }
        event.failure()
                .ifPresent(failure -> {
                    text(line, "error", failure.toString());
                    text(line, "stack", TextFormat.stackTrace(failure));
                });
        return line.append("}\n").toString();
    }

    private static void keyValue(StringBuilder line, KeyValuePair pair) {
        // Avoid duplicate keys, which JSON parsers resolve differently.
        String key = RESERVED_KEYS.contains(pair.key) ? "_" + pair.key : pair.key;
        switch (pair.value) {
            case Integer number -> raw(line, key, number);
            case Long number -> raw(line, key, number);
            case Short number -> raw(line, key, number);
            case Boolean flag -> raw(line, key, flag);
            case null -> raw(line, key, "null");
            case Object other -> text(line, key, other.toString());
        }
    }

    private static void raw(StringBuilder line, String key, Object value) {
        line.append(',');
        quoted(line, key);
        line.append(':').append(value);
    }

    private static void text(StringBuilder line, String key, String value) {
        line.append(',');
        quoted(line, key);
        line.append(':');
        quoted(line, value);
    }

    private static void quoted(StringBuilder line, String text) {
        line.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> line.append("\\\"");
                case '\\' -> line.append("\\\\");
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (Character.isISOControl(c) || Character.isSurrogate(c)) {
                        line.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                    } else {
                        line.append(c);
                    }
                }
            }
        }
        line.append('"');
    }
}
