package io.moldau.broker.registry.subject;

import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.SchemaType;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A schema as a client sends it.
///
/// @param text empty for that of the latest version, whose type and references then apply too
/// @param references as the client has written them; the version -1 means the latest
/// @param normalizes whether the request itself asks for it, whatever the subject's setting
/// @param id kept in the mode IMPORT, as are `version` and `guid`
/// @param version [#LATEST] for the next one, unless the latest has the schema
@NullMarked
public record SchemaRequest(
        SchemaType type,
        String text,
        List<Reference> references,
        Contract contract,
        ClientLibrary client,
        boolean normalizes,
        @Nullable Integer id,
        @Nullable Integer version,
        @Nullable UUID guid) {
    /// Selects the latest version.
    public static final int LATEST = -1;

    SchemaRequest withText(String other) {
        return new SchemaRequest(
                type, other, references, contract, client, normalizes, id, version, guid);
    }

    /// Returns true for what a serializer sends, which knows no metadata and no rules.
    boolean hasOnlyText() {
        return id == null && version == null && contract.equals(Contract.getDefaultInstance());
    }

    /// Returns the number that the version must have.
    @Nullable Integer number() {
        return version == null || version == LATEST ? null : version;
    }
}
