package io.moldau.metadata.schema;

import io.moldau.metadata.collection.HashTrie;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.RegistryState;
import io.moldau.proto.registry.SchemaContext;
import io.moldau.proto.registry.Settings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The state of the schema registry. A schema exists as long as a version has it.
///
/// @param nextId above every ID that a schema of the default context has had
/// @param deleted those of the default context
/// @param contexts the others, by their prefixes
/// @param revision the number of changes
/// @param entries the number of versions; a subject that has only settings counts as one, and so
///   does a context
/// @param uses the versions that have a schema, by its ID
/// @param referrers the IDs of the schemas that refer to a version
/// @param associations those of a subject, which the settings of other subjects hold
@NullMarked
public record SchemasImage(
        long nextId,
        IdRanges ranges,
        DeletedIds deleted,
        TreePMap<String, ContextImage> contexts,
        long revision,
        int entries,
        HashTrie<SchemaId, StoredSchema> schemas,
        HashTrie<String, SubjectImage> subjects,
        SetIndex<SchemaId, SubjectVersion> uses,
        SetIndex<SubjectVersion, SchemaId> referrers,
        SetIndex<UUID, SchemaId> idsByGuid,
        SetIndex<UUID, SchemaId> idsByNormalizedDigest,
        SetIndex<String, TopicAssociation> associations) {
    public static final SchemasImage EMPTY =
            new SchemasImage(
                    1,
                    IdRanges.NONE,
                    DeletedIds.NONE,
                    TreePMap.empty(),
                    0,
                    0,
                    HashTrie.empty(),
                    HashTrie.empty(),
                    SetIndex.empty(),
                    SetIndex.empty(),
                    SetIndex.empty(),
                    SetIndex.empty(),
                    SetIndex.empty());

    /// The name of the subject that has the settings of the default context.
    public static final String GLOBAL = "";

    /// The IDs that a restored or recovered cluster skips, because the old one may have assigned
    /// them. Since feature level 20, it takes one of the [IdRanges] too.
    public static final int ID_INCREMENT = 1_000_000;

    /// Returns an empty subject if there is none.
    public SubjectImage subject(String name) {
        var subject = subjects.get(name);
        return subject != null
                ? subject
                : new SubjectImage(name, 0, Settings.getDefaultInstance(), List.of());
    }

    public SubjectImage.@Nullable Version version(SubjectVersion name) {
        return subject(name.subject()).version(name.version());
    }

    public StoredSchema schemaOf(SubjectImage.Version version) {
        return Objects.requireNonNull(schemas.get(version.key()));
    }

    public @Nullable StoredSchema schema(String context, int id) {
        return schemas.get(new SchemaId(context, id));
    }

    /// Returns true if a version of the subject that is not deleted has this ID.
    public boolean isLiveIn(String name, SchemaId id) {
        var subject = subject(name);
        var used = uses.get(id);
        // A subject can have thousands of versions, and a schema thousands of subjects.
        if (used.size() <= subject.versions().size()) {
            for (var use : used) {
                if (use.subject().equals(name) && !Objects.requireNonNull(version(use)).deleted()) {
                    return true;
                }
            }
            return false;
        }
        return Contexts.of(name).equals(id.context())
                && subject.versions().stream()
                        .anyMatch(version -> version.schemaId() == id.id() && !version.deleted());
    }

    /// Returns the subject that `subject` is an alias of, or else `subject`. An alias of that one
    /// is not followed.
    public String resolveAlias(String subject) {
        var image = subjects.get(subject);
        return image == null || image.settings().getAlias().isEmpty() || Contexts.isContext(subject)
                ? subject
                : Contexts.qualify(Contexts.of(subject), image.settings().getAlias());
    }

    /// Returns the subjects that serializers use in place of `TOPIC-key` or `TOPIC-value` of any
    /// context.
    public Stream<String> associatedWith(String subject) {
        return subject(Contexts.nameIn(subject)).associations().stream()
                .map(TopicAssociation::subject);
    }

    public Stream<TopicAssociation> allAssociations() {
        return associations.sets().values().stream().flatMap(Set::stream);
    }

    /// Returns the prefixes of the contexts other than the default one, in order.
    public Stream<String> otherContexts() {
        return contexts.entrySet().stream()
                .filter(each -> !each.getValue().isDeleted())
                .map(Map.Entry::getKey);
    }

    private ContextImage context(String prefix) {
        return contexts.getOrDefault(prefix, ContextImage.ABSENT);
    }

    public long nextId(String context) {
        return context.isEmpty() ? nextId : context(context).nextId();
    }

    public DeletedIds deleted(String context) {
        return context.isEmpty() ? deleted : context(context).deleted();
    }

    /// Returns the equal schema with the lowest ID in the same context.
    public Optional<StoredSchema> find(StoredSchema schema, boolean normalizes) {
        return idsByNormalizedDigest.get(schema.normalizedDigest()).stream()
                .filter(id -> id.context().equals(schema.context()))
                .map(id -> Objects.requireNonNull(schemas.get(id)))
                .filter(each -> each.isSameAs(schema, normalizes))
                .min(Comparator.comparingInt(StoredSchema::id));
    }

    /// Returns the versions whose schemas refer to `target`, in order.
    public List<SubjectVersion> versionsReferringTo(SubjectVersion target, boolean withDeleted) {
        return referrers.get(target).stream()
                .flatMap(id -> uses.get(id).stream())
                .filter(use -> withDeleted || !Objects.requireNonNull(version(use)).deleted())
                .sorted(SubjectVersion.ORDER)
                .toList();
    }

    /// Returns the settings that apply to a subject or a context. The level, the mode and
    /// `normalize` are set, each from the nearest of the subject, its context and [Contexts#ROOT]
    /// that has it. As in Confluent's registry, the nearest with any configuration has all others.
    public Settings effectiveSettings(String name) {
        var inherited =
                Settings.newBuilder()
                        .setCompatibility(Compatibility.BACKWARD)
                        .setMode(Mode.READWRITE)
                        .setNormalize(false);
        var nearest = Settings.getDefaultInstance();
        for (var scope :
                List.of(subject(Contexts.ROOT), subject(Contexts.of(name)), subject(name))) {
            var own = scope.settings();
            if (own.hasCompatibility()) {
                inherited.setCompatibility(own.getCompatibility());
            }
            if (own.hasNormalize()) {
                inherited.setNormalize(own.getNormalize());
            }
            if (own.hasMode() && inherited.getMode() != Mode.READONLY_OVERRIDE) {
                inherited.setMode(own.getMode());
            }
            if (scope.hasConfig()) {
                nearest = own;
            }
        }
        return nearest.toBuilder().mergeFrom(inherited.build()).build();
    }

    /// Returns the ID that a new schema gets. All contexts share the cluster's range.
    public long newId(String context) {
        return ranges.hasOwn() ? ranges.next() : nextId(context);
    }

    /// Returns everything but the schemas and the subjects.
    public RegistryState state() {
        var state =
                RegistryState.newBuilder()
                        .setNextId(nextId)
                        .setRevision(revision)
                        .setNextOwnId(ranges.next())
                        .addAllTakenRanges(ranges.taken());
        if (!contexts.isEmpty()) {
            contexts.forEach((prefix, context) -> state.addContexts(context.toProto(prefix)));
        }
        return (deleted.equals(DeletedIds.NONE) ? state : state.setDeleted(deleted.toProto()))
                .build();
    }

    public SchemasImage with(RegistryState state) {
        return withCounters(state.getNextId(), state.getRevision())
                .with(new IdRanges(state.getNextOwnId(), TreePSet.from(state.getTakenRangesList())))
                .with(DeletedIds.NONE.plus(state.getDeleted()))
                .plus(state.getContextsList());
    }

    /// Adds the contexts of a snapshot or a backup.
    public SchemasImage plus(List<SchemaContext> added) {
        var changed = this;
        for (var each : added) {
            changed = changed.with(each.getPrefix(), changed.context(each.getPrefix()).plus(each));
        }
        return changed;
    }

    /// Takes the state of a context from a pair's primary. The next ID does not decrease, and a
    /// context with schemas is not deleted.
    public SchemasImage withCopied(SchemaContext copy) {
        var newDeleted = DeletedIds.NONE.plus(copy.getDeleted());
        if (copy.getPrefix().isEmpty()) {
            return with(newDeleted).withCounters(copy.getNextId(), 0);
        }
        var own = context(copy.getPrefix());
        return with(
                copy.getPrefix(),
                new ContextImage(
                        Math.max(own.nextId(), copy.getNextId()),
                        newDeleted,
                        own.schemas(),
                        copy.getIsDeleted() && own.schemas() == 0));
    }

    public SchemasImage with(IdRanges newRanges) {
        return with(newRanges, deleted, contexts, entries);
    }

    public SchemasImage with(DeletedIds newDeleted) {
        return with(ranges, newDeleted, contexts, entries);
    }

    /// Remembers the ID of a schema that was deleted permanently.
    public SchemasImage withDeleted(StoredSchema schema) {
        var prefix = schema.context();
        var more = deleted(prefix).plus(schema.id(), schema.digest());
        return prefix.isEmpty() ? with(more) : with(prefix, context(prefix).with(more));
    }

    /// The ID does not decrease.
    public SchemasImage withNextId(String context, long id) {
        return withSchemas(context, 0, id);
    }

    private SchemasImage withSchemas(String context, int added, long newNextId) {
        return context.isEmpty()
                ? withCounters(newNextId, 0)
                : with(context, context(context).withSchemas(added, newNextId));
    }

    /// @param remembersIds whether the context continues after its last ID if it is used again
    public SchemasImage withoutContext(String prefix, boolean remembersIds) {
        return with(prefix, remembersIds ? context(prefix).toDeleted() : ContextImage.ABSENT);
    }

    private SchemasImage with(String prefix, ContextImage after) {
        return with(
                ranges,
                deleted,
                after.equals(ContextImage.ABSENT)
                        ? contexts.minus(prefix)
                        : contexts.plus(prefix, after),
                entries - (context(prefix).isDeleted() ? 0 : 1) + (after.isDeleted() ? 0 : 1));
    }

    private SchemasImage with(
            IdRanges newRanges,
            DeletedIds newDeleted,
            TreePMap<String, ContextImage> newContexts,
            int newEntries) {
        return new SchemasImage(
                nextId,
                newRanges,
                newDeleted,
                newContexts,
                revision,
                newEntries,
                schemas,
                subjects,
                uses,
                referrers,
                idsByGuid,
                idsByNormalizedDigest,
                associations);
    }

    /// Neither counter decreases.
    public SchemasImage withCounters(long id, long changes) {
        return new SchemasImage(
                Math.max(nextId, id),
                ranges,
                deleted,
                contexts,
                Math.max(revision, changes),
                entries,
                schemas,
                subjects,
                uses,
                referrers,
                idsByGuid,
                idsByNormalizedDigest,
                associations);
    }

    /// Adds a schema, unless its ID exists.
    public SchemasImage with(StoredSchema schema) {
        var id = schema.key();
        if (schemas.containsKey(id)) {
            return this;
        }
        var newReferrers = referrers;
        for (var reference : schema.references()) {
            newReferrers = newReferrers.plus(reference.target(), id);
        }
        return new SchemasImage(
                        nextId,
                        ranges,
                        deleted,
                        contexts,
                        revision,
                        entries,
                        schemas.plus(id, schema),
                        subjects,
                        uses,
                        newReferrers,
                        idsByGuid.plus(schema.guid(), id),
                        idsByNormalizedDigest.plus(schema.normalizedDigest(), id),
                        associations)
                .withSchemas(id.context(), 1, id.id() + 1L);
    }

    /// Replaces a subject, with the next revision.
    public SchemasImage withChanged(SubjectImage subject) {
        return withCounters(nextId, revision + 1)
                .with(
                        new SubjectImage(
                                subject.name(),
                                revision + 1,
                                subject.settings(),
                                subject.versions()));
    }

    /// Replaces a subject, and removes the schemas that no version has any more. A version that
    /// stays must keep its schema.
    public SchemasImage with(SubjectImage after) {
        var name = after.name();
        var before = subject(name);
        var newUses = uses;
        for (var version : after.versions()) {
            if (before.version(version.number()) == null) {
                newUses = newUses.plus(version.key(), new SubjectVersion(name, version.number()));
            }
        }
        var removed =
                before.versions().stream()
                        .filter(each -> after.version(each.number()) == null)
                        .toList();
        for (var version : removed) {
            newUses = newUses.minus(version.key(), new SubjectVersion(name, version.number()));
        }
        var changed =
                new SchemasImage(
                        nextId,
                        ranges,
                        deleted,
                        contexts,
                        revision,
                        entries - entriesOf(before) + entriesOf(after),
                        schemas,
                        after.isEmpty() ? subjects.minus(name) : subjects.plus(name, after),
                        newUses,
                        referrers,
                        idsByGuid,
                        idsByNormalizedDigest,
                        associationsAfter(before, after));
        for (var version : removed) {
            changed = changed.withoutIfUnused(version.key());
        }
        return changed;
    }

    private SetIndex<String, TopicAssociation> associationsAfter(
            SubjectImage before, SubjectImage after) {
        var changed = associations;
        for (var each : before.associations()) {
            changed = changed.minus(each.subject(), each);
        }
        for (var each : after.associations()) {
            changed = changed.plus(each.subject(), each);
        }
        return changed;
    }

    private static int entriesOf(SubjectImage subject) {
        return subject.isEmpty() || subject.name().equals(GLOBAL)
                ? 0
                : Math.max(1, subject.versions().size());
    }

    private SchemasImage withoutIfUnused(SchemaId id) {
        var schema = schemas.get(id);
        if (schema == null || !uses.get(id).isEmpty()) {
            return this;
        }
        var newReferrers = referrers;
        for (var reference : schema.references()) {
            newReferrers = newReferrers.minus(reference.target(), id);
        }
        return new SchemasImage(
                        nextId,
                        ranges,
                        deleted,
                        contexts,
                        revision,
                        entries,
                        schemas.minus(id),
                        subjects,
                        uses,
                        newReferrers,
                        idsByGuid.minus(schema.guid(), id),
                        idsByNormalizedDigest.minus(schema.normalizedDigest(), id),
                        associations)
                .withSchemas(id.context(), -1, 0);
    }
}
