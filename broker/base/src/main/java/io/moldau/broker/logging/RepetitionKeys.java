package io.moldau.broker.logging;

import java.util.List;
import java.util.regex.Pattern;

/// Determines which events repeat each other. A key is a 64-bit hash, so that its size does not
/// depend on the event.
final class RepetitionKeys {
    /// A number that is no part of a name, such as a duration, a count, an epoch or a port. The
    /// numbers in `orders-12`, `node3`, `nodeId=3` and `partition=12` say what an event is about.
    private static final Pattern NUMBER =
            Pattern.compile("(?<![\\w.-]|Id=|partition=)(?:0x\\p{XDigit}+|\\d+(?:\\.\\d+)?)");

    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private RepetitionKeys() {}

    /// Returns the message of an event with its keys and its exception, without the stack trace.
    static String textOf(LogEvent event) {
        var text = new StringBuilder(event.message());
        for (var pair : event.keyValues()) {
            text.append(' ').append(pair.key).append('=').append(pair.value);
        }
        event.failure().ifPresent(failure -> text.append(": ").append(failure));
        return text.toString();
    }

    static long ofIdentical(LogEvent event, String text) {
        return hash("identical", event, text);
    }

    /// Equal for events that differ only in numbers.
    static long ofSimilar(LogEvent event, String text) {
        return hash("similar", event, NUMBER.matcher(text).replaceAll("#"));
    }

    /// Equal for the events of one logger and level.
    static long ofLogger(LogEvent event) {
        return hash("logger", event, "");
    }

    private static long hash(String kind, LogEvent event, String text) {
        long hash = FNV_OFFSET_BASIS;
        for (var part : List.of(kind, event.logger(), event.level().name(), text)) {
            for (int i = 0; i < part.length(); i++) {
                hash = (hash ^ part.charAt(i)) * FNV_PRIME;
            }
        }
        return hash;
    }
}
