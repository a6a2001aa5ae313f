package io.moldau.broker.logging;

import io.moldau.broker.text.Json;
import java.util.LinkedHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/// Formats each event as one line of JSON: `time`, `level`, `logger`, `thread` and `message`, then
/// the event's key-value pairs, then `error` and `stack` if there is an exception.
final class JsonFormat implements EventFormat {
    private static final Set<String> RESERVED_KEYS =
            Set.of("time", "level", "logger", "thread", "message", "error", "stack");

    @Override
    public String format(LogEvent event) {
        var time = new StringBuilder();
        Timestamps.append(time, event.timeMs());
        var fields = new LinkedHashMap<String, @Nullable Object>();
        fields.put("time", time);
        fields.put("level", event.level().name());
        fields.put("logger", event.logger());
        fields.put("thread", event.thread());
        fields.put("message", event.message());
        for (KeyValuePair pair : event.keyValues()) {
            String key = RESERVED_KEYS.contains(pair.key) ? "_" + pair.key : pair.key;
            fields.put(key, scalar(pair.value));
        }
        event.failure()
                .ifPresent(failure -> {
                    fields.put("error", failure.toString());
                    fields.put("stack", TextFormat.stackTrace(failure));
                });
        return Json.of(fields) + "\n";
    }

    /// Integers and booleans keep their type. Everything else is a string, as in the text format.
    private static @Nullable Object scalar(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Integer _, Long _, Short _, Boolean _ -> value;
            default -> value.toString();
        };
    }
}
