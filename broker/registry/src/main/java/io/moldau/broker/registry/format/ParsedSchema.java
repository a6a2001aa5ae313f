package io.moldau.broker.registry.format;

import io.moldau.proto.registry.SchemaType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// A valid schema, with those that it refers to.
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

    SchemaType type();

    /// Returns the text that is stored. It is equal for spellings that differ in white space,
    /// comments or the way in which they name a type.
    String canonicalText();

    /// Returns a text that also ignores the order of declarations where it has no meaning.
    String normalizedText();

    /// Returns the text that a client's records follow if the client asks for normalization.
    default String textOfNormalizingClient() {
        return canonicalText();
    }

    /// Returns the schema in a `format` of Confluent's API, or empty if this type lacks it.
    default Optional<String> formatted(String format) {
        return Optional.empty();
    }

    /// Returns the canonical text with one declaration on each line.
    default String readableText() {
        return JsonTrees.indented(JsonTrees.parse(canonicalText()));
    }

    /// Applies the rules for a new schema that one from another registry need not meet.
    default void validate(Deadline deadline) {}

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
