package io.moldau.broker.registry.subject;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.registry.SchemaType;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Parses a schema together with all that it refers to.
@NullMarked
public final class References {
    private static final int COUNT_MAX = 200;
    private static final int CHARS_MAX = 4 << 20;

    private final SchemasImage registry;
    private final SequencedMap<String, String> texts = new LinkedHashMap<>();
    private final Set<String> visited = new HashSet<>();
    private long chars;

    private References(SchemasImage registry) {
        this.registry = registry;
    }

    public static ParsedSchema parse(
            StoredSchema schema, SchemasImage registry, Deadline deadline) {
        return parse(schema.type(), schema.text(), schema.references(), registry, deadline);
    }

    /// Returns empty for an imported schema that is invalid here.
    public static Optional<ParsedSchema> tryParse(
            StoredSchema schema, SchemasImage registry, Deadline deadline) {
        try {
            return Optional.of(parse(schema, registry, deadline));
        } catch (InvalidSchemaException | RegistryException _) {
            return Optional.empty();
        }
    }

    /// Returns the versions that a schema refers to directly.
    static List<Version> targets(StoredSchema schema, SchemasImage registry) {
        return schema.references().stream()
                .map(each -> Objects.requireNonNull(registry.version(each.target())))
                .toList();
    }

    static ParsedSchema parse(
            SchemaType type,
            String text,
            List<Reference> references,
            SchemasImage registry,
            Deadline deadline) {
        if (references.stream().map(Reference::name).distinct().count() < references.size()) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. Two references have the same name.");
        }
        var all = new References(registry);
        all.chars = text.length();
        all.add(type, references);
        return SchemaFormats.parse(type, text, all.texts, deadline);
    }

    /// Of two references with one name, the first counts, as in the clients.
    private void add(SchemaType type, List<Reference> references) {
        for (var reference : references) {
            if (!visited.add(reference.name())) {
                continue;
            }
            var schema =
                    registry.schemaOf(Objects.requireNonNull(registry.version(reference.target())));
            if (schema.type() != type) {
                throw RegistryError.INVALID_SCHEMA.with(
                        "Invalid schema. It has the type %s, but refers to %s, which has %s."
                                .formatted(type, reference.target(), schema.type()));
            }
            chars += schema.text().length() + reference.name().length();
            if (visited.size() > COUNT_MAX || chars > CHARS_MAX) {
                throw RegistryError.SCHEMA_TOO_LARGE.with(
                        "With all that it refers to, the schema exceeds the limit of %s references and %s characters."
                                .formatted(COUNT_MAX, CHARS_MAX));
            }
            add(type, schema.references());
            texts.put(reference.name(), schema.text());
        }
    }
}
