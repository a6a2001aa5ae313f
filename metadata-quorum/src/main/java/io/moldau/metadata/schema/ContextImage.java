package io.moldau.metadata.schema;

import io.moldau.proto.registry.SchemaContext;
import org.jspecify.annotations.NullMarked;

/// The IDs of a context other than the default one.
///
/// @param nextId above every ID that a schema has had
/// @param schemas their number
/// @param isDeleted whether it is kept only so that it does not assign its IDs again
@NullMarked
public record ContextImage(long nextId, DeletedIds deleted, int schemas, boolean isDeleted) {
    static final ContextImage ABSENT = new ContextImage(1, DeletedIds.NONE, 0, true);

    /// Adds what a snapshot or a backup has.
    ContextImage plus(SchemaContext proto) {
        return new ContextImage(
                Math.max(nextId, proto.getNextId()),
                deleted.plus(proto.getDeleted()),
                schemas,
                isDeleted && proto.getIsDeleted());
    }

    public SchemaContext toProto(String prefix) {
        return SchemaContext.newBuilder()
                .setPrefix(prefix)
                .setNextId(nextId)
                .setDeleted(deleted.toProto())
                .setIsDeleted(isDeleted)
                .build();
    }

    /// @param added the change in the number of schemas
    ContextImage withSchemas(int added, long newNextId) {
        return new ContextImage(Math.max(nextId, newNextId), deleted, schemas + added, false);
    }

    ContextImage with(DeletedIds newDeleted) {
        return new ContextImage(nextId, newDeleted, schemas, isDeleted);
    }

    ContextImage toDeleted() {
        return new ContextImage(nextId, deleted.withoutDigests(), 0, true);
    }
}
