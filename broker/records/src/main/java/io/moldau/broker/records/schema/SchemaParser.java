package io.moldau.broker.records.schema;

/// Parses a schema with the library of its format.
public final class SchemaParser {
    private SchemaParser() {}

    /// @throws io.moldau.broker.records.value.CodecException if the schema is invalid
    public static Schema parse(SchemaSource source) {
        return switch (source.format()) {
            case AVRO -> AvroSchema.parse(source);
            case PROTOBUF -> ProtobufSchema.parse(source);
            case JSON_SCHEMA -> new JsonSchema(source);
            default -> throw new IllegalStateException(source.format() + " has no schema");
        };
    }
}
