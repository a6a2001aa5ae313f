package io.moldau.broker.registry.format.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.records.schema.AvroParser;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.jspecify.annotations.NullMarked;

/// An Avro schema. Its canonical text is what Avro's library writes, with the types of references
/// as names. Avro's own "parsing canonical form" would drop defaults and logical types.
@NullMarked
public record ParsedAvroSchema(Schema schema, String canonicalText) implements ParsedSchema {
    /// For each call of the parser's `progress`. A use of a later type has a placeholder.
    private static final int TYPE_BYTES = 200;

    /// The library needs quadratic time for aliases whose hash codes collide.
    private static final int ALIASES_MAX = 1_000;

    @SuppressWarnings("deprecation") // No other method leaves out known types.
    public static ParsedAvroSchema parse(
            String text, SequencedMap<String, String> references, Deadline deadline) {
        var parser =
                new AvroParser(() -> {
                    // One definition may be compared with a large one of the same name.
                    deadline.step(100);
                    deadline.hold(TYPE_BYTES);
                });
        var known =
                references.values().stream()
                        .distinct()
                        .map(each -> parse(each, parser, deadline))
                        .toList();
        var schema = parse(text, parser, deadline);
        return new ParsedAvroSchema(schema, described(() -> schema.toString(known, false)));
    }

    private static Schema parse(String text, AvroParser parser, Deadline deadline) {
        JsonTrees.hold(text, deadline);
        deadline.hold(nameBytes(JsonTrees.parseWithComments(text), 0));
        deadline.check();
        return described(() -> parser.parse(text));
    }

    /// Lets the exceptions of the deadline and of the node's memory budget pass.
    private static <T> T described(Supplier<T> work) {
        try {
            return work.get();
        } catch (AvroRuntimeException
                | IllegalArgumentException
                | IllegalStateException
                | NullPointerException
                | ClassCastException
                | IndexOutOfBoundsException
                | UnsupportedOperationException invalid) {
            throw InvalidSchemaException.of("The Avro schema is invalid", invalid);
        }
    }

    /// Checks the lengths of names, and returns the memory for the copies of namespaces in them.
    /// The library also keeps the names of members, across requests.
    private static long nameBytes(JsonNode node, int namespaceChars) {
        if (node.isTextual()) {
            return 6L * namespaceChars;
        }
        int chars = namespaceChars;
        if (node.has("type")) {
            var name = node.path("name").asText();
            int declared = node.path("namespace").asText().length();
            ParsedSchema.checkNameLength(Math.max(name.length(), declared));
            if (node.path("aliases").size() > ALIASES_MAX) {
                throw new InvalidSchemaException(
                        "A type or field has more than %s aliases.".formatted(ALIASES_MAX));
            }
            chars = Math.max(chars, Math.max(declared, name.lastIndexOf('.')));
        }
        node.fieldNames().forEachRemaining(name -> ParsedSchema.checkNameLength(name.length()));
        long bytes = 0;
        for (var child : node) {
            bytes += nameBytes(child, chars);
        }
        return bytes;
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return writer instanceof ParsedAvroSchema avro
                ? deadline.scoped(() -> new AvroCheck(deadline).run(schema, avro.schema))
                : ParsedSchema.super.problemsReading(writer, deadline);
    }

    @Override
    public String normalizedText() {
        return JsonTrees.sorted(JsonTrees.parse(canonicalText)).toString();
    }

    /// Covers the types of references, because serializers send a schema with them inlined.
    @Override
    public UUID fingerprint(boolean normalizes, Deadline deadline) {
        return deadline.scoped(() -> fingerprintOfResolved(normalizes, deadline));
    }

    private UUID fingerprintOfResolved(boolean normalizes, Deadline deadline) {
        deadline.check();
        JsonNode tree;
        try {
            var text = resolvedText();
            JsonTrees.hold(text, deadline);
            tree = JsonTrees.parse(text);
        } catch (InvalidSchemaException _) {
            tree = JsonTrees.parse(canonicalText); // No request can be nested so deeply.
        }
        deadline.check();
        AvroNotation.unify(tree, normalizes);
        return ParsedSchema.fingerprintOf(JsonTrees.sorted(tree).toString());
    }

    /// Returns false if the other text has other types or fields, by their names.
    public boolean mayEqual(String text, Deadline deadline) {
        return deadline.scoped(() -> {
            deadline.step(text.length() / 16);
            JsonTrees.hold(text, deadline);
            JsonNode other;
            try {
                other = JsonTrees.parseWithComments(text);
            } catch (InvalidSchemaException _) {
                return false;
            }
            return AvroNotation.hasOutline(schema, other);
        });
    }

    @Override
    public Optional<String> formatted(String format) {
        return format.equals("resolved") ? Optional.of(resolvedText()) : Optional.empty();
    }

    private String resolvedText() {
        try {
            return schema.toString();
        } catch (AvroRuntimeException | StackOverflowError tooDeep) {
            throw InvalidSchemaException.of("The references cannot be resolved", tooDeep);
        }
    }

    @Override
    public void validate(boolean isStrict, Deadline deadline) {
        AvroRules.validate(schema, isStrict, deadline);
    }

    @Override
    public void validateNamespaces(Supplier<Optional<ParsedSchema>> latest, Deadline deadline) {
        var invalid = AvroRules.invalidNamespaces(schema, deadline);
        if (!invalid.isEmpty() && latest.get().orElse(null) instanceof ParsedAvroSchema avro) {
            invalid.removeAll(AvroRules.invalidNamespaces(avro.schema, deadline));
        }
        if (!invalid.isEmpty()) {
            throw new InvalidSchemaException(
                    "%s is not a valid namespace in Avro. Join valid names with dots, or set validateNewSchemas to false."
                            .formatted(CodecException.quote(invalid.iterator().next())));
        }
    }

    @Override
    public Set<String> topLevelFields() {
        return schema.getType() == Schema.Type.RECORD
                ? schema.getFields().stream().map(Schema.Field::name).collect(Collectors.toSet())
                : Set.of();
    }
}
