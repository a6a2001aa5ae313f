package io.moldau.broker.records.file;

import static io.moldau.broker.records.TestRecords.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.TestRecords;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Cells of a table that is separated by semicolons. A type in capitals is one of Protobuf.
class CellsTest {
    private static String read(String type, String cell) throws IOException {
        boolean isAvro = Character.isLowerCase(type.charAt(0));
        var avro =
                switch (type) {
                    case "decimal" ->
                            "{'type': 'bytes', 'logicalType': 'decimal', 'precision': 20, 'scale': 2}";
                    case "date", "time-millis" ->
                            "{'type': 'int', 'logicalType': '%s'}".formatted(type);
                    case "timestamp-millis", "local-timestamp-millis" ->
                            "{'type': 'long', 'logicalType': '%s'}".formatted(type);
                    case "array" -> "{'type': 'array', 'items': 'int'}";
                    default -> "'" + type + "'";
                };
        var text =
                isAvro
                        ? "{'type': 'record', 'name': 'R', 'fields': [{'name': 'id', 'type': 'int'}, {'name': 'f', 'type': %s}]}"
                                .formatted(avro)
                        : "syntax = 'proto3'; import 'google/protobuf/timestamp.proto'; message R { int32 id = 1; %s f = 2; }"
                                .formatted(
                                        type.equals("TIMESTAMP")
                                                ? "google.protobuf.Timestamp"
                                                : type.toLowerCase(Locale.ROOT));
        var format = isAvro ? DataFormat.AVRO : DataFormat.PROTOBUF;
        var schema =
                SchemaParser.parse(
                        new SchemaSource(format, text.replace('\'', '"'), new LinkedHashMap<>()));
        var encoders =
                new InputRecord.Encoders(
                        TestRecords.encoder(DataFormat.AUTO),
                        Encoder.of(
                                new CodecOptions(RecordPart.VALUE, format, schema, false, null),
                                null));
        var value =
                new CsvRowReader(
                                new ByteArrayInputStream(utf8("id;f\n1;" + cell)),
                                null,
                                null,
                                encoders)
                        .next()
                        .value();
        return Json.of(((Map<?, ?>) schema.type(null).decode(ByteBuffer.wrap(value))).get("f"))
                .replace("\"", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    decimal | 1.234,50 | 1234.50
                    decimal | 1,234.50 | 1234.50
                    decimal | 1'234.5 | 1234.50
                    decimal | −12,5 | -12.50
                    decimal | 1.23450E+03 | 1234.50
                    double | 0,125 | 0.125
                    long | 1 234 567 | 1234567
                    long | 12.00 | 12
                    boolean | TRUE | true
                    date | 20260131 | 2026-01-31
                    date | 31.01.2026 | 2026-01-31
                    date | 1/31/2026 | 2026-01-31
                    date | 31-Jan-2026 | 2026-01-31
                    date | January 31, 2026 | 2026-01-31
                    date | 2026/01/31 00:00:00 | 2026-01-31
                    time-millis | 12:30 AM | 00:30:00
                    timestamp-millis | 2026-01-31 13:00:00.5+01 | 2026-01-31T12:00:00.500Z
                    timestamp-millis | 2026-01-31 12:00 UTC | 2026-01-31T12:00:00Z
                    local-timestamp-millis | 2026-01-31 12:00 | 2026-01-31T12:00:00
                    array | [1, 2] | [1,2]
                    BOOL | TRUE | true
                    DOUBLE | 12,5 | 12.5
                    DOUBLE | -0.0 | -0.0
                    TIMESTAMP | 2026-01-31 12:00:00Z | 2026-01-31T12:00:00Z
                    """)
    void readsACellThatHasOneMeaning(String type, String cell, String value) throws IOException {
        assertThat(read(type, cell)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    decimal | 1.000 | may group thousands
                    double | 1.234 | may group thousands
                    long | 1,234 | may group thousands
                    decimal | 1.23457E+17 | a spreadsheet may have shortened it
                    float | 1e-60 | too small
                    date | 01/02/2026 | the day or the month may be first
                    date | 46053 | not a valid date
                    date | 2026-01-31 12:00 | not a valid date
                    time-millis | 1200 | not a valid time of day
                    timestamp-millis | 202601311200 | would be 1976
                    timestamp-millis | 2026-01-31 12:00 | a time with its zone
                    timestamp-millis | 2026-01-31T12:00:00.0001Z | more precise
                    local-timestamp-millis | 2026-01-31T12:00Z | without a zone
                    DOUBLE | 1.234 | may group thousands
                    UINT32 | -1 | without a sign
                    """)
    void refusesACellWithItsFieldAndCause(String type, String cell, String cause) {
        assertThatThrownBy(() -> read(type, cell))
                .hasMessageStartingWith("Field 'f': ")
                .hasMessageContaining(cause);
    }
}
