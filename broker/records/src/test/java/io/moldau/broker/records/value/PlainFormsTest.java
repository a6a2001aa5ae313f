package io.moldau.broker.records.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The usual forms of numbers and times are read without patterns. A leading space selects the
/// patterns and changes no result.
class PlainFormsTest {
    private static Object result(Function<String, Object> parser, String text) {
        try {
            return parser.apply(text);
        } catch (CodecException _) {
            return "rejected";
        }
    }

    private static void assertSameResults(Function<String, Object> parser, String texts) {
        for (var text : texts.split(" ", -1)) {
            assertThat(result(parser, text)).as(text).isEqualTo(result(parser, " " + text));
        }
    }

    @Test
    void numbers() {
        List<Function<String, Object>> parsers =
                List.of(
                        text -> Numbers.parseInteger(text, Short.SIZE),
                        text -> Numbers.parseInteger(text, Long.SIZE),
                        Numbers::toDouble,
                        Numbers::toFloat,
                        text -> Cells.number(new UntypedText(text, true)),
                        text -> Cells.integer(new UntypedText(text)));
        for (var parser : parsers) {
            assertSameResults(
                    parser,
                    " - . -. 0 -0 007 1. .5 -.5 1.0 -1.000 1.234 1234.567 1.2.3 1-2 1d 32767 32768 -32768"
                            + " -32769 999999999999999999 9223372036854775808 1"
                            + "0".repeat(39));
        }
    }

    @Test
    void times() {
        assertSameResults(
                text -> Times.parse(TimeValue.Kind.TIMESTAMP, text),
                "2026-01-31T12:34:56Z 1969-12-31T23:59:59.9Z 0000-01-01T00:00:00.123456789Z"
                        + " 2026-01-31T12:34:56.Z 2026-01-31T12:34:56.1234567890Z 2026-02-30T00:00:00Z"
                        + " 2026-01-31T24:00:00Z 2026-01-31T23:59:60Z 2026-01-31T12:34:56,5Z 2026-01-31T12:34:56");
    }
}
