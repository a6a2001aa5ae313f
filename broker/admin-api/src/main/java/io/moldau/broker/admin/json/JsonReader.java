package io.moldau.broker.admin.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Reads a value of a [JsonType]. All methods throw [InvalidJsonException] for invalid input.
public final class JsonReader {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final JsonParser in;
    private final boolean rejectsUnknownFields;
    private final long valuesMax;
    private long valueCount;

    private JsonReader(JsonParser in, boolean rejectsUnknownFields, long valuesMax) {
        this.valuesMax = valuesMax;
        this.in = in;
        this.rejectsUnknownFields = rejectsUnknownFields;
    }

    /// Reads a response. Unknown fields are ignored, because a newer node may have sent it.
    public static Object readResponse(JsonType.Struct type, byte[] json) {
        return type.create(readFields(FACTORY, type, json, false, Long.MAX_VALUE));
    }

    /// Reads the fields of a request, for [JsonType.Struct#create]. Unknown fields are rejected.
    public static @Nullable Object[] readRequestFields(
            JsonType.Struct type, byte[] json, long valuesMax) {
        // A shared factory would keep the names of the fields of thousands of requests.
        return readFields(
                JsonFactory.builder().disable(JsonFactory.Feature.INTERN_FIELD_NAMES).build(),
                type,
                json,
                true,
                valuesMax);
    }

    private static @Nullable Object[] readFields(
            JsonFactory factory,
            JsonType.Struct type,
            byte[] json,
            boolean isStrict,
            long valuesMax) {
        try (var in = factory.createParser(json)) {
            in.nextToken();
            var values = new JsonReader(in, isStrict, valuesMax).fields("The body", type);
            if (in.nextToken() != null) {
                throw new InvalidJsonException("The body must be one JSON object.");
            }
            return values;
        } catch (IOException _) {
            throw new InvalidJsonException("The body is not valid JSON.");
        }
    }

    private @Nullable Object[] fields(String name, JsonType.Struct type) throws IOException {
        require(in.hasToken(JsonToken.START_OBJECT), name, "an object");
        var values = new Object[type.fields().size()];
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            var fieldName = in.currentName();
            int index = type.indexOf(fieldName);
            if (index < 0 && rejectsUnknownFields) {
                throw new InvalidJsonException("There is no field '%s'.".formatted(fieldName));
            }
            if (in.nextToken() == JsonToken.VALUE_NULL || index < 0) {
                in.skipChildren();
            } else {
                values[index] = value(fieldName, type.fields().get(index).type());
            }
        }
        return values;
    }

    private Object value(String name, JsonType type) throws IOException {
        if (++valueCount > valuesMax) {
            throw new InvalidJsonException(
                    "The body has more than %s values. Split the request.".formatted(valuesMax));
        }
        return switch (type) {
            case JsonType.Struct struct -> struct.create(fields(name, struct));
            case JsonType.Sequence(var element) -> {
                require(in.hasToken(JsonToken.START_ARRAY), name, "an array");
                var items = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(name, element));
                }
                yield items;
            }
            case JsonType.Dictionary(var valueType) -> {
                require(in.hasToken(JsonToken.START_OBJECT), name, "an object");
                var entries = new LinkedHashMap<String, Object>();
                while (in.nextToken() == JsonToken.FIELD_NAME) {
                    var key = in.currentName();
                    in.nextToken();
                    entries.put(key, value(key, valueType));
                }
                yield entries;
            }
            case JsonType.Scalar _, JsonType.Enumeration _ -> {
                require(
                        in.currentToken().isScalarValue() && !in.hasToken(JsonToken.VALUE_NULL),
                        name,
                        "a string, a number or a boolean");
                yield parse(name, type, in.getText());
            }
        };
    }

    /// Parses a scalar or an enum constant, such as the value of a query parameter.
    public static Object parse(String name, JsonType type, String text) {
        if (type instanceof JsonType.Enumeration(var constants)) {
            var constant = constants.get(text);
            if (constant == null) {
                throw mismatch(name, "one of " + String.join(", ", constants.keySet()));
            }
            return constant;
        }
        try {
            return switch ((JsonType.Scalar) type) {
                case STRING -> text;
                case BOOLEAN -> {
                    require(text.equals("true") || text.equals("false"), name, "true or false");
                    yield Boolean.valueOf(text);
                }
                case INT -> Integer.valueOf(text);
                case LONG, EXACT_LONG -> Long.valueOf(text);
                case DOUBLE -> {
                    double number = Double.parseDouble(text);
                    require(Double.isFinite(number), name, "a finite number");
                    yield number;
                }
            };
        } catch (NumberFormatException _) {
            throw mismatch(
                    name,
                    type == JsonType.Scalar.DOUBLE
                            ? "a number"
                            : "a %s-bit integer".formatted(type == JsonType.Scalar.INT ? 32 : 64));
        }
    }

    private static void require(boolean condition, String name, String expected) {
        if (!condition) {
            throw mismatch(name, expected);
        }
    }

    private static InvalidJsonException mismatch(String name, String expected) {
        return new InvalidJsonException("'%s' must be %s.".formatted(name, expected));
    }
}
