package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// A JSON Schema of the drafts 4 to 2020-12. Its canonical text has no white space.
///
/// Any JSON can be imported and looked up. Only validation and checks need a well-formed schema.
@NullMarked
public final class ParsedJsonSchema implements ParsedSchema {
    private final String canonicalText;
    private final JsonNode root;

    /// Throws [InvalidSchemaException] if the schema is malformed.
    private final Supplier<JsonReferences> references;

    private ParsedJsonSchema(
            String canonicalText, JsonNode root, Supplier<JsonReferences> references) {
        this.canonicalText = canonicalText;
        this.root = root;
        this.references = references;
    }

    public static ParsedJsonSchema parse(
            String text, SequencedMap<String, String> references, Deadline deadline) {
        JsonTrees.hold(text, deadline);
        var root = JsonTrees.parseSchema(text);
        var canonicalText = root.toString();
        deadline.check();
        var documents = new JsonDocuments(root, references, deadline);
        try {
            var resolved = new JsonReferences(documents, deadline);
            return new ParsedJsonSchema(canonicalText, root, () -> resolved);
        } catch (InvalidSchemaException malformed) {
            return new ParsedJsonSchema(
                    canonicalText,
                    root,
                    () -> {
                        throw malformed;
                    });
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String canonicalText() {
        return canonicalText;
    }

    @Override
    public Optional<String> title() {
        return Optional.ofNullable(root.path("title").textValue());
    }

    @Override
    public String normalizedText() {
        return JsonTrees.sorted(JsonTrees.parse(canonicalText)).toString();
    }

    @Override
    public void validate(boolean isStrict, Deadline deadline) {
        var _ = references.get();
    }

    @Override
    public Set<String> topLevelFields() {
        return root.path("properties")
                .propertyStream()
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return problems(writer, false, deadline);
    }

    @Override
    public List<Incompatibility> problemsReadingLeniently(ParsedSchema writer, Deadline deadline) {
        return problems(writer, true, deadline);
    }

    private List<Incompatibility> problems(
            ParsedSchema writer, boolean isLenient, Deadline deadline) {
        return writer instanceof ParsedJsonSchema json
                ? deadline.scoped(() ->
                        new JsonCheck(comparable(), json.comparable(), isLenient, deadline)
                                .run(root, json.root))
                : ParsedSchema.super.problemsReading(writer, deadline);
    }

    /// A new schema has been validated, so only an imported version can be malformed here.
    private JsonReferences comparable() {
        try {
            return references.get();
        } catch (InvalidSchemaException malformed) {
            throw new InvalidSchemaException(
                    "An imported version is malformed, so the two cannot be compared; register with force=true. "
                            + malformed.getMessage());
        }
    }
}
