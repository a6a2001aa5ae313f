package io.moldau.broker.telemetry;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A client metrics subscription: the metrics to collect from matching clients, and the push
/// interval.
///
/// @param metrics metric name prefixes, or [#ALL]
/// @param match the patterns that a client must match, each against the whole value of a property
record ClientMetricsSubscription(
        List<String> metrics, int intervalMs, Map<TelemetrySender.Property, Pattern> match) {
    static final String ALL = "*";
    static final int DEFAULT_INTERVAL_MS = 300_000;

    /// @param settings the configs of a client metrics resource, already validated
    static ClientMetricsSubscription of(Map<String, String> settings) {
        var match = new EnumMap<TelemetrySender.Property, Pattern>(TelemetrySender.Property.class);
        items(settings, "match")
                .forEach(selector -> {
                    int equals = selector.indexOf('=');
                    var property = selector.substring(0, equals).strip().toUpperCase(Locale.ROOT);
                    match.put(
                            TelemetrySender.Property.valueOf(property),
                            Pattern.compile(selector.substring(equals + 1).strip()));
                });
        var interval = settings.get("interval.ms");
        return new ClientMetricsSubscription(
                items(settings, "metrics").toList(),
                interval == null ? DEFAULT_INTERVAL_MS : Integer.parseInt(interval),
                match);
    }

    private static Stream<String> items(Map<String, String> settings, String name) {
        return Stream.of(settings.getOrDefault(name, "").split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty());
    }

    boolean matches(TelemetrySender sender) {
        return match.entrySet().stream()
                .allMatch(each -> each.getValue().matcher(sender.get(each.getKey())).matches());
    }
}
