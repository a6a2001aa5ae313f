package io.moldau.broker.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.api.Actor;
import io.moldau.broker.text.Json;
import io.moldau.env.Clock;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Formats events as JSON lines of a bounded size.
record AuditFormat(String clusterId, int nodeId, Clock clock) {
    static final int LINE_BYTES_MAX = 32 << 10;

    private static final int STRING_CHARS_MAX = 512;
    private static final int ELEMENTS_MAX = 100;
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    static String host(Actor actor) {
        return actor.address().getAddress().getHostAddress();
    }

    /// A principal builder may return a subclass whose `toString` shows more, such as a token.
    static @Nullable String principal(Actor actor) {
        var principal = actor.principal();
        return principal == null ? null : principal.getPrincipalType() + ":" + principal.getName();
    }

    /// Returns the fields by which events are rate-limited.
    static Map<String, Object> source(Actor actor, String request) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("request", request);
        if (actor.principal() != null) {
            fields.put("principal", principal(actor));
        }
        fields.put("channel", actor.channel().name());
        putUnlessEmpty(fields, "listener", actor.listener());
        fields.put("host", host(actor));
        return fields;
    }

    /// Returns a line about the audit log itself.
    byte[] notice(String notice, Map<String, ?> fields) {
        var line = header();
        line.put("notice", notice);
        line.putAll(fields);
        return encode(line);
    }

    void format(Actor actor, String request, AuditEvent event, Consumer<byte[]> out) {
        var line = header();
        line.putAll(source(actor, request));
        line.put("port", actor.address().getPort());
        if (actor.principal() != null && actor.principal().tokenAuthenticated()) {
            line.put("delegationToken", true);
        }
        line.put("result", event.result().name());
        line.putAll(event.fields());
        putUnlessEmpty(line, "claimedClientId", actor.clientId());
        putUnlessEmpty(line, "claimedUser", event.claimedUser());
        List<? extends Map.Entry<?, ?>> entries = List.copyOf(event.entries().entrySet());
        int start = 0;
        do {
            int end = Math.min(entries.size(), start + ELEMENTS_MAX);
            formatEntries(line, event, entries.subList(start, end), out);
            start = end;
        } while (start < entries.size());
    }

    private static void formatEntries(
            Map<String, Object> common,
            AuditEvent event,
            List<? extends Map.Entry<?, ?>> entries,
            Consumer<byte[]> out) {
        var details = new LinkedHashMap<>(event.details());
        if (!entries.isEmpty()) {
            var part = new LinkedHashMap<Object, @Nullable Object>();
            entries.forEach(entry -> part.put(entry.getKey(), entry.getValue()));
            details.put(event.entriesName(), part);
        }
        var line = new LinkedHashMap<>(common);
        if (!details.isEmpty()) {
            line.put("details", details);
        }
        var bytes = encode(line);
        if (bytes.length <= LINE_BYTES_MAX) {
            out.accept(bytes);
        } else if (entries.size() > 1) {
            int half = entries.size() / 2;
            formatEntries(common, event, entries.subList(0, half), out);
            formatEntries(common, event, entries.subList(half, entries.size()), out);
        } else {
            line.remove("details");
            line.put("truncated", true);
            out.accept(encode(line));
        }
    }

    private Map<String, Object> header() {
        var line = new LinkedHashMap<String, Object>();
        line.put("time", TIME.format(Instant.ofEpochMilli(clock.wallMs())));
        line.put("clusterId", clusterId);
        line.put("nodeId", nodeId);
        return line;
    }

    private static void putUnlessEmpty(Map<String, Object> fields, String key, String value) {
        if (!value.isEmpty()) {
            fields.put(key, value);
        }
    }

    private static byte[] encode(Map<String, Object> line) {
        var truncation = new Truncation();
        var bounded = truncation.ofMap(line);
        if (truncation.hasOccurred) {
            bounded.put("truncated", true);
        }
        return (Json.of(bounded) + "\n").getBytes(UTF_8);
    }

    /// Copies values within the limits for strings and collections.
    private static final class Truncation {
        private boolean hasOccurred;

        Map<String, @Nullable Object> ofMap(Map<?, ?> map) {
            var copy = new LinkedHashMap<String, @Nullable Object>();
            limit(map.entrySet())
                    .forEach(entry ->
                            copy.put(ofString(entry.getKey().toString()), of(entry.getValue())));
            return copy;
        }

        private @Nullable Object of(@Nullable Object value) {
            return switch (value) {
                case null -> null;
                // JSON has no such number, and null would mean that the value was removed.
                case Double number when !Double.isFinite(number) -> number.toString();
                case Number _, Boolean _ -> value;
                case Map<?, ?> map -> ofMap(map);
                case Collection<?> elements -> limit(elements).map(this::of).toList();
                default -> ofString(value.toString());
            };
        }

        private <T> Stream<T> limit(Collection<T> elements) {
            hasOccurred |= elements.size() > ELEMENTS_MAX;
            return elements.stream().limit(ELEMENTS_MAX);
        }

        private String ofString(String text) {
            hasOccurred |= text.length() > STRING_CHARS_MAX;
            var kept = text.substring(0, Math.min(text.length(), STRING_CHARS_MAX));
            // Encoding replaces an unpaired surrogate, which parsers may reject (RFC 8259, 8.2).
            return new String(kept.getBytes(UTF_8), UTF_8);
        }
    }
}
