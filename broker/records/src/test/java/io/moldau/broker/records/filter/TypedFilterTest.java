package io.moldau.broker.records.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.TestRecords;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.RecordPart;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedFilterTest {
    private static final String SCHEMA =
            """
            {"type": "record", "name": "R", "fields": [
              {"name": "id", "type": {"type": "bytes", "logicalType": "decimal", "precision": 19, "scale": 0}},
              {"name": "net", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}},
              {"name": "tax", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}},
              {"name": "opens", "type": {"type": "int", "logicalType": "time-millis"}},
              {"name": "none", "type": ["null", "long"]},
              {"name": "ref", "type": ["long", "string"]},
              {"name": "event", "type": ["long", {"type": "record", "name": "Paid", "fields": [{"name": "cents", "type": "long"}]}]},
              {"name": "codes", "type": ["long", {"type": "array", "items": "long"}]},
              {"name": "hash", "type": "bytes"},
              {"name": "share", "type": "float"},
              {"name": "limits", "type": {"type": "array", "items": "double"}}]}
            """;
    private static final String VALUE =
            """
            {"id": 1152921504606846977, "net": 0.10, "tax": 0.20, "at": "2026-01-31T00:00:00.500Z", "day": "2026-01-31",
             "opens": "09:30:00", "ref": {"long": 5}, "event": {"cents": 50}, "codes": [7],
             "hash": "AP8=", "share": 0.1, "limits": ["Infinity", "NaN"]}
            """;
    private static final String KEY =
            """
            {"at": "2026-01-31T01:00:00.500+01:00", "big": 100000000000000000001, "cents": 0.1}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    value.id == 1152921504606846976 || value.id in [1152921504606846976, 1.5] ; NoMatch
                    value.id == 1152921504606846977 && value.id > 1152921504606846976.5 ; Match
                    int(value.id) == 1152921504606846977 && value.id % 2 == 1 && -value.id < -1152921504606846976 ; Match
                    value.net + value.tax == 0.3 && value.net * 3.0 == 0.3 && value.tax / 2 == value.net ; Match
                    value.net == 0.1 && value.net < 0.10000000000000000001 && string(value.net) == '0.10' ; Match
                    '😀' != '' && value.net > -0.1 && value.net < 0.10000000000000000001 ; Match
                    value.share == 0.1 && value.share * 2.0 > 0.1 && value.share in [0.1] ; Match
                    value.at > '2026-01-31T00:00:00Z' && value.at == '2026-01-31T01:00:00.5+01:00' ; Match
                    value.at == timestamp('2026-01-31T00:00:00.500Z') && value.at > now - duration('1h') ; Match
                    value.at >= '2026-01' && value.at < '2026-02-01' && value.at.startsWith('2026-01-31T') ; Match
                    timestamp(value.at).getFullYear() == 2026 && value.at - value.day == duration('500ms') ; Match
                    value.day == '2026-01-31' && value.day < timestamp('2026-01-31T00:00:01Z') ; Match
                    value.opens == '09:30' && value.opens < '10:00:00' && value.opens > duration('9h') ; Match
                    value.at == 'yesterday' ; Undecided
                    value.at > 5 ; Undecided
                    value.none > 100 ; MissingField
                    !(value.none > 100) ; MissingField
                    value.none + 1 == 2 ; MissingField
                    value.none.startsWith('a') ; MissingField
                    size(value.none) > 0 ; MissingField
                    value.none.exists(x, x == 1) ; MissingField
                    value.none[0] == 1 ; MissingField
                    'a' in value.none ; MissingField
                    value.none ; MissingField
                    value.none && true ; MissingField
                    value.none > 100 || value.none == null ; Match
                    value.none != 100 && type(value.none) == null_type ; Match
                    value.ref == 5 && value.ref > 4 && value.ref.long == 5 && 'long' in value.ref && value.ref['long'] == 5 ; Match
                    value.event.cents == 50 && has(value.event.cents) && value.event['cents'] == 50 && value.event.Paid.cents == 50 ; Match
                    has(value.event.long) || has(value.event.other) || 7 in value.ref ; NoMatch
                    value.codes[0] == 7 && value.codes['array'][0] == 7 && 7 in value.codes && !(0 in value.codes) ; Match
                    value.codes[1] == 7 ; MissingField
                    has(value.none.a) ; MissingField
                    value.hash == b'\\x00\\xff' && value.hash == 'AP8=' && size(value.hash) == 2 ; Match
                    value.limits[0] > 1e300 && value.limits[1] == 'NaN' && !(value.limits[1] > 0) ; Match
                    value.limits.exists_one(x, x > 0) && !value.limits.all(x, x > 0) ; Match
                    (value.none == null ? value.id : 0) == 1152921504606846977 ; Match
                    key.at > '2026-01-31T00:00:00Z' && key.at < timestamp('2026-01-31T00:00:01Z') && key.at < '2026-01-31T00:00:01Z' ; Match
                    key.big > 1e20 && key.cents + 0.2 == 0.3 ; Match
                    9223372036854775807 + offset > 0 ; Undecided
                    """)
    void comparesTypedValuesExactly(String filter, String verdict) {
        var schema =
                SchemaParser.parse(
                        new SchemaSource(DataFormat.AVRO, SCHEMA, new LinkedHashMap<>()));
        var options = new CodecOptions(RecordPart.VALUE, DataFormat.AVRO, schema, false, null);
        var record =
                new RecordView(
                        new RecordView.Position("orders", 0, 1, 0),
                        ByteBuffer.wrap(TestRecords.utf8(KEY)),
                        ByteBuffer.wrap(Encoder.of(options, null).encodeText(VALUE)),
                        new Header[0],
                        new RecordView.Decoders(
                                TestRecords.decoder(DataFormat.AUTO), new Decoder(options, null)));

        var result =
                new RecordSelector(null, null, filter, Instant.parse("2026-01-31T00:30:00Z"))
                        .test(record);

        assertThat(result.getClass().getSimpleName())
                .as("%s: %s", filter, result)
                .isEqualTo(verdict);
    }
}
