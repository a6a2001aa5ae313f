package io.moldau.metadata.schema;

import com.google.protobuf.ByteString;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.Schema;
import io.moldau.proto.registry.SchemaType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/// A schema, which never changes. `Schema` in `registry.proto` describes its components.
@NullMarked
public record StoredSchema(
        String context,
        int id,
        SchemaType type,
        String text,
        List<Reference> references,
        Contract contract,
        UUID guid,
        UUID digest,
        UUID normalizedDigest) {
    /// @param name as it appears in the schema's text
    /// @param subject as the client has written it, which may be without the target's context
    public record Reference(String name, String subject, SubjectVersion target) {
        public Reference(String name, SubjectVersion target) {
            this(name, target.subject(), target);
        }

        /// @param context that of the referring schema
        public static Reference in(String context, String name, String subject, int version) {
            var qualified = context.isEmpty() ? subject : Contexts.qualify(context, subject);
            return new Reference(name, subject, new SubjectVersion(qualified, version));
        }
    }

    public static StoredSchema of(Schema proto) {
        return new StoredSchema(
                proto.getContext(),
                proto.getId(),
                proto.getType(),
                proto.getText(),
                proto.getReferencesList().stream()
                        .map(each ->
                                Reference.in(
                                        proto.getContext(),
                                        each.getName(),
                                        each.getSubject(),
                                        each.getVersion()))
                        .toList(),
                proto.getContract(),
                uuid(proto.getGuid()),
                uuid(proto.getDigest()),
                uuid(proto.getNormalizedDigest()));
    }

    public SchemaId key() {
        return new SchemaId(context, id);
    }

    public boolean hasContract() {
        return contract.hasMetadata() || contract.hasRuleSet();
    }

    public Schema toProto() {
        var proto =
                Schema.newBuilder()
                        .setContext(context)
                        .setId(id)
                        .setType(type)
                        .setText(text)
                        .setGuid(bytes(guid))
                        .setDigest(bytes(digest))
                        .setNormalizedDigest(bytes(normalizedDigest));
        if (hasContract()) {
            proto.setContract(contract);
        }
        for (var reference : references) {
            proto.addReferencesBuilder()
                    .setName(reference.name())
                    .setSubject(reference.subject())
                    .setVersion(reference.target().version());
        }
        return proto.build();
    }

    public StoredSchema withId(int newId) {
        return new StoredSchema(
                context, newId, type, text, references, contract, guid, digest, normalizedDigest);
    }

    public boolean isSameAs(StoredSchema other, boolean normalizes) {
        return hasDigestOf(other, normalizes) && contract.equals(other.contract);
    }

    /// Ignores the references, which may have other numbers in another cluster.
    public boolean hasTextOf(StoredSchema other) {
        return type == other.type && text.equals(other.text) && contract.equals(other.contract);
    }

    /// Compares the types, the texts and the references.
    public boolean hasDigestOf(StoredSchema other, boolean normalizes) {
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
