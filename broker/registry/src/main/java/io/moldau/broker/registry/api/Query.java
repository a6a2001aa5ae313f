package io.moldau.broker.registry.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.registry.subject.RegistryError;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The parameters of a request, each with its values in order.
@NullMarked
record Query(Map<String, List<String>> parameters) {
    static Query parse(String rawQuery) {
        var parameters = new HashMap<String, List<String>>();
        for (var pair : rawQuery.split("&", -1)) {
            var parts = pair.split("=", 2);
            if (parts.length == 2) {
                parameters
                        .computeIfAbsent(URLDecoder.decode(parts[0], UTF_8), _ -> new ArrayList<>())
                        .add(URLDecoder.decode(parts[1], UTF_8));
            }
        }
        var query = new Query(parameters);
        if (query.has("findTags")) {
            throw RegistryError.unsupported("the parameter findTags");
        }
        return query;
    }

    List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /// Returns the first value that is not empty.
    String getOrDefault(String name, String fallback) {
        for (var value : all(name)) {
            if (!value.isEmpty()) {
                return value;
            }
        }
        return fallback;
    }

    boolean has(String name) {
        return !getOrDefault(name, "").isEmpty();
    }
}
