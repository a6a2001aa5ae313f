package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import java.util.SequencedMap;

/// The text of a schema.
///
/// @param references the texts of the schemas that it refers to, directly or not, by name. Each
///   follows those that it refers to.
public record SchemaSource(
        DataFormat format, String text, SequencedMap<String, String> references) {

    /// @throws io.moldau.broker.records.value.CodecException if the schema is invalid
    public Schema parse() {
        return switch (format) {
            case AVRO -> AvroSchema.parse(this);
            case PROTOBUF -> ProtobufSchema.parse(this);
            case JSON_SCHEMA -> new JsonSchema(this);
            default -> throw new IllegalStateException(format + " has no schema");
        };
    }

    public int chars() {
        return text.length() + references.values().stream().mapToInt(String::length).sum();
    }
}
