package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.schema.PayloadCodec;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.chaos.fuzz.ParserFuzzTarget.Sample;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/// For each format: a schema, a value as JSON, and its encoding.
final class SchemaSamples {
    private static final String AVRO =
            """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"},
              {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}},
              {"name": "time", "type": {"type": "long", "logicalType": "timestamp-micros"}},
              {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
              {"name": "code", "type": {"type": "fixed", "name": "Code", "size": 3}, "default": "abc"},
              {"name": "tags", "type": {"type": "map", "values": {"type": "array", "items": "double"}}},
              {"name": "next", "type": ["null", "string", "Order"], "default": null}]}
            """;
    private static final String AVRO_VALUE =
            """
            {"id": 7, "total": 12.50, "day": "2026-01-31", "time": "2026-01-31T12:00:00Z",
             "state": "PAID", "tags": {"a": [1.5, 2]}, "next": "none"}
            """;
    private static final String PROTOBUF =
            """
            syntax = "proto3";
            import "google/protobuf/timestamp.proto";
            import "google/protobuf/struct.proto";
            message Order {
              enum State { NEW = 0; PAID = 1; }
              reserved 12 to 15;
              sint64 id = 1;
              State state = 2;
              repeated double prices = 3 [packed = true];
              map<string, uint32> tags = 4;
              oneof more { Order next = 5; bytes code = 6; }
              google.protobuf.Timestamp time = 7;
              google.protobuf.Struct extra = 8;
            }
            """;
    private static final String PROTOBUF_VALUE =
            """
            {"id": 7, "state": "PAID", "prices": [1.5, 2], "tags": {"a": 1}, "next": {"code": "YWJj"},
             "time": "2026-01-31T12:00:00Z", "extra": {"b": [true, null]}}
            """;
    private static final String JSON_SCHEMA =
            """
            {"type": "object", "required": ["id"], "additionalProperties": false, "properties": {
              "id": {"type": "integer", "minimum": 1, "multipleOf": 7},
              "name": {"type": "string", "pattern": "^[a-z]+$", "maxLength": 9},
              "next": {"anyOf": [{"enum": ["none"]}, {"$ref": "#"}]}}}
            """;
    private static final String JSON_VALUE =
            """
            {"id": 7, "name": "tea", "next": {"id": 14, "next": "none"}}
            """;

    private SchemaSamples() {}

    static List<Sample> all() {
        return Stream.of(
                        of(DataFormat.AVRO, AVRO, AVRO_VALUE),
                        of(DataFormat.PROTOBUF, PROTOBUF, PROTOBUF_VALUE),
                        of(DataFormat.JSON_SCHEMA, JSON_SCHEMA, JSON_VALUE))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Sample> of(DataFormat format, String schema, String value) {
        var type = parse(format, schema);
        var payload = type.encode(JsonValues.parse(value));
        return List.of(
                Sample.of(
                        format.label() + " schema",
                        schema,
                        input -> encode(format, parse(format, new String(input, UTF_8)), value)),
                Sample.of(
                        format.label() + " schema of a stored payload",
                        schema,
                        input -> decode(format, parse(format, new String(input, UTF_8)), payload)),
                Sample.of(
                        format.label() + " value",
                        value,
                        input -> encode(format, type, new String(input, UTF_8))),
                Sample.of(
                        format.label() + " payload",
                        payload,
                        input -> decode(format, type, input)));
    }

    private static PayloadCodec parse(DataFormat format, String schema) {
        return SchemaParser.parse(new SchemaSource(format, schema, new LinkedHashMap<>()))
                .type(null);
    }

    private static void encode(DataFormat format, PayloadCodec type, String value) {
        decode(format, type, type.encode(JsonValues.parse(value)));
    }

    private static void decode(DataFormat format, PayloadCodec type, byte[] payload) {
        var _ =
                new Decoded.Value(format, false, null, type.decode(ByteBuffer.wrap(payload)))
                        .text();
    }
}
