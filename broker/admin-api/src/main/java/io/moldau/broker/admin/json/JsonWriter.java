package io.moldau.broker.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes a value of a [JsonType] as one line of JSON that contains no control characters.
public final class JsonWriter {
    private JsonWriter() {}

    public static String write(JsonType type, Object value) {
        return Json.generate(out -> write(out, type, value));
    }

    private static void write(JsonGenerator out, JsonType type, @Nullable Object value)
            throws IOException {
        if (value == null) {
            out.writeNull();
            return;
        }
        switch (type) {
            case JsonType.Scalar scalar -> writeScalar(out, scalar, value);
            case JsonType.Enumeration _ -> out.writeString(JsonType.nameOf((Enum<?>) value));
            case JsonType.Sequence(var element) -> {
                out.writeStartArray();
                for (var item : (List<?>) value) {
                    write(out, element, item);
                }
                out.writeEndArray();
            }
            case JsonType.Dictionary(var valueType) -> {
                out.writeStartObject();
                for (var entry : ((Map<?, ?>) value).entrySet()) {
                    out.writeFieldName((String) entry.getKey());
                    write(out, valueType, entry.getValue());
                }
                out.writeEndObject();
            }
            case JsonType.Struct struct -> {
                out.writeStartObject();
                for (var field : struct.fields()) {
                    out.writeFieldName(field.name());
                    write(out, field.type(), field.get(value));
                }
                out.writeEndObject();
            }
        }
    }

    private static void writeScalar(JsonGenerator out, JsonType.Scalar type, Object value)
            throws IOException {
        switch (type) {
            case STRING, EXACT_LONG -> out.writeString(value.toString());
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case INT, LONG -> out.writeNumber(((Number) value).longValue());
            case DOUBLE -> out.writeNumber((Double) value);
        }
    }
}
