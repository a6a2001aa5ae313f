package io.moldau.metadata.schema.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.DeleteVersions;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.RestoredSchemas;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Enforces the rules that involve several subjects: an ID has one schema, and a reference has a
/// target. The submitter checks the rules of one subject, such as compatibility, at a revision.
@NullMarked
public final class RegistryDecisions {
    /// The submitter must check its change again.
    public static final Errors STALE = Errors.INVALID_UPDATE_VERSION;

    /// An ID or a version has another schema.
    public static final Errors CONFLICT = Errors.DUPLICATE_RESOURCE;

    /// A schema refers to a version that would be deleted.
    public static final Errors REFERENCED = Errors.INVALID_CONFIG;

    private RegistryDecisions() {}

    public static Decision decide(RegistryChange change, ClusterImage image) {
        return switch (change.getKindCase()) {
            case SUBJECT -> change(change.getSubject(), image);
            case NEXT_ID -> reserve(change.getNextId(), image);
            case RESTORE -> restore(change.getRestore(), image);
            case KIND_NOT_SET -> invalid(image);
        };
    }

    private static Decision reserve(long nextId, ClusterImage image) {
        return Decision.done(
                SchemaIdDecisions.separate(
                        with(image.schemas().withCounters(nextId, 0), image),
                        IdRanges.containing(nextId - 1)));
    }

    private static Decision change(SubjectChange change, ClusterImage image) {
        var registry = image.schemas();
        var subject = registry.subject(change.getSubject());
        if (subject.revision() != change.getRevision()
                || registry.subject(SchemasImage.GLOBAL).revision() != change.getGlobalRevision()) {
            return stale(image);
        }
        return switch (change.getKindCase()) {
            case ADD -> add(change.getAdd(), subject, image);
            case DELETE -> delete(change.getDelete(), subject, image);
            case SETTINGS ->
                    Decision.done(
                            with(registry.withChanged(subject.with(change.getSettings())), image));
            case KIND_NOT_SET -> invalid(image);
        };
    }

    private static Decision add(AddVersion add, SubjectImage subject, ClusterImage image) {
        var registry = image.schemas();
        var schema = StoredSchema.of(add.getSchema());
        if (subject.name().equals(SchemasImage.GLOBAL)
                || add.getNumber() < 1
                || subject.version(add.getNumber()) != null
                || schema.id() < 0
                || schema.references().size() != add.getReferencedIdsCount()) {
            return invalid(image);
        }
        for (int i = 0; i < add.getReferencedIdsCount(); i++) {
            var target = registry.version(schema.references().get(i).target());
            if (target == null
                    || target.schemaId() != add.getReferencedIds(i)
                    || (target.deleted() && !add.getKeepsId())) {
                return stale(image);
            }
        }
        if (subject.versions().size() >= SubjectImage.VERSIONS_MAX) {
            return Decision.rejected(
                    image,
                    Errors.POLICY_VIOLATION,
                    "A subject can have %s versions. Delete old ones permanently."
                            .formatted(SubjectImage.VERSIONS_MAX));
        }
        long id =
                add.getKeepsId()
                        ? schema.id()
                        : registry.find(schema, add.getNormalizes())
                                .map(same -> (long) same.id())
                                .orElse(registry.newId());
        if (id > Integer.MAX_VALUE) {
            return Decision.rejected(
                    image, Errors.POLICY_VIOLATION, "All schema ids have been used.");
        }
        if (add.getKeepsId() && hasOther(registry, schema)) {
            return Decision.rejected(
                    image, CONFLICT, "The id %s belongs to another schema.".formatted(id));
        }
        if (add.getKeepsId() && !add.getReusesDeletedId() && hadOther(registry, schema)) {
            return Decision.rejected(
                    image,
                    CONFLICT,
                    "The id %s may have belonged to another schema that was permanently deleted, so its records would be decoded wrongly. If no record or client has that id, use 'moldau schemas import --reuse-deleted-ids', or register with force=true."
                            .formatted(id));
        }
        var version = new Version(add.getNumber(), (int) id, false, add.getTimeMs());
        var changed =
                registry.with(schema.withId((int) id)).withChanged(subject.plus(List.of(version)));
        if (!add.getKeepsId() && id == registry.ranges().next()) {
            changed = changed.with(registry.ranges().advanced(SchemaIdDecisions.seedOf(image)));
        }
        return Decision.accepted(
                avoiding(
                        add.getKeepsId() ? rangesOfNew(List.of(schema), registry) : List.of(),
                        with(changed, image)),
                new Outcome.SchemaRegistered(changed.schemaOf(version)));
    }

    /// The registry that has assigned a kept ID may assign the following ones too.
    private static List<Integer> rangesOfNew(List<StoredSchema> kept, SchemasImage registry) {
        return kept.stream()
                .filter(schema -> !registry.schemas().containsKey(schema.id()))
                .flatMap(schema -> IdRanges.containing(schema.id()).stream())
                .toList();
    }

