package io.moldau.broker.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void writesEachKindOfValue() {
        // given
        var object = new LinkedHashMap<String, Object>();
        object.put("name", "a \"b\"\\\n\t\u0001");
        object.put("count", 3L);
        object.put("ok", true);
        object.put("nothing", null);
        object.put("list", List.of(1, "x", Map.of()));
        object.put("rate", Double.NaN);

        // when
        var json = Json.of(object);

        // then
        assertThat(json)
                .isEqualTo(
                        "{\"name\":\"a \\\"b\\\"\\\\\\n\\t\\u0001\",\"count\":3,\"ok\":true,"
                                + "\"nothing\":null,\"list\":[1,\"x\",{}],\"rate\":null}");
    }

    @Test
    void writesNonFiniteNumbersAsNull() {
        assertThat(Json.of(List.of(Double.NEGATIVE_INFINITY, Float.NaN, 0.5f, 1e21)))
                .isEqualTo("[null,null,0.5,1.0E21]");
    }

    @Test
    void escapesUnpairedSurrogatesAndControlCharactersButNotSurrogatePairs() {
        var pair = Character.toString(0x1f600);

        var json = Json.of(Map.of("\udc00", "\ud800" + pair + "\u007f\u009b\u202e\ud800"));

        assertThat(json)
                .isEqualTo("{\"\\udc00\":\"\\ud800" + pair + "\\u007f\\u009b\\u202e\\ud800\"}");
    }

    /// Every string round-trips, and the output is valid UTF-8 even with unpaired surrogates.
    @Property(tries = 200)
    void roundTripsEveryString(@ForAll String text) {
        var json = Json.of(text);

        assertThat(read(json)).isEqualTo(text);
        assertThat(new String(json.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))
                .isEqualTo(json);
    }

    /// The repetitions move each character across the ends of the buffer and of its pieces.
    @Test
    void writesEveryCharacterAndNumberAsJacksonDoes() {
        var all = new StringBuilder();
        IntStream.range(0, 0x11000).forEach(all::appendCodePoint);
        var text = all + ("a" + Character.toString(0x10ffff)).repeat(3000);
        var expected = Json.generate(out -> out.writeString(text));

        assertThat(Json.of(text)).isEqualTo(expected);
        assertThat(Json.content(text).text()).isEqualTo(expected);
        for (long power = 1; power > 0; power *= 10) {
            for (long number : List.of(power - 1, power, -power, Long.MAX_VALUE, Long.MIN_VALUE)) {
                assertThat(Json.of(number)).isEqualTo(Long.toString(number));
            }
        }
    }

    /// A simple reference parser for the strings of RFC 8259.
    private static String read(String json) {
        var text = new StringBuilder();
        for (int i = 1; i < json.length() - 1; i++) {
            char c = json.charAt(i);
            assertThat(c).isNotIn('"', '\n').isGreaterThanOrEqualTo(' ');
            if (c != '\\') {
                text.append(c);
                continue;
            }
            char escape = json.charAt(++i);
            if (escape == 'u') {
                text.append((char) Integer.parseInt(json.substring(i + 1, i + 5), 16));
                i += 4;
            } else {
                int at = "\"\\nrtbf".indexOf(escape);
                assertThat(at).isNotNegative();
                text.append("\"\\\n\r\t\b\f".charAt(at));
            }
        }
        return text.toString();
    }
}
