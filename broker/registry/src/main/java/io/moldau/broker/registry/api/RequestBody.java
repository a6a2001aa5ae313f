package io.moldau.broker.registry.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Reads the JSON object of a request. The caller has counted the memory of its text.
@NullMarked
final class RequestBody {
    private static final int VALUES_MAX = 20_000;
    private static final int HEAP_BYTES_PER_VALUE = 160;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(ParsedSchema.DEPTH_MAX)
                                    .build())
                    // The default would keep the names of all requests.
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build();

    private final Supplier<Reader> text;
    private final boolean isEmpty;
    private final ExchangeMemory memory;
    private int values;

    private RequestBody(Supplier<Reader> text, boolean isEmpty, ExchangeMemory memory) {
        this.text = text;
        this.isEmpty = isEmpty;
        this.memory = memory;
    }

    static RequestBody of(String text, ExchangeMemory memory) {
        return new RequestBody(() -> new StringReader(text), text.isEmpty(), memory);
    }

    /// Skips a byte order mark.
    static RequestBody of(byte[] bytes, ExchangeMemory memory) {
        int start = new String(bytes, 0, Math.min(3, bytes.length), UTF_8).equals("\uFEFF") ? 3 : 0;
        return new RequestBody(
                () ->
                        new InputStreamReader(
                                new ByteArrayInputStream(bytes, start, bytes.length - start),
                                UTF_8.newDecoder()),
                bytes.length == start,
                memory);
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /// Returns an object with the `known` fields. Others take no memory.
    JsonNode read(Set<String> known) {
        try (var in = FACTORY.createParser(text.get())) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw notAnObject();
            }
            values = 0;
            var object = NODES.objectNode();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                var name = in.currentName();
                in.nextToken();
                if (known.contains(name)) {
                    object.set(name, value(in));
                } else {
                    in.skipChildren();
                }
            }
            if (in.nextToken() != null) {
                throw notAnObject();
            }
            memory.require((long) HEAP_BYTES_PER_VALUE * values);
            return object;
        } catch (CharacterCodingException _) {
            throw new RegistryException(400, "The body of the request is not UTF-8.");
        } catch (IOException | NumberFormatException invalid) {
            var at = invalid instanceof JsonProcessingException json ? json.getLocation() : null;
            throw new RegistryException(
                    400,
                    at == null
                            ? "The body of the request is nested too deeply, or has an excessively long name or number."
                            : "The body of the request is not JSON at line %s, column %s."
                                    .formatted(at.getLineNr(), at.getColumnNr()));
        }
    }

    private JsonNode value(JsonParser in) throws IOException {
        if (++values > VALUES_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "The body has more than %s JSON values outside of the schema."
                            .formatted(VALUES_MAX));
        }
        if (in.hasToken(JsonToken.START_OBJECT)) {
            var object = NODES.objectNode();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                var name = in.currentName();
                in.nextToken();
                object.set(name, value(in));
            }
            return object;
        }
        if (in.hasToken(JsonToken.START_ARRAY)) {
            var array = NODES.arrayNode();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                array.add(value(in));
            }
            return array;
        }
        return switch (in.currentToken()) {
            case VALUE_STRING -> NODES.textNode(in.getText());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
            case VALUE_NUMBER_INT -> integer(in);
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(in.getDecimalValue());
            default -> NODES.nullNode();
        };
    }

    private static JsonNode integer(JsonParser in) throws IOException {
        return switch (in.getNumberType()) {
            case INT -> NODES.numberNode(in.getIntValue());
            case LONG -> NODES.numberNode(in.getLongValue());
            default -> NODES.numberNode(in.getBigIntegerValue());
        };
    }

    private static RegistryException notAnObject() {
        return new RegistryException(400, "The body of the request must be one JSON object.");
    }
}
