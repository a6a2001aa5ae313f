package io.moldau.broker.registry.format.avro;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The rules for the names and defaults of a new schema.
@NullMarked
final class AvroRules {
    private static final Pattern NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{Nd}_]*");

    private AvroRules() {}

    /// @param isStrict whether defaults count too
    static void validate(Schema schema, boolean isStrict, Deadline deadline) {
        for (var type : namedTypes(schema, deadline)) {
            checkName(type.getName());
            if (type.getType() == Schema.Type.ENUM) {
                type.getEnumSymbols().forEach(AvroRules::checkName);
            } else if (type.getType() == Schema.Type.RECORD) {
                for (var field : type.getFields()) {
                    checkName(field.name());
                    if (isStrict) {
                        checkDefault(field, deadline);
                    }
                }
            }
            deadline.step(100);
        }
    }

    static Set<String> invalidNamespaces(Schema schema, Deadline deadline) {
        return namedTypes(schema, deadline).stream()
                .map(Schema::getNamespace)
                .filter(Objects::nonNull)
                .distinct()
                .filter(space -> !Stream.of(space.split("\\.")).allMatch(NAME.asMatchPredicate()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Collection<Schema> namedTypes(Schema schema, Deadline deadline) {
        var byName = new LinkedHashMap<String, Schema>();
        for (var pending = new ArrayDeque<>(List.of(schema)); !pending.isEmpty(); ) {
            deadline.step();
            var next = pending.remove();
            if (AvroCheck.isNamed(next) && byName.putIfAbsent(next.getFullName(), next) != null) {
                continue;
            }
            switch (next.getType()) {
                case RECORD -> next.getFields().forEach(field -> pending.add(field.schema()));
                case UNION -> pending.addAll(next.getTypes());
                case ARRAY -> pending.add(next.getElementType());
                case MAP -> pending.add(next.getValueType());
                default -> {}
            }
        }
        return byName.values();
    }

    private static void checkName(@Nullable String name) {
        if (name == null || !NAME.matcher(name).matches()) {
            throw new InvalidSchemaException(
                    "%s is not a valid name in Avro. Use letters, digits and underscores, and do not start with a digit."
                            .formatted(quote(name)));
        }
    }

    /// As in the library, any text passes for an enum.
    private static void checkDefault(Schema.Field field, Deadline deadline) {
        if (field.hasDefaultValue()
                && !new Defaults(false, deadline)
                        .isValue(Accessor.defaultValue(field), field.schema(), 0)) {
            throw new InvalidSchemaException(
                    "The default %s of the field %s is not a value of its type."
                            .formatted(quote(Accessor.defaultValue(field)), quote(field.name())));
        }
    }

    /// Returns true if a reader can use the field's default.
    static boolean hasUsableDefault(Schema.Field field, Deadline deadline) {
        return new Defaults(true, deadline)
                .isValue(Accessor.defaultValue(field), field.schema(), 0);
    }

    /// The library's validation of defaults can take exponential time, and cannot be stopped.
    private record Defaults(boolean checksSymbols, Deadline deadline) {
        boolean isValue(@Nullable JsonNode value, Schema type, int depth) {
            deadline.step();
            if (value == null || depth > ParsedSchema.DEPTH_MAX) {
                return false;
            }
            return switch (type.getType()) {
                case NULL -> value.isNull();
                case BOOLEAN -> value.isBoolean();
                case INT -> value.isIntegralNumber() && value.canConvertToInt();
                case LONG -> value.isIntegralNumber() && value.canConvertToLong();
                case FLOAT, DOUBLE -> value.isNumber();
                case STRING, BYTES, FIXED -> value.isTextual();
                case ENUM ->
                        value.isTextual()
                                && (!checksSymbols || type.hasEnumSymbol(value.textValue()));
                case ARRAY ->
                        value.isArray()
                                && value.valueStream()
                                        .allMatch(each ->
                                                isValue(each, type.getElementType(), depth + 1));
                case MAP ->
                        value.isObject()
                                && value.valueStream()
                                        .allMatch(each ->
                                                isValue(each, type.getValueType(), depth + 1));
                case UNION ->
                        type.getTypes().stream().anyMatch(branch -> isValue(value, branch, depth));
                case RECORD ->
                        value.isObject()
                                && type.getFields().stream()
                                        .allMatch(field ->
                                                isValue(
                                                        value.has(field.name())
                                                                ? value.get(field.name())
                                                                : Accessor.defaultValue(field),
                                                        field.schema(),
                                                        depth + 1));
            };
        }
    }
}
