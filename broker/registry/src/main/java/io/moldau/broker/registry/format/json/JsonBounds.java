package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.moldau.broker.registry.format.JsonTrees;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Compares the keywords of JSON Schema that contain no schema.
@NullMarked
final class JsonBounds {
    /// The suffixes of `min` and `max`, with the type that they apply to.
    private static final Map<String, String> SIZES =
            new TreeMap<>(Map.of("Length", "string", "Items", "array", "Properties", "object"));

    /// A remainder takes time in proportion to the exponents.
    private static final int SCALE_MAX = 400;

    /// @param value negated for a minimum, so that a lower one is always stricter
    private record Bound(BigDecimal value, boolean isExclusive) {
        boolean implies(Bound other) {
            int order = value.compareTo(other.value);
            return order < 0 || (order == 0 && (isExclusive || !other.isExclusive));
        }
    }

    private JsonBounds() {}

    /// Returns the rules of one schema object of the reader that the writer may violate.
    static List<String> violations(JsonNode reader, JsonConstraints writer) {
        var rules = new ArrayList<String>();
        var types = writer.types();
        checkValues(reader, writer, rules);
        var stricter = new ArrayList<String>();
        SIZES.forEach((size, type) -> {
            if (types.contains(type)) {
                checkSize(reader, "min" + size, writer, stricter);
                checkSize(reader, "max" + size, writer, stricter);
            }
        });
        if (types.contains("integer") || types.contains("number")) {
            checkRange(reader, "minimum", "exclusiveMinimum", writer, stricter);
            checkRange(reader, "maximum", "exclusiveMaximum", writer, stricter);
            var steps =
                    Stream.concat(
                            writer.all("multipleOf").map(JsonNode::decimalValue),
                            types.contains("number") ? Stream.empty() : Stream.of(BigDecimal.ONE));
            if (reader.has("multipleOf")
                    && steps.noneMatch(
                            step -> isMultiple(step, reader.get("multipleOf").decimalValue()))) {
                stricter.add("multipleOf");
            }
        }
        if (types.contains("string")
                && reader.has("pattern")
                && writer.all("pattern").noneMatch(reader.get("pattern")::equals)) {
            stricter.add("pattern");
        }
        if (types.contains("array")
                && reader.path("uniqueItems").asBoolean()
                && writer.all("uniqueItems").noneMatch(JsonNode::asBoolean)) {
            stricter.add("uniqueItems");
        }
        for (var keyword : stricter) {
            rules.add(
                    "The reader has %s: %s, which the writer's values may violate. A constraint can only be relaxed."
                            .formatted(keyword, quote(reader.get(keyword).asText())));
        }
        return rules;
    }

    private static void checkValues(JsonNode reader, JsonConstraints writer, List<String> rules) {
        var allowed = JsonConstraints.valuesOf(reader);
        if (allowed == null) {
            return;
        }
        var known = allowed.stream().map(JsonBounds::spelling).collect(Collectors.toSet());
        var missing =
                writer.keywords().stream()
                        .map(JsonConstraints::valuesOf)
                        .filter(Objects::nonNull)
                        .map(values ->
                                values.stream()
                                        .filter(value ->
                                                writer.types()
                                                                .contains(
                                                                        JsonConstraints.typeOf(
                                                                                value))
                                                        && !known.contains(spelling(value)))
                                        .toList())
                        .min(Comparator.comparingInt(List::size));
        if (missing.isEmpty() && !writer.types().equals(Set.of("null"))) {
            rules.add("The reader allows only listed values, and the writer others too.");
        } else if (missing.isPresent() && !missing.get().isEmpty()) {
            rules.add(
                    "The reader lacks the values %s, which the writer allows."
                            .formatted(quote(missing.get())));
        }
    }

    private static String spelling(JsonNode value) {
        return value.isNumber()
                ? value.decimalValue().stripTrailingZeros().toString()
                : JsonTrees.sorted(value).toString();
    }

    private static void checkSize(
            JsonNode reader, String keyword, JsonConstraints writer, List<String> stricter) {
        var sizes =
                Stream.concat(
                        writer.all(keyword),
                        keyword.startsWith("min")
                                ? Stream.of(JsonNodeFactory.instance.numberNode(0))
                                : Stream.empty());
        if (reader.has(keyword)
                && sizes.noneMatch(size ->
                        bound(keyword, size, false)
                                .implies(bound(keyword, reader.get(keyword), false)))) {
            stricter.add(keyword);
        }
    }

    private static void checkRange(
            JsonNode reader,
            String inclusive,
            String exclusive,
            JsonConstraints writer,
            List<String> stricter) {
        var written =
                writer.keywords().stream()
                        .flatMap(each -> bounds(each, inclusive, exclusive).values().stream())
                        .toList();
        bounds(reader, inclusive, exclusive)
                .forEach((keyword, bound) -> {
                    if (written.stream().noneMatch(each -> each.implies(bound))) {
                        stricter.add(keyword);
                    }
                });
    }

    /// In draft 4, the exclusive keyword is a flag of the inclusive one.
    private static Map<String, Bound> bounds(JsonNode schema, String inclusive, String exclusive) {
        var bounds = new TreeMap<String, Bound>();
        if (schema.has(inclusive)) {
            bounds.put(
                    inclusive,
                    bound(inclusive, schema.get(inclusive), schema.path(exclusive).booleanValue()));
        }
        if (schema.path(exclusive).isNumber()) {
            bounds.put(exclusive, bound(inclusive, schema.get(exclusive), true));
        }
        return bounds;
    }

    private static Bound bound(String keyword, JsonNode value, boolean isExclusive) {
        return new Bound(
                keyword.startsWith("min") ? value.decimalValue().negate() : value.decimalValue(),
                isExclusive);
    }

    private static boolean isMultiple(BigDecimal value, BigDecimal step) {
        return value.compareTo(step) == 0
                || (Math.abs((long) value.scale() - step.scale()) <= SCALE_MAX
                        && value.remainder(step).signum() == 0);
    }
}