    private static ClusterImage avoiding(List<Integer> ranges, ClusterImage image) {
        return ranges.isEmpty() ? image : SchemaIdDecisions.separate(image, ranges);
    }

    private static Decision delete(
            DeleteVersions delete, SubjectImage subject, ClusterImage image) {
        var numbers = Set.copyOf(delete.getNumbersList());
        var remaining = new ArrayList<Version>();
        for (var version : subject.versions()) {
            if (!numbers.contains(version.number())) {
                remaining.add(version);
                continue;
            }
            var name = new SubjectVersion(subject.name(), version.number());
            for (var user : image.schemas().versionsReferringTo(name, delete.getPermanent())) {
                if (!user.subject().equals(subject.name()) || !numbers.contains(user.version())) {
                    return Decision.rejected(
                            image,
                            REFERENCED,
                            "Another schema refers to %s. Delete that one first%s; the route referencedby lists it."
                                    .formatted(name, delete.getPermanent() ? ", permanently" : ""));
                }
            }
            if (!delete.getPermanent()) {
                remaining.add(
                        new Version(version.number(), version.schemaId(), true, version.timeMs()));
            }
        }
        var settings =
                delete.getClearsSettings() ? Settings.getDefaultInstance() : subject.settings();
        var changed =
                image.schemas().withChanged(subject.with(List.copyOf(remaining)).with(settings));
        for (var version : subject.versions()) {
            if (!changed.schemas().containsKey(version.schemaId())
                    && image.supports(FeatureLevel.SCHEMA_ID_RANGES)) {
                var schema = image.schemas().schemaOf(version);
                changed = changed.with(changed.deleted().plus(schema.id(), schema.digest()));
            }
        }
        return Decision.done(with(changed, image));
    }

    /// May be repeated.
    private static Decision restore(RestoredSchemas part, ClusterImage image) {
        var restore = image.backups().restore();
        if (restore == null || restore.getId() != part.getRestoreId()) {
            return stale(image);
        }
        var registry = image.schemas().withCounters(part.getNextId(), 0);
        if (image.supports(FeatureLevel.SCHEMA_ID_RANGES)) {
            registry = registry.with(registry.deleted().plus(part.getDeleted()));
        }
        var schemas = part.getSchemasList().stream().map(StoredSchema::of).toList();
        var ranges = new ArrayList<>(part.getTakenRangesList());
        ranges.addAll(rangesOfNew(schemas, registry));
        for (var schema : schemas) {
            if (hasOther(registry, schema) || hadOther(registry, schema)) {
                return Decision.rejected(
                        image,
                        CONFLICT,
                        "The id %s belongs to another schema.".formatted(schema.id()));
            }
            registry = registry.with(schema);
        }
        for (var proto : part.getSubjectsList()) {
            var added = SubjectImage.of(proto);
            var subject = registry.subject(added.name());
            var conflict = conflictOf(registry, added);
            if (conflict != null) {
                return Decision.rejected(
                        image, CONFLICT, "There is another schema in %s.".formatted(conflict));
            }
            registry =
                    registry.withChanged(
                            (subject.isEmpty() ? subject.with(added.settings()) : subject)
                                    .plus(added.versions()));
        }
        var loaded = registry;
        boolean isWhole =
                schemas.stream()
                                .flatMap(schema -> schema.references().stream())
                                .allMatch(reference -> loaded.version(reference.target()) != null)
                        && part.getSubjectsList().stream()
                                .flatMap(subject -> subject.getVersionsList().stream())
                                .allMatch(version ->
                                        loaded.schemas().containsKey(version.getSchemaId()));
        return isWhole ? Decision.done(avoiding(ranges, with(loaded, image))) : stale(image);
    }

    /// Returns true if the schema's ID belongs to a different one.
    public static boolean hasOther(SchemasImage registry, StoredSchema schema) {
        var existing = registry.schemas().get(schema.id());
        return existing != null && !existing.isSameAs(schema, false);
    }

    /// Returns true if the schema's ID is unused, but may have belonged to a different one.
    public static boolean hadOther(SchemasImage registry, StoredSchema schema) {
        return !registry.schemas().containsKey(schema.id()) && registry.deleted().hadOther(schema);
    }

    /// Returns a version of `added` that has another ID in the registry, or null.
    public static @Nullable SubjectVersion conflictOf(SchemasImage registry, SubjectImage added) {
        var subject = registry.subject(added.name());
        for (var version : added.versions()) {
            var existing = subject.version(version.number());
            if (existing != null && existing.schemaId() != version.schemaId()) {
                return new SubjectVersion(added.name(), version.number());
            }
        }
        return null;
    }

    private static ClusterImage with(SchemasImage changed, ClusterImage image) {
        return new ImageEdit(image).schemas(changed).build();
    }

    private static Decision stale(ClusterImage image) {
        return Decision.rejected(image, STALE, "The schemas have changed since the check.");
    }

    private static Decision invalid(ClusterImage image) {
        return Decision.rejected(
                image, Errors.INVALID_REQUEST, "The change of the schemas is invalid.");
    }
}
