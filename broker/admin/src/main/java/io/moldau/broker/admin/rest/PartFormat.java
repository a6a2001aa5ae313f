package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.records.SchemaSelector.Selected;
import io.moldau.broker.records.value.CodecException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The format of a key or a value.
///
/// @param schema null for a type without one
@NullMarked
record PartFormat(DataType type, @Nullable Selected schema) {
    static PartFormat of(Selected schema) {
        return new PartFormat(DataType.of(schema.format()), schema);
    }

    /// @throws CodecException if the data does not have this format
    ByteBuffer encode(JsonSlice data) {
        return switch (type) {
            case BINARY -> data.asBinary();
            case JSON -> data.asJson();
            case STRING -> data.asText();
            case AVRO, JSONSCHEMA, PROTOBUF ->
                    ByteBuffer.wrap(
                            Objects.requireNonNull(schema).encoder().encodeValue(data.asValue()));
        };
    }
}
