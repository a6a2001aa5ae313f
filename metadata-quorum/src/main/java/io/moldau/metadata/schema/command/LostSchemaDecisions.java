package io.moldau.metadata.schema.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.DeletedIds;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.link.LostSchemas;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Adds the schemas that only the standby has to the primary. Each becomes the next version of its
/// subjects, soft deleted: it is found by its ID with their permissions, but is neither the latest
/// version nor a part of a compatibility check. May be repeated.
@NullMarked
public final class LostSchemaDecisions {
    private LostSchemaDecisions() {}

    /// Returns true if the primary lacks a schema because a client has deleted it permanently.
    ///
    /// @param isFailback whether an ID of which the primary knows nothing any more counts as lost
    public static boolean wasDeleted(StoredSchema schema, DeletedIds deleted, boolean isFailback) {
        var digest = deleted.digests().get(schema.id());
        return digest != null
                ? isOf(digest, schema)
                : !isFailback && schema.id() < deleted.forgottenEnd();
    }

    /// Returns true if the primary has deleted another schema with this ID.
    public static boolean hadOther(StoredSchema schema, DeletedIds deleted) {
        var digest = deleted.digests().get(schema.id());
        return digest != null && !isOf(digest, schema);
    }

    /// A kept schema whose references got other numbers has only the first half of its digest.
    private static boolean isOf(UUID digest, StoredSchema schema) {
        return digest.getMostSignificantBits() == schema.digest().getMostSignificantBits();
    }

    static Decision keep(LostSchemas lost, ClusterImage image) {
        var changed = image;
        for (var entry : lost.getEntriesList()) {
            var decision = keep(entry, lost.getIsFailback(), changed);
            if (decision.outcome() instanceof Outcome.Rejected) {
                return new Decision(image, decision.outcome());
            }
            changed = decision.image();
        }
        return Decision.done(changed);
    }

    private static Decision keep(LostSchemas.Entry entry, boolean isFailback, ClusterImage image) {
        var registry = image.schemas();
        var schema = StoredSchema.of(entry.getSchema());
        if (!isValid(entry, schema)) {
            return CopiedSchemaDecisions.invalid(image);
        }
        var existing = registry.schemas().get(schema.key());
        var deleted = registry.deleted(schema.context());
        boolean exists = existing != null && existing.hasTextOf(schema);
        if (!hasTargets(entry, schema, registry)
                || (!entry.getIsReferenced()
                        && (exists || wasDeleted(schema, deleted, isFailback)))) {
            return Decision.done(image);
        }
        // Only an import into one of the clusters can have given the ID to another schema.
        boolean isTaken = existing != null ? !exists : hadOther(schema, deleted);
        long id =
                isTaken
                        ? registry.find(schema, false)
                                .map(same -> (long) same.id())
                                .orElse(registry.newId(schema.context()))
                        : schema.id();
        var changed = registry.with(withUniqueGuid(schema, registry).withId((int) id));
        for (var name : entry.getSubjectsList()) {
            var subject = changed.subject(name);
            var versions = subject.versions();
            long number = versions.isEmpty() ? 1 : versions.getLast().number() + 1L;
            if (versions.stream().anyMatch(each -> each.schemaId() == id)) {
                continue;
            }
            if (versions.size() >= SubjectImage.VERSIONS_MAX
                    || Math.max(number, id) > Integer.MAX_VALUE) {
                return Decision.rejected(
                        image,
                        Errors.POLICY_VIOLATION,
                        "The subject '%s' has no room for the schema %s, which only the standby has. Delete old versions permanently."
                                .formatted(name, schema.key()));
            }
            var version =
                    new Version(schema.context(), (int) number, (int) id, true, entry.getTimeMs());
            changed = changed.withChanged(subject.plus(List.of(version)));
        }
        if (isTaken && id == registry.ranges().next()) {
            changed = changed.with(registry.ranges().advanced(SchemaIdDecisions.seedOf(image)));
        }
        var ranges =
                isTaken
                        ? List.<Integer>of()
                        : RegistryDecisions.rangesOfNew(List.of(schema), registry);
        return Decision.done(CopiedSchemaDecisions.with(changed, ranges, image));
    }

    private static boolean isValid(LostSchemas.Entry entry, StoredSchema schema) {
        return schema.id() >= 0
                && entry.getSubjectsCount() > 0
                && entry.getSubjectsList().stream()
                        .allMatch(name ->
                                !Contexts.isContext(name)
                                        && Contexts.of(name).equals(schema.context()))
                && entry.getReferencedIdsCount() == schema.references().size();
    }

    /// A client may have deleted or replaced one since the standby has read it.
    private static boolean hasTargets(
            LostSchemas.Entry entry, StoredSchema schema, SchemasImage registry) {
        for (int i = 0; i < entry.getReferencedIdsCount(); i++) {
            var target = registry.version(schema.references().get(i).target());
            if (target == null || target.schemaId() != entry.getReferencedIds(i)) {
                return false;
            }
        }
        return true;
    }

    /// A GUID depends on the numbers of the referenced versions, not on their schemas, so both
    /// clusters can have given it to different schemas. It keeps its meaning in the primary.
    private static StoredSchema withUniqueGuid(StoredSchema schema, SchemasImage registry) {
        boolean isTaken =
                registry.idsByGuid().get(schema.guid()).stream()
                        .map(id -> Objects.requireNonNull(registry.schemas().get(id)))
                        .anyMatch(other -> !other.isSameAs(schema, false));
        var proto = schema.toProto();
        return isTaken
                ? StoredSchema.of(proto.toBuilder().setGuid(proto.getDigest()).build())
                : schema;
    }
}
