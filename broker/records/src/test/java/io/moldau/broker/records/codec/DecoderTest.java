package io.moldau.broker.records.codec;

import static io.moldau.broker.records.TestRecords.decoder;
import static io.moldau.broker.records.TestRecords.encoder;
import static io.moldau.broker.records.TestRecords.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.DoubleSerializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.UUIDSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DecoderTest {
    private static Decoded decode(DataFormat format, byte[] bytes) {
        return decoder(format).decode(ByteBuffer.wrap(bytes), new Header[0]);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 42, 123456789, 1798000000000L, -1})
    void guessesLongsWithoutASchemaId(long number) {
        assertThat(decode(DataFormat.AUTO, new LongSerializer().serialize("t", number)))
                .isEqualTo(new Decoded.Value(DataFormat.INT64, true, null, number));
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 19.99, -0.5, 2})
    void guessesDoubles(double number) {
        assertThat(decode(DataFormat.AUTO, new DoubleSerializer().serialize("t", number)))
                .isEqualTo(new Decoded.Value(DataFormat.FLOAT64, true, null, number));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "ab", "@abc", "@example", "sixteen letters!", "{\"a\":12}", "größer"})
    void leavesTextOfEverySizeAlone(String text) {
        assertThat(decode(DataFormat.AUTO, utf8(text))).isEqualTo(new Decoded.Plain());
    }

    @ParameterizedTest
    @CsvSource({
        "INT16, -2, fffe",
        "INT32, 2147483647, 7fffffff",
        "INT64, 9007199254740993, 0020000000000001",
        "FLOAT32, 0.1, 3dcccccd",
        "FLOAT64, -Infinity, fff0000000000000",
        "UUID, 00112233-4455-6677-8899-aabbccddeeff, 00112233445566778899aabbccddeeff",
        "HEX, 00ff, 00ff",
        "BASE64, /w==, ff",
        "JSON, [1.10], 5b312e31305d",
        "TEXT, ö, c3b6"
    })
    void encodesWhatItShows(DataFormat format, String text, String hex) {
        var bytes = HexFormat.of().parseHex(hex);

        assertThat(encoder(format).encodeText(text)).isEqualTo(bytes);
        assertThat(((Decoded.Value) decode(format, bytes)).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "INT32 | 2147483648",
                "INT64 | 1.000",
                "INT64 | 1.23457E+17",
                "FLOAT64 | 1,5",
                "FLOAT64 | 1d",
                "FLOAT32 | 1e39",
                "HEX | abc",
                "BASE64 | a-b",
                "UUID | 1-1-1-1-1"
            })
    void rejectsTextThatItWouldHaveToGuess(DataFormat format, String text) {
        assertThatThrownBy(() -> encoder(format).encodeText(text))
                .hasMessageContaining("'" + text + "'");
    }

    @Test
    void readsTheUuidsOfKafkasSerializer() {
        var id = new UUID(1, 2);

        assertThat(decode(DataFormat.UUID, new UUIDSerializer().serialize("t", id)))
                .isEqualTo(new Decoded.Value(DataFormat.UUID, false, null, id.toString()));
    }

    @Test
    void reportsDataOfAnotherSize() {
        assertThat(((Decoded.Failed) decode(DataFormat.INT64, utf8("12345"))).message())
                .isEqualTo("The format int64 needs 8 bytes, but there are 5.");
    }

    @Test
    void presentsASchemaIdWithoutARegistryAsAGuess() {
        var failed =
                (Decoded.Failed) decode(DataFormat.AUTO, HexFormat.of().parseHex("00000000070261"));

        assertThat(failed.isGuess()).isTrue();
        assertThat(failed.message()).contains("seems to name schema 7");
    }

    @Test
    void limitsTheNestingOfJson() {
        assertThat(((Decoded.Failed) decode(DataFormat.JSON, utf8("[".repeat(100_000)))).message())
                .contains("100 levels of nesting");
    }
}
