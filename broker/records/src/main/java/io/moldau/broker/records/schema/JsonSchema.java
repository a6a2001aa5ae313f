package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.text.Json;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// JSON text with a JSON Schema. Like Confluent's deserializer, decoding does not validate.
final class JsonSchema implements SingleTypeSchema {
    private final SchemaSource source;
    private final @Nullable String title;

    /// Created for the first value that is encoded.
    private @Nullable JsonSchemaValidator validator;

    JsonSchema(SchemaSource source) {
        this.source = source;
        title = titleOf(source.text());
    }

    private static @Nullable String titleOf(String schema) {
        try {
            return JsonValues.parse(schema) instanceof Map<?, ?> fields
                            && fields.get("title") instanceof String text
                    ? text
                    : null;
        } catch (CodecException _) {
            return null; // Only encoding needs a valid schema.
        }
    }

    @Override
    public @Nullable String name() {
        return title;
    }

    @Override
    public DataFormat format() {
        return DataFormat.JSON_SCHEMA;
    }

    @Override
    public PayloadCheck compileCheck() {
        return new JsonPayloadCheck(new JsonSchemaValidator(source, false), title);
    }

    @Override
    public @Nullable Object decode(ByteBuffer payload) {
        return JsonValues.parse(Bytes.toText(payload));
    }

    @Override
    public synchronized byte[] encode(@Nullable Object value) {
        if (validator == null) {
            validator = new JsonSchemaValidator(source, true);
        }
        var text = Json.of(value);
        validator.validate(text);
        return Bytes.fromText(text);
    }
}
