package io.moldau.broker.registry.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.proto.registry.SchemaType;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// A schema, with those that it refers to. Parsing accepts whatever another registry may hold;
/// [#validate] has the rules for a new schema.
@NullMarked
public interface ParsedSchema {
    /// For the braces and brackets of a schema's text.
    int DEPTH_MAX = 200;

    /// For a namespace, a package or a base URI, of which the libraries keep a copy for each name.
    int NAME_CHARS_MAX = 500;

    static void checkNameLength(int chars) {
        if (chars > NAME_CHARS_MAX) {
            throw new InvalidSchemaException(
                    "A name is longer than %s characters.".formatted(NAME_CHARS_MAX));
        }
    }

    static UUID fingerprintOf(String text) {
        try {
            var bytes =
                    ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
            return new UUID(bytes.getLong(), bytes.getLong());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }

    SchemaType type();

    /// Returns the text from which the digest is calculated. It is equal for texts that differ in
    /// white space, comments or the way in which they name a type.
    String canonicalText();

    /// Returns a text that also ignores the order of declarations where it has no meaning.
    String normalizedText();

    /// Returns the text that the records of the client that sent this schema follow.
    ///
    /// @param normalizes whether the request itself asks for normalization. A client does not know
    ///   the setting of the subject.
    default String textOfClient(ClientLibrary client, boolean normalizes) {
        return canonicalText();
    }

    /// Returns the text to store if the schema is new. It is equivalent to [#textOfClient].
    default String storedText(ClientLibrary client, boolean normalizes) {
        return textOfClient(client, normalizes);
    }

    /// Returns the schema in a `format` of Confluent's API, or empty if this type lacks it.
    default Optional<String> formatted(String format) {
        return Optional.empty();
    }

    /// Returns the canonical text with one declaration on each line.
    default String readableText() {
        return JsonTrees.indented(JsonTrees.parse(canonicalText()));
    }

    /// Returns a value that two schemas of one type share if they count as equal, apart from their
    /// lists of references. Such schemas read every record alike. The value is never stored.
    default UUID fingerprint(boolean normalizes, Deadline deadline) {
        return fingerprintOf(normalizes ? normalizedText() : canonicalText());
    }

    /// Applies the rules for a new schema that one from another registry need not meet.
    ///
    /// @param isStrict the setting `validateNewSchemas`
    default void validate(boolean isStrict, Deadline deadline) {}

    /// Applies the further rules of the setting `validateFields`.
    default void validateFields() {}

    /// Rejects an invalid namespace, unless the subject's latest version has it too: changing it
    /// would rename the types.
    default void validateNamespaces(Supplier<Optional<ParsedSchema>> latest, Deadline deadline) {}

    /// Returns the title of a JSON Schema, after which a subject may be named.
    default Optional<String> title() {
        return Optional.empty();
    }

    /// Returns the names of the fields that are not nested in another field.
    default Set<String> topLevelFields() {
        return Set.of();
    }

    /// Like [#problemsReading], for the compatibility policy `LENIENT`.
    default List<Incompatibility> problemsReadingLeniently(ParsedSchema writer, Deadline deadline) {
        return problemsReading(writer, deadline);
    }

    /// Returns why this schema cannot read all data that was written with `writer`. Each type
    /// overrides this for writers of the same type.
    default List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return List.of(
                new Incompatibility(
                        "the schema",
                        "The reader has the type %s, and the writer %s."
                                .formatted(type(), writer.type())));
    }
}
