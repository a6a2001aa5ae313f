package io.moldau.broker.registry.subject;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.format.avro.ParsedAvroSchema;
import io.moldau.broker.registry.format.json.ParsedJsonSchema;
import io.moldau.broker.registry.format.protobuf.ParsedProtobufSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.SequencedMap;
import org.jspecify.annotations.NullMarked;

/// Selects the parser for the type of a schema.
@NullMarked
public final class SchemaFormats {
    private SchemaFormats() {}

    /// @param references the texts of the schemas that it refers to, directly or not, by name. Each
    ///   follows those that it refers to.
    /// @throws InvalidSchemaException if the text or a reference is invalid
    public static ParsedSchema parse(
            SchemaType type,
            String text,
            SequencedMap<String, String> references,
            Deadline deadline) {
        deadline.check();
        try {
            return switch (type) {
                case AVRO -> ParsedAvroSchema.parse(text, references, deadline);
                case PROTOBUF -> ParsedProtobufSchema.parse(text, references, deadline);
                case JSON -> ParsedJsonSchema.parse(text, references, deadline);
                case UNRECOGNIZED ->
                        throw new InvalidSchemaException("The type of the schema is unknown.");
            };
        } catch (StackOverflowError tooDeep) {
            throw InvalidSchemaException.of("The schema is invalid", tooDeep);
        }
    }

    /// Returns false if a stored schema of the same type, whose digests differ, cannot have the
    /// fingerprint of `schema`. This takes much less time than parsing it with its references.
    public static boolean mayEqual(ParsedSchema schema, String storedText, Deadline deadline) {
        return switch (schema) {
            case ParsedAvroSchema avro -> avro.mayEqual(storedText, deadline);
            case ParsedProtobufSchema protobuf -> protobuf.mayEqual(storedText, deadline);
            default -> false;
        };
    }
}
