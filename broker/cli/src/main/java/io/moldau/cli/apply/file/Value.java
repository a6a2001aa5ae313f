package io.moldau.cli.apply.file;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// A value of a YAML or JSON document. A scalar keeps its text, and the field that it belongs to
/// decides its type, so that the name `010` or `no` does not become a number or a boolean.
@NullMarked
sealed interface Value {
    Location location();

    /// @param isBlank whether nothing was written, as opposed to `null`
    record Null(Location location, boolean isBlank) implements Value {}

    record Scalar(Location location, String text, boolean isQuoted) implements Value {}

    record Sequence(Location location, List<Value> items) implements Value {}

    record Mapping(Location location, Map<String, Field> fields) implements Value {}

    /// @param location that of the name
    record Field(Location location, String name, Value value) {
        void addTo(Map<String, Field> fields) {
            var earlier = fields.putIfAbsent(name, this);
            if (earlier != null) {
                throw location.invalid(
                        "The field '%s' is also in line %s. Remove one of them, or start a new entry."
                                .formatted(name, earlier.location().line()));
            }
        }
    }

    /// Returns the value as maps, lists, strings and booleans, for the schema registry.
    default Object toJson() {
        return switch (this) {
            case Null _ -> throw location().invalid("The value is missing.");
            case Scalar(var _, var text, var isQuoted) ->
                    !isQuoted && text.matches("(?i)true|false") ? Boolean.valueOf(text) : text;
            case Sequence(var _, var items) -> items.stream().map(Value::toJson).toList();
            case Mapping(var _, var fields) -> {
                var members = new TreeMap<String, Object>();
                fields.forEach((name, field) -> members.put(name, field.value().toJson()));
                yield members;
            }
        };
    }
}
