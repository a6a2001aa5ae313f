package io.moldau.broker.registry.format.avro;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An Avro schema. Its canonical text is what Avro's library writes, with the types of references
/// as names. Avro's own "parsing canonical form" would drop defaults and logical types.
@NullMarked
public record ParsedAvroSchema(Schema schema, String canonicalText) implements ParsedSchema {
    @SuppressWarnings({
        "deprecation",
        "CatchingUnchecked"
    }) // No other method leaves out known types.
    public static ParsedAvroSchema parse(String text, SequencedMap<String, String> references) {
        var tree = JsonTrees.parseWithComments(text);
        checkNameLengths(tree);
        // The library's validation of defaults can take exponential time; see `validate`.
        var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        try {
            var known = references.values().stream().distinct().map(parser::parse).toList();
            var schema = parser.parse(text);
            return new ParsedAvroSchema(schema, schema.toString(known, false));
        } catch (RuntimeException invalid) {
            var name = tree.has("type") ? tree.path("type") : tree;
            if (name.isTextual()
                    && String.valueOf(invalid.getMessage()).contains("UnresolvedSchema")) {
                throw new InvalidSchemaException(
                        "The Avro type %s is not defined. Add a reference to its subject."
                                .formatted(quote(name.asText())));
            }
            throw InvalidSchemaException.of("The Avro schema is invalid", invalid);
        }
    }

    private static void checkNameLengths(JsonNode node) {
        if (node.has("type")) {
            ParsedSchema.checkNameLength(
                    Math.max(
                            node.path("name").asText().length(),
                            node.path("namespace").asText().length()));
        }
        node.forEach(ParsedAvroSchema::checkNameLengths);
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return writer instanceof ParsedAvroSchema avro
                ? new AvroCheck(deadline).run(schema, avro.schema)
                : ParsedSchema.super.problemsReading(writer, deadline);
    }

    @Override
    public String normalizedText() {
        return JsonTrees.sorted(JsonTrees.parse(canonicalText)).toString();
    }

    @Override
    public Optional<String> formatted(String format) {
        try {
            return format.equals("resolved") ? Optional.of(schema.toString()) : Optional.empty();
        } catch (AvroRuntimeException | StackOverflowError tooDeep) {
            throw InvalidSchemaException.of("The references cannot be resolved", tooDeep);
        }
    }

    @Override
    public void validate(Deadline deadline) {
        var visited = new HashSet<String>();
        var pending = new ArrayDeque<>(List.of(schema));
        while (!pending.isEmpty()) {
            deadline.step();
            var next = pending.remove();
            if (AvroCheck.isNamed(next)) {
                if (!visited.add(next.getFullName())) {
                    continue;
                }
                checkName(next.getName());
            }
            switch (next.getType()) {
                case RECORD ->
                        next.getFields()
                                .forEach(field -> pending.add(checked(field, deadline).schema()));
                case ENUM -> next.getEnumSymbols().forEach(ParsedAvroSchema::checkName);
                case UNION -> pending.addAll(next.getTypes());
                case ARRAY -> pending.add(next.getElementType());
                case MAP -> pending.add(next.getValueType());
                default -> {}
            }
        }
    }

    private static void checkName(String name) {
        if (!name.matches("[\\p{L}_][\\p{L}\\p{Nd}_]*")) {
            throw new InvalidSchemaException(
                    "%s is not a valid name in Avro. Use letters, digits and underscores, and do not start with a digit."
                            .formatted(quote(name)));
        }
    }

    private static Schema.Field checked(Schema.Field field, Deadline deadline) {
        checkName(field.name());
        if (field.hasDefaultValue()
                && !isValue(Accessor.defaultValue(field), field.schema(), 0, deadline)) {
            throw new InvalidSchemaException(
                    "The default %s of the field %s is not a value of its type."
                            .formatted(quote(Accessor.defaultValue(field)), quote(field.name())));
        }
        return field;
    }

    private static boolean isValue(
            @Nullable JsonNode value, Schema type, int depth, Deadline deadline) {
        deadline.step();
        if (value == null || depth > DEPTH_MAX) {
            return false;
        }
        return switch (type.getType()) {
            case NULL -> value.isNull();
            case BOOLEAN -> value.isBoolean();
            case INT -> value.isIntegralNumber() && value.canConvertToInt();
            case LONG -> value.isIntegralNumber() && value.canConvertToLong();
            case FLOAT, DOUBLE -> value.isNumber();
            case STRING, BYTES, FIXED -> value.isTextual();
            case ENUM -> value.isTextual() && type.hasEnumSymbol(value.textValue());
            case ARRAY ->
                    value.isArray()
                            && value.valueStream()
                                    .allMatch(each ->
                                            isValue(
                                                    each,
                                                    type.getElementType(),
                                                    depth + 1,
                                                    deadline));
            case MAP ->
                    value.isObject()
                            && value.valueStream()
                                    .allMatch(each ->
                                            isValue(
                                                    each,
                                                    type.getValueType(),
                                                    depth + 1,
                                                    deadline));
            case UNION ->
                    type.getTypes().stream()
                            .anyMatch(branch -> isValue(value, branch, depth, deadline));
            case RECORD ->
                    value.isObject()
                            && type.getFields().stream()
                                    .allMatch(field ->
                                            isValue(
                                                    value.has(field.name())
                                                            ? value.get(field.name())
                                                            : Accessor.defaultValue(field),
                                                    field.schema(),
                                                    depth + 1,
                                                    deadline));
        };
    }
}
