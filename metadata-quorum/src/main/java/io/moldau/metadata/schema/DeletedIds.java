package io.moldau.metadata.schema;

import io.moldau.proto.registry.DeletedSchemas;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;

/// The IDs of permanently deleted schemas, which records and the caches of clients may still have.
///
/// @param digests those of the highest IDs
/// @param forgottenEnd any other ID below this one may have had any schema
@NullMarked
public record DeletedIds(TreePMap<Integer, UUID> digests, int forgottenEnd) {
    public static final DeletedIds NONE = new DeletedIds(TreePMap.empty(), 0);

    static final int DIGESTS_MAX = 10_000;

    /// Returns true if the schema's ID may have belonged to a different one.
    public boolean hadOther(StoredSchema schema) {
        var digest = digests.get(schema.id());
        return digest == null ? schema.id() < forgottenEnd : !digest.equals(schema.digest());
    }

    public DeletedIds plus(int id, UUID digest) {
        var more = digests.plus(id, digest);
        return more.size() <= DIGESTS_MAX
                ? new DeletedIds(more, forgottenEnd)
                : new DeletedIds(
                        more.minusFirstEntry(), Math.max(forgottenEnd, more.firstKey() + 1));
    }

    public DeletedIds plus(DeletedSchemas proto) {
        var all = new DeletedIds(digests, Math.max(forgottenEnd, proto.getForgottenEnd()));
        for (var entry : proto.getEntriesList()) {
            all = all.plus(entry.getId(), StoredSchema.uuid(entry.getDigest()));
        }
        return all;
    }

    DeletedIds withoutDigests() {
        return digests.isEmpty()
                ? this
                : new DeletedIds(
                        TreePMap.empty(),
                        Math.max(
                                forgottenEnd,
                                Math.clamp(digests.lastKey() + 1L, 0, Integer.MAX_VALUE)));
    }

    public DeletedSchemas toProto() {
        var proto = DeletedSchemas.newBuilder().setForgottenEnd(forgottenEnd);
        digests.forEach((id, digest) ->
                proto.addEntriesBuilder().setId(id).setDigest(StoredSchema.bytes(digest)));
        return proto.build();
    }
}
