package io.moldau.cli.apply.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// Parses a JSON file. The YAML parser cannot, because JSON may be indented with tabs.
@NullMarked
record JsonDocument(Path file, JsonParser in) {
    private static final JsonFactory FACTORY = new JsonFactory();

    static Value parse(Path file, String text) throws IOException {
        try (var in = FACTORY.createParser(text)) {
            var document = new JsonDocument(file, in);
            try {
                var value = in.nextToken() == null ? null : document.value();
                if (value == null || in.nextToken() != null) {
                    throw document.location().invalid("The file must be one JSON object.");
                }
                return value;
            } catch (JsonProcessingException malformed) {
                var at = Objects.requireNonNullElse(malformed.getLocation(), in.currentLocation());
                // The parser's own message may quote a value.
                throw new Location(file, at.getLineNr())
                        .invalid(
                                malformed.getOriginalMessage().contains("end-of-input")
                                        ? "The JSON is incomplete; close its strings, arrays and objects."
                                        : "The text at column %s is not JSON, which has plain double quotes, no comments, and commas only between items."
                                                .formatted(at.getColumnNr()));
            }
        }
    }

    private Location location() {
        return new Location(file, Math.max(1, in.currentTokenLocation().getLineNr()));
    }

    private Value value() throws IOException {
        var location = location();
        if (in.hasToken(JsonToken.START_OBJECT)) {
            var fields = new LinkedHashMap<String, Value.Field>();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                var nameLocation = location();
                var name = in.currentName();
                in.nextToken();
                new Value.Field(nameLocation, name, value()).addTo(fields);
            }
            return new Value.Mapping(location, fields);
        }
        if (in.hasToken(JsonToken.START_ARRAY)) {
            var items = new ArrayList<Value>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                items.add(value());
            }
            return new Value.Sequence(location, items);
        }
        return in.hasToken(JsonToken.VALUE_NULL)
                ? new Value.Null(location, false)
                : new Value.Scalar(location, in.getText(), in.hasToken(JsonToken.VALUE_STRING));
    }
}
