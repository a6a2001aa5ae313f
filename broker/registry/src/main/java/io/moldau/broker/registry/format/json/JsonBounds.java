package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Compares the keywords of JSON Schema that contain no schema with those of one writer.
@NullMarked
final class JsonBounds {
    /// The suffixes of `min` and `max`, with the type that they apply to.
    private static final Map<String, String> SIZES =
            new TreeMap<>(Map.of("Length", "string", "Items", "array", "Properties", "object"));

    /// A remainder takes time in proportion to the exponents.
    private static final int SCALE_MAX = 400;

    /// @param value negated for a minimum, so that a lower one is always stricter
    private record Bound(BigDecimal value, boolean isExclusive) {
        static final Comparator<Bound> STRICTER_FIRST =
                Comparator.comparing(Bound::value).thenComparing(each -> !each.isExclusive());
    }

    private final JsonGuarantees writer;
    private final Deadline deadline;
    private final Map<String, Optional<Bound>> strictest = new HashMap<>();

    JsonBounds(JsonGuarantees writer, Deadline deadline) {
        this.writer = writer;
        this.deadline = deadline;
    }

    /// Returns the rules of one schema object of the reader that the writer may violate.
    List<String> violations(JsonNode reader) {
        var rules = new ArrayList<String>();
        var types = writer.types();
        checkValues(reader, rules);
        var stricter = new ArrayList<String>();
        SIZES.forEach((size, type) -> {
            if (types.contains(type)) {
                checkRange(reader, "min" + size, stricter);
                checkRange(reader, "max" + size, stricter);
            }
        });
        if (types.contains("integer") || types.contains("number")) {
            checkRange(reader, "minimum", stricter);
            checkRange(reader, "maximum", stricter);
            if (reader.has("multipleOf")
                    && Stream.concat(
                                    types.contains("number")
                                            ? Stream.empty()
                                            : Stream.of(BigDecimal.ONE),
                                    writer.all("multipleOf").map(JsonNode::decimalValue))
                            .noneMatch(step ->
                                    isMultiple(step, reader.get("multipleOf").decimalValue()))) {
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

    private void checkValues(JsonNode reader, List<String> rules) {
        // A schema can have both keywords.
        for (var keyword : List.of("const", "enum")) {
            if (reader.has(keyword)) {
                checkValues(
                        keyword.equals("const")
                                ? Stream.of(reader.get(keyword))
                                : reader.get(keyword).valueStream(),
                        rules);
            }
        }
    }

    private void checkValues(Stream<JsonNode> allowed, List<String> rules) {
        var known =
                allowed.map(each -> JsonValue.canonicalText(each, deadline))
                        .collect(Collectors.toSet());
        var missing =
                Stream.concat(writer.having("const"), writer.having("enum"))
                        .map(JsonValue::listedIn)
                        .filter(Objects::nonNull)
                        .map(values ->
                                values.stream()
                                        .filter(value ->
                                                writer.types()
                                                                .contains(
                                                                        JsonValue.typeOf(
                                                                                value, deadline))
                                                        && !known.contains(
                                                                JsonValue.canonicalText(
                                                                        value, deadline)))
                                        .toList())
                        .min(Comparator.comparingInt(List::size));
        if (missing.isEmpty()
                && !(writer.types().equals(Set.of("null")) && known.contains("null"))) {
            rules.add("The reader allows only listed values, and the writer others too.");
        } else if (missing.isPresent() && !missing.get().isEmpty()) {
            rules.add(
                    "The reader lacks the values %s, which the writer allows."
                            .formatted(
                                    quote(
                                            missing.get().stream()
                                                    .limit(Incompatibility.REPORTED_MAX)
                                                    .toList())));
        }
    }

    private void checkRange(JsonNode reader, String inclusive, List<String> stricter) {
        bounds(reader, inclusive)
                .forEach((keyword, bound) -> {
                    var written = strictest.computeIfAbsent(inclusive, this::strictestOfWriter);
                    if (written.isEmpty()
                            || Bound.STRICTER_FIRST.compare(written.get(), bound) > 0) {
                        stricter.add(keyword);
                    }
                });
    }

    private Optional<Bound> strictestOfWriter(String inclusive) {
        var declared =
                Stream.concat(writer.having(inclusive), writer.having(exclusiveOf(inclusive)))
                        .flatMap(each -> bounds(each, inclusive).values().stream());
        boolean isSize = inclusive.startsWith("min") && !inclusive.equals("minimum");
        return Stream.concat(
                        declared,
                        isSize ? Stream.of(new Bound(BigDecimal.ZERO, false)) : Stream.empty())
                .min(Bound.STRICTER_FIRST);
    }

    /// Sizes have no exclusive keyword.
    private static String exclusiveOf(String inclusive) {
        return switch (inclusive) {
            case "minimum" -> "exclusiveMinimum";
            case "maximum" -> "exclusiveMaximum";
            default -> inclusive;
        };
    }

    /// In draft 4, the exclusive keyword is a flag of the inclusive one.
    private static Map<String, Bound> bounds(JsonNode schema, String inclusive) {
        var bounds = new TreeMap<String, Bound>();
        var exclusive = exclusiveOf(inclusive);
        if (schema.path(exclusive).isNumber() && !exclusive.equals(inclusive)) {
            bounds.put(exclusive, bound(inclusive, schema.get(exclusive), true));
        }
        if (schema.has(inclusive)) {
            bounds.put(
                    inclusive,
                    bound(inclusive, schema.get(inclusive), schema.path(exclusive).booleanValue()));
        }
        return bounds;
    }

    private static Bound bound(String keyword, JsonNode value, boolean isExclusive) {
        return new Bound(
                keyword.startsWith("min") ? value.decimalValue().negate() : value.decimalValue(),
                isExclusive);
    }

    private boolean isMultiple(BigDecimal value, BigDecimal step) {
        long scales = Math.abs((long) value.scale() - step.scale());
        deadline.step(value.precision() + Math.min(scales, SCALE_MAX));
        // Only the difference of the exponents counts; they themselves can overflow.
        return value.compareTo(step) == 0
                || (scales <= SCALE_MAX
                        && new BigDecimal(value.unscaledValue(), value.scale() - step.scale())
                                        .remainder(new BigDecimal(step.unscaledValue()))
                                        .signum()
                                == 0);
    }
}
