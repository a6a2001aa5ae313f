package io.moldau.cli.dev.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/// Named values in the encoding of a URL's query, which is one line of ASCII. They are the
/// parameters of a control request, and the messages between a node process and its supervisor.
///
/// The getters throw `IllegalArgumentException` for a missing or invalid value.
public final class Parameters {
    private final Map<String, List<String>> values = new LinkedHashMap<>();

    public static Parameters decode(String query) {
        var parameters = new Parameters();
        for (var pair : query.split("&", -1)) {
            if (!pair.isEmpty()) {
                var parts = pair.split("=", 2);
                parameters.add(
                        URLDecoder.decode(parts[0], UTF_8),
                        parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
        }
        return parameters;
    }

    public String encode() {
        var query = new StringJoiner("&");
        values.forEach((name, all) ->
                all.forEach(value -> query.add(name + "=" + URLEncoder.encode(value, UTF_8))));
        return query.toString();
    }

    public Parameters add(String name, Object value) {
        values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value.toString());
        return this;
    }

    /// Adds one value `KEY=VALUE` for each entry.
    Parameters addPairs(String name, Map<String, String> pairs) {
        pairs.forEach((key, value) -> add(name, key + "=" + value));
        return this;
    }

    public Set<String> names() {
        return values.keySet();
    }

    public List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    /// Returns the values of the form `KEY=VALUE`, in their order.
    public Map<String, String> pairs(String name) {
        var pairs = new LinkedHashMap<String, String>();
        for (var pair : all(name)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "Each %s must have the form KEY=VALUE.".formatted(name));
            }
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return pairs;
    }

    public Optional<String> find(String name) {
        if (all(name).size() > 1) {
            throw new IllegalArgumentException(
                    "The parameter %s may be given only once.".formatted(name));
        }
        return all(name).stream().findFirst();
    }

    public String text(String name) {
        return find(name)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "The parameter %s is missing.".formatted(name)));
    }

    /// Returns an integer that is at least `min`.
    public int number(String name, int min) {
        return parse(name, text(name), min);
    }

    public Optional<Integer> findNumber(String name, int min) {
        return find(name).map(text -> parse(name, text, min));
    }

    public List<Integer> numbers(String name, int min) {
        return all(name).stream().map(text -> parse(name, text, min)).toList();
    }

    private static int parse(String name, String text, int min) {
        long value = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : Long.MIN_VALUE;
        if (value < min || value > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "The parameter %s must be an integer from %s to %s, but is '%s'."
                            .formatted(name, min, Integer.MAX_VALUE, text));
        }
        return (int) value;
    }
}
