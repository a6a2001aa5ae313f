package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// How a request writes a key or a value, by the names of v3.
@NullMarked
enum DataType {
    BINARY(null),
    JSON(null),
    STRING(null),
    AVRO(DataFormat.AVRO),
    JSONSCHEMA(DataFormat.JSON_SCHEMA),
    PROTOBUF(DataFormat.PROTOBUF);

    private final @Nullable DataFormat schemaFormat;

    DataType(@Nullable DataFormat schemaFormat) {
        this.schemaFormat = schemaFormat;
    }

    /// Returns null for a type without a schema.
    @Nullable DataFormat schemaFormat() {
        return schemaFormat;
    }

    static DataType of(DataFormat schemaFormat) {
        return switch (schemaFormat) {
            case AVRO -> AVRO;
            case JSON_SCHEMA -> JSONSCHEMA;
            case PROTOBUF -> PROTOBUF;
            default -> throw new IllegalArgumentException(schemaFormat + " has no schema");
        };
    }
}
