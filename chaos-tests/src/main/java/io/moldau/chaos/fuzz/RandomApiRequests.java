package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.text.Json;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Generates requests for every route of the admin API from the types of their fields.
final class RandomApiRequests {
    private static final List<Long> BOUNDARY_VALUES =
            List.of(
                    (long) Integer.MAX_VALUE,
                    (long) Integer.MIN_VALUE,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE,
                    100_000L);

    private final Random random;
    private final RandomMessages messages;

    RandomApiRequests(Random random) {
        this.random = random;
        this.messages = new RandomMessages(random);
    }

    /// Returns the method, a space, the target, a line feed and the body.
    String next() {
        var route = pick(ApiRoutes.all());
        var fields = struct(route.request());
        var path = route.path();
        for (var field : route.request().fields()) {
            if (route.isInPath(field.name())) {
                path = path.replace("{" + field.name() + "}", encode(fields.remove(field.name())));
            }
        }
        var line = route.method() + " " + ApiRoutes.PREFIX + path;
        if (route.hasBody()) {
            return line + "\n" + Json.of(fields);
        }
        var query = new StringJoiner("&", "?", "").setEmptyValue("");
        addParameters(fields, query);
        return line + query + "\n";
    }

    private static void addParameters(Map<?, ?> fields, StringJoiner query) {
        fields.forEach((name, value) -> {
            if (value instanceof Map<?, ?> nested) {
                addParameters(nested, query);
            } else {
                query.add(name + "=" + encode(value));
            }
        });
    }

    private static String encode(Object value) {
        return URLEncoder.encode(String.valueOf(value), UTF_8).replace("+", "%20");
    }

    private Map<String, Object> struct(JsonType.Struct type) {
        var values = new LinkedHashMap<String, Object>();
        for (var field : type.fields()) {
            if (field.isRequired() || random.nextBoolean()) {
                values.put(field.name(), value(field.type()));
            }
        }
        return values;
    }

    private Object value(JsonType type) {
        return switch (type) {
            case JsonType.Struct struct -> struct(struct);
            case JsonType.Sequence(var element) ->
                    Stream.generate(() -> value(element)).limit(random.nextInt(3)).toList();
            case JsonType.Dictionary(var element) -> Map.of(messages.text(), value(element));
            case JsonType.Enumeration(var constants) -> pick(List.copyOf(constants.keySet()));
            case JsonType.Scalar scalar ->
                    switch (scalar) {
                        case STRING -> messages.text();
                        case BOOLEAN -> random.nextBoolean();
                        case INT, LONG -> number();
                        case EXACT_LONG -> Long.toString(number());
                        // A small quota would throttle the fuzzer.
                        case DOUBLE -> number() * 1e9;
                    };
        };
    }

    private long number() {
        return random.nextInt(6) == 0 ? pick(BOUNDARY_VALUES) : random.nextInt(-1, 4);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
