package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.JsonTrees;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Examines the values of `enum` and `const`.
@NullMarked
final class JsonValue {
    /// Beyond it, removing zeros can overflow the scale.
    private static final int SCALE_MAX = 1_000_000_000;

    private JsonValue() {}

    /// The parser has `double` only for NaN and the infinities.
    static boolean isFinite(JsonNode value) {
        return value.isNumber() && !value.isDouble();
    }

    /// Returns the values to which `enum` or `const` limits a schema, or null.
    static @Nullable List<JsonNode> listedIn(JsonNode schema) {
        return schema.has("const")
                ? List.of(schema.get("const"))
                : schema.has("enum") ? schema.get("enum").valueStream().toList() : null;
    }

    /// `number` means the numbers that are not integers.
    static String typeOf(JsonNode value, Deadline deadline) {
        deadline.step();
        if (isFinite(value)) {
            return value.isIntegralNumber() || stripped(value, deadline).scale() <= 0
                    ? "integer"
                    : "number";
        }
        return value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    /// Returns a text that only equal values share.
    static String canonicalText(JsonNode value, Deadline deadline) {
        var text =
                isFinite(value)
                        ? stripped(value, deadline).toString()
                        : value.isTextual()
                                ? '"' + value.textValue()
                                : JsonTrees.sorted(value).toString();
        deadline.step(1 + text.length() / 8);
        return text;
    }

    private static BigDecimal stripped(JsonNode value, Deadline deadline) {
        var number = value.decimalValue();
        deadline.step(number.precision());
        return Math.abs((long) number.scale()) > SCALE_MAX ? number : number.stripTrailingZeros();
    }
}
