package io.moldau.metadata.schema;

import io.moldau.metadata.collection.HashTrie;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.RegistryState;
import io.moldau.proto.registry.Settings;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/// The state of the schema registry. A schema exists as long as a version has it.
///
/// @param nextId above every ID that a schema has had
/// @param revision the number of changes
/// @param entries the number of versions; a subject that has only settings counts as one
/// @param uses the versions that have a schema, by its ID
/// @param referrers the IDs of the schemas that refer to a version
@NullMarked
public record SchemasImage(
        long nextId,
        IdRanges ranges,
        DeletedIds deleted,
        long revision,
        int entries,
        HashTrie<Integer, StoredSchema> schemas,
        HashTrie<String, SubjectImage> subjects,
        SetIndex<Integer, SubjectVersion> uses,
        SetIndex<SubjectVersion, Integer> referrers,
        SetIndex<UUID, Integer> idsByGuid,
        SetIndex<UUID, Integer> idsByNormalizedDigest) {
    public static final SchemasImage EMPTY =
            new SchemasImage(
                    1,
                    IdRanges.NONE,
                    DeletedIds.NONE,
                    0,
                    0,
                    HashTrie.empty(),
                    HashTrie.empty(),
                    SetIndex.empty(),
                    SetIndex.empty(),
                    SetIndex.empty(),
                    SetIndex.empty());

    /// The name of the subject that has the global settings.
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
        return Objects.requireNonNull(schemas.get(version.schemaId()));
    }

    /// Returns the equal schema with the lowest ID.
    public Optional<StoredSchema> find(StoredSchema schema, boolean normalizes) {
        return idsByNormalizedDigest.get(schema.normalizedDigest()).stream()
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

    /// Returns the settings that apply to a subject. All of them are set.
    public Settings effectiveSettings(String name) {
        var global = subject(GLOBAL).settings();
        var settings =
                Settings.newBuilder()
                        .setCompatibility(Compatibility.BACKWARD)
                        .setMode(Mode.READWRITE)
                        .setNormalize(false)
                        .mergeFrom(global)
                        .mergeFrom(subject(name).settings());
        return (global.getMode() == Mode.READONLY_OVERRIDE
                        ? settings.setMode(Mode.READONLY_OVERRIDE)
                        : settings)
                .build();
    }

    /// Returns the ID that a new schema gets.
    public long newId() {
        return ranges.hasOwn() ? ranges.next() : nextId;
    }

    /// Returns everything but the schemas and the subjects.
    public RegistryState state() {
        var state =
                RegistryState.newBuilder()
                        .setNextId(nextId)
                        .setRevision(revision)
                        .setNextOwnId(ranges.next())
                        .addAllTakenRanges(ranges.taken());
        return (deleted.equals(DeletedIds.NONE) ? state : state.setDeleted(deleted.toProto()))
                .build();
    }

    public SchemasImage with(RegistryState state) {
        return withCounters(state.getNextId(), state.getRevision())
                .with(new IdRanges(state.getNextOwnId(), TreePSet.from(state.getTakenRangesList())))
                .with(DeletedIds.NONE.plus(state.getDeleted()));
    }

    public SchemasImage with(IdRanges newRanges) {
        return with(newRanges, deleted);
    }

    public SchemasImage with(DeletedIds newDeleted) {
        return with(ranges, newDeleted);
    }

    private SchemasImage with(IdRanges newRanges, DeletedIds newDeleted) {
        return new SchemasImage(
                nextId,
                newRanges,
                newDeleted,
                revision,
                entries,
                schemas,
                subjects,
                uses,
                referrers,
                idsByGuid,
                idsByNormalizedDigest);
    }

    /// Neither counter decreases.
    public SchemasImage withCounters(long id, long changes) {
        return new SchemasImage(
                Math.max(nextId, id),
                ranges,
                deleted,
                Math.max(revision, changes),
                entries,
                schemas,
                subjects,
                uses,
                referrers,
                idsByGuid,
                idsByNormalizedDigest);
    }

    /// Adds a schema, unless its ID exists.
    public SchemasImage with(StoredSchema schema) {
        int id = schema.id();
        if (schemas.containsKey(id)) {
            return this;
        }
        var newReferrers = referrers;
        for (var reference : schema.references()) {
            newReferrers = newReferrers.plus(reference.target(), id);
        }
        return new SchemasImage(
                Math.max(nextId, id + 1L),
                ranges,
                deleted,
                revision,
                entries,
                schemas.plus(id, schema),
                subjects,
                uses,
                newReferrers,
                idsByGuid.plus(schema.guid(), id),
                idsByNormalizedDigest.plus(schema.normalizedDigest(), id));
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
                newUses =
                        newUses.plus(
                                version.schemaId(), new SubjectVersion(name, version.number()));
            }
        }
        var removed =
                before.versions().stream()
                        .filter(each -> after.version(each.number()) == null)
                        .toList();
        for (var version : removed) {
            newUses = newUses.minus(version.schemaId(), new SubjectVersion(name, version.number()));
        }
        var changed =
                new SchemasImage(
                        nextId,
                        ranges,
                        deleted,
                        revision,
                        entries - entriesOf(before) + entriesOf(after),
                        schemas,
                        after.isEmpty() ? subjects.minus(name) : subjects.plus(name, after),
                        newUses,
                        referrers,
                        idsByGuid,
                        idsByNormalizedDigest);
        for (var version : removed) {
            changed = changed.withoutIfUnused(version.schemaId());
        }
        return changed;
    }

    private static int entriesOf(SubjectImage subject) {
        return subject.isEmpty() || subject.name().equals(GLOBAL)
                ? 0
                : Math.max(1, subject.versions().size());
    }

    private SchemasImage withoutIfUnused(int id) {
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
                revision,
                entries,
                schemas.minus(id),
                subjects,
                uses,
                newReferrers,
                idsByGuid.minus(schema.guid(), id),
                idsByNormalizedDigest.minus(schema.normalizedDigest(), id));
    }
}
