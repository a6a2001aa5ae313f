package io.moldau.metadata.schema.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.metadata.schema.TopicAssociation;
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

    /// A context that would be deleted has schemas.
    public static final Errors NOT_EMPTY = Errors.NON_EMPTY_GROUP;

    /// A subject that would have no version left is associated with a topic.
    public static final Errors ASSOCIATED = Errors.GROUP_SUBSCRIBED_TO_TOPIC;

    /// With more contexts, the IDs of a deleted one are not remembered.
    private static final int CONTEXTS_REMEMBERED_MAX = 1_000;

    private RegistryDecisions() {}

    public static Decision decide(RegistryChange change, ClusterImage image) {
        return switch (change.getKindCase()) {
            case SUBJECT -> change(change.getSubject(), image);
            case NEXT_ID -> reserve(change.getContext(), change.getNextId(), image);
            case DELETE_CONTEXT -> deleteContext(change.getDeleteContext(), image);
            case RESTORE -> restore(change.getRestore(), image);
            case KIND_NOT_SET -> invalid(image);
        };
    }

    private static Decision reserve(String context, long nextId, ClusterImage image) {
        return Decision.done(
                SchemaIdDecisions.separate(
                        with(image.schemas().withNextId(context, nextId), image),
                        IdRanges.containing(nextId - 1)));
    }

    private static Decision deleteContext(String prefix, ClusterImage image) {
        var registry = image.schemas();
        var context = registry.contexts().get(prefix);
        if (context == null) {
            return Decision.done(image);
        }
        if (context.schemas() > 0) {
            return Decision.rejected(
                    image,
                    NOT_EMPTY,
                    "The context '%s' has subjects. Delete them permanently first."
                            .formatted(Contexts.name(prefix)));
        }
        boolean remembers = registry.contexts().size() <= CONTEXTS_REMEMBERED_MAX;
        var changed = with(registry.withoutContext(prefix, remembers), image);
        // In a range, the context does not count from 1 again.
        return Decision.done(remembers ? changed : SchemaIdDecisions.separate(changed, List.of()));
    }

    private static Decision change(SubjectChange change, ClusterImage image) {
        var registry = image.schemas();
        var subject = registry.subject(change.getSubject());
        if (subject.revision() != change.getRevision()
                || registry.subject(Contexts.of(subject.name())).revision()
                        != change.getGlobalRevision()
                || registry.subject(Contexts.ROOT).revision() != change.getRootRevision()) {
            return stale(image);
        }
        return switch (change.getKindCase()) {
            case ADD ->
                    change.getAdd().getReplacesDeleted()
                            ? replace(change.getAdd(), subject, image)
                            : add(change.getAdd(), subject, image);
            case DELETE ->
                    change.getDelete().hasAssociation()
                            ? cascade(change.getDelete(), subject.name(), image)
                            : delete(change.getDelete(), subject, image);
            case SETTINGS -> alter(subject.with(change.getSettings()), image);
            case KIND_NOT_SET -> invalid(image);
        };
    }

    private static Decision alter(SubjectImage after, ClusterImage image) {
        var registry = image.schemas();
        var before = registry.subject(after.name()).associations();
        for (var added : after.associations()) {
            if (!before.contains(added)
                    && (registry.subject(added.subject()).latest() == null
                            || added.rival(registry).isPresent())) {
                return stale(image);
            }
        }
        return Decision.done(with(registry.withChanged(after), image));
    }

    private static Decision replace(AddVersion add, SubjectImage subject, ClusterImage image) {
        var registry = image.schemas();
        var old = subject.version(add.getNumber());
        var schema = StoredSchema.of(add.getSchema());
        if (old == null || !old.deleted() || !add.getKeepsId()) {
            return invalid(image);
        }
        if (old.key().equals(schema.key()) && !hasOther(registry, schema)) {
            var versions =
                    subject.versions().stream()
                            .map(each -> each.equals(old) ? old.withDeleted(false) : each)
                            .toList();
            return Decision.accepted(
                    with(registry.withChanged(subject.with(versions)), image),
                    new Outcome.SchemaRegistered(registry.schemaOf(old)));
        }
        var deletion = DeleteVersions.newBuilder().addNumbers(old.number()).setPermanent(true);
        var decision = delete(deletion.build(), subject, image);
        if (decision.outcome() instanceof Outcome.Accepted) {
            decision =
                    add(add, decision.image().schemas().subject(subject.name()), decision.image());
        }
        return decision.outcome() instanceof Outcome.Accepted
                ? decision
                : new Decision(image, decision.outcome());
    }

    private static Decision add(AddVersion add, SubjectImage subject, ClusterImage image) {
        var registry = image.schemas();
        var schema = StoredSchema.of(add.getSchema());
        if (Contexts.isContext(subject.name())
                || !schema.context().equals(Contexts.of(subject.name()))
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
                                .orElse(registry.newId(schema.context()));
        if (id > Integer.MAX_VALUE) {
            return Decision.rejected(
                    image, Errors.POLICY_VIOLATION, "All schema ids have been used.");
        }
        var conflict =
                add.getKeepsId() ? idConflictOf(registry, schema, add.getReusesDeletedId()) : null;
        if (conflict != null) {
            return Decision.rejected(image, CONFLICT, conflict);
        }
        var version =
                new Version(schema.context(), add.getNumber(), (int) id, false, add.getTimeMs());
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
    static List<Integer> rangesOfNew(List<StoredSchema> kept, SchemasImage registry) {
        return kept.stream()
                .filter(schema -> !registry.schemas().containsKey(schema.key()))
                .flatMap(schema -> IdRanges.containing(schema.id()).stream())
                .toList();
    }

    private static ClusterImage avoiding(List<Integer> ranges, ClusterImage image) {
        return ranges.isEmpty() ? image : SchemaIdDecisions.separate(image, ranges);
    }

    /// Removes an association and versions of its subject, or neither.
    private static Decision cascade(DeleteVersions delete, String subject, ClusterImage image) {
        var registry = image.schemas();
        var association =
                new TopicAssociation(delete.getAssociationHolder(), delete.getAssociation());
        if (!registry.associations().get(subject).contains(association)) {
            return stale(image);
        }
        var holder = registry.subject(association.holder());
        var without = registry.withChanged(holder.with(association.removedFrom(holder)));
        var decision = delete(delete, without.subject(subject), with(without, image));
        return decision.outcome() instanceof Outcome.Accepted
                ? decision
                : new Decision(image, decision.outcome());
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
                remaining.add(version.withDeleted(true));
            }
        }
        if (!image.schemas().associations().get(subject.name()).isEmpty()
                && subject.latest() != null
                && remaining.stream().allMatch(Version::deleted)) {
            return Decision.rejected(
                    image,
                    ASSOCIATED,
                    "Subject '%s' is associated with a topic. Delete the association first; the route /associations/subjects lists it."
                            .formatted(subject.name()));
        }
        var settings =
                delete.getClearsSettings()
                        ? Settings.newBuilder()
                                .addAllAssociations(subject.settings().getAssociationsList())
                                .build()
                        : subject.settings();
        var changed =
                image.schemas().withChanged(subject.with(List.copyOf(remaining)).with(settings));
        for (var version : subject.versions()) {
            if (!changed.schemas().containsKey(version.key())
                    && image.supports(FeatureLevel.SCHEMA_ID_RANGES)) {
                changed = changed.withDeleted(image.schemas().schemaOf(version));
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
            registry =
                    registry.with(registry.deleted().plus(part.getDeleted()))
                            .plus(part.getContextsList());
        }
        var schemas = part.getSchemasList().stream().map(StoredSchema::of).toList();
        var ranges = new ArrayList<>(part.getTakenRangesList());
        ranges.addAll(rangesOfNew(schemas, registry));
        for (var schema : schemas) {
            if (hasOther(registry, schema) || hadOther(registry, schema)) {
                return Decision.rejected(
                        image,
                        CONFLICT,
                        "The id %s belongs to another schema.".formatted(schema.key()));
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
                                .flatMap(subject -> SubjectImage.of(subject).versions().stream())
                                .allMatch(version -> loaded.schemas().containsKey(version.key()));
        return isWhole ? Decision.done(avoiding(ranges, with(loaded, image))) : stale(image);
    }

    /// Returns why the schema cannot keep its ID, or null.
    public static @Nullable String idConflictOf(
            SchemasImage registry, StoredSchema schema, boolean reusesDeletedId) {
        if (hasOther(registry, schema)) {
            return "The id %s belongs to another schema.".formatted(schema.key());
        }
        return reusesDeletedId || !hadOther(registry, schema)
                ? null
                : "The id %s may have belonged to another schema that was permanently deleted, so its records would be decoded wrongly. If no record or client has that id, use 'moldau schemas import --reuse-deleted-ids', or register with force=true."
                        .formatted(schema.key());
    }

    /// Returns true if the schema's ID belongs to a different one.
    public static boolean hasOther(SchemasImage registry, StoredSchema schema) {
        var existing = registry.schemas().get(schema.key());
        return existing != null && !existing.isSameAs(schema, false);
    }

    /// Returns true if the schema's ID is unused, but may have belonged to a different one.
    public static boolean hadOther(SchemasImage registry, StoredSchema schema) {
        return !registry.schemas().containsKey(schema.key())
                && registry.deleted(schema.context()).hadOther(schema);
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
