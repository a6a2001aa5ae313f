package io.moldau.metadata.schema;

import com.google.protobuf.ByteString;
import io.moldau.proto.registry.Schema;
import io.moldau.proto.registry.SchemaType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/// A schema, which never changes. `Schema` in `registry.proto` describes its components.
@NullMarked
public record StoredSchema(
        int id,
        SchemaType type,
        String text,
        List<Reference> references,
        UUID guid,
        UUID digest,
        UUID normalizedDigest) {
    /// @param name as the schema's text spells it
    public record Reference(String name, SubjectVersion target) {}

    public static StoredSchema of(Schema proto) {
        return new StoredSchema(
                proto.getId(),
                proto.getType(),
                proto.getText(),
                proto.getReferencesList().stream()
                        .map(each ->
                                new Reference(
                                        each.getName(),
                                        new SubjectVersion(each.getSubject(), each.getVersion())))
                        .toList(),
                uuid(proto.getGuid()),
                uuid(proto.getDigest()),
                uuid(proto.getNormalizedDigest()));
    }

    public Schema toProto() {
        var proto =
                Schema.newBuilder()
                        .setId(id)
                        .setType(type)
                        .setText(text)
                        .setGuid(bytes(guid))
                        .setDigest(bytes(digest))
                        .setNormalizedDigest(bytes(normalizedDigest));
        for (var reference : references) {
            proto.addReferencesBuilder()
                    .setName(reference.name())
                    .setSubject(reference.target().subject())
                    .setVersion(reference.target().version());
        }
        return proto.build();
    }

    public StoredSchema withId(int newId) {
        return new StoredSchema(newId, type, text, references, guid, digest, normalizedDigest);
    }

    public boolean isSameAs(StoredSchema other, boolean normalizes) {
        return normalizes
                ? normalizedDigest.equals(other.normalizedDigest)
                : digest.equals(other.digest);
    }

    static UUID uuid(ByteString bytes) {
        var buffer = bytes.asReadOnlyByteBuffer();
        return bytes.size() == 16 ? new UUID(buffer.getLong(), buffer.getLong()) : new UUID(0, 0);
    }

    static ByteString bytes(UUID uuid) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(16)
                        .putLong(uuid.getMostSignificantBits())
                        .putLong(uuid.getLeastSignificantBits())
                        .flip());
    }
}
