package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.Hash;
import io.moldau.broker.link.common.Parts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.metadata.schema.command.LostSchemaDecisions;
import io.moldau.proto.link.LostSchemas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/// The schemas that only this cluster has, and that the peer has not deleted. Records and the
/// caches of clients have their IDs, so the peer must [keep][LostSchemaDecisions] them before the
/// copy replaces the local subjects.
@NullMarked
final class OwnSchemas {
    private final PeerRegistry peer;
    private final SchemasImage local;
    private final boolean isFailback;
    private final Set<SchemaId> changedIds;
    private final List<StoredSchema> schemas;
    private final Set<SubjectVersion> offeredTargets = new HashSet<>();

    OwnSchemas(PeerRegistry peer, boolean isFailback) {
        this.peer = peer;
        this.local = peer.local;
        this.isFailback = isFailback;
        this.changedIds = peer.changedIds();
        this.schemas =
                peer.changed.keySet().stream()
                        .flatMap(name -> local.subject(name).versions().stream())
                        .map(Version::key)
                        .distinct()
                        .sorted(SchemaId.ORDER)
                        .map(key -> Objects.requireNonNull(local.schemas().get(key)))
                        .filter(this::isLost)
                        .toList();
    }

    private boolean isLost(StoredSchema schema) {
        if (LostSchemaDecisions.wasDeleted(schema, peer.deleted(schema.context()), isFailback)) {
            return false;
        }
        if (isTaken(schema)) {
            return counterpart(firstUse(schema)).isEmpty();
        }
        return !isInPeer(schema.key());
    }

    private boolean isInPeer(SchemaId key) {
        return changedIds.contains(key)
                || local.uses().get(key).stream()
                        .anyMatch(use -> !peer.changed.containsKey(use.subject()));
    }

    /// Returns true if the ID has or had another schema in the peer.
    private boolean isTaken(StoredSchema schema) {
        if (!isInPeer(schema.key())) {
            return LostSchemaDecisions.hadOther(schema, peer.deleted(schema.context()));
        }
        var other = peer.schema(schema.key());
        return other != null && !other.hasTextOf(schema);
    }

    /// Returns the version of the same subject that has the schema of a local version in the peer.
    private Optional<Version> counterpart(SubjectVersion name) {
        var schema = schemaOf(name);
        boolean isTaken = isTaken(schema);
        return peer.subject(name.subject()).versions().stream()
                .filter(each -> {
                    var other = peer.schema(each.key());
                    return isTaken
                            ? other != null && decodesLike(other, schema)
                            : each.schemaId() == schema.id();
                })
                .min(Comparator.comparing(each -> each.number() != name.version()));
    }

    private boolean decodesLike(StoredSchema other, StoredSchema own) {
        boolean isSame =
                other.hasTextOf(own) && other.references().size() == own.references().size();
        for (int i = 0; isSame && i < own.references().size(); i++) {
            var target = other.references().get(i).target();
            var version = peer.subject(target.subject()).version(target.version());
            isSame =
                    version != null
                            && counterpart(own.references().get(i).target())
                                    .filter(each -> each.key().equals(version.key()))
                                    .isPresent();
        }
        return isSame;
    }

    private StoredSchema schemaOf(SubjectVersion name) {
        return local.schemaOf(Objects.requireNonNull(local.version(name)));
    }

    private SubjectVersion firstUse(StoredSchema schema) {
        return local.uses().get(schema.key()).stream().min(SubjectVersion.ORDER).orElseThrow();
    }

    boolean isEmpty() {
        return schemas.isEmpty();
    }

    /// Returns a line for each schema.
    List<String> describe() {
        return schemas.stream()
                .map(schema ->
                        "the schema %s (%s)%s"
                                .formatted(
                                        schema.key(),
                                        firstUse(schema),
                                        isTaken(schema)
                                                ? ", whose id has another schema in the primary: it is kept under a new id, and the records with the old one need that schema"
                                                : ""))
                .toList();
    }

    /// Returns the requests for the schemas whose references the peer can resolve, and for the
    /// versions that the others wait for.
    List<LostSchemas> nextOffers() {
        var entries = new ArrayList<LostSchemas.Entry>();
        schemas.forEach(schema -> offer(schema, local.uses().get(schema.key()), false, entries));
        return Parts.bySize(
                        entries, LostSchemas.Entry::getSerializedSize, SchemaOperations.PAGE_BYTES)
                .stream()
                .map(part ->
                        LostSchemas.newBuilder()
                                .setIsFailback(isFailback)
                                .addAllEntries(part)
                                .build())
                .toList();
    }

    private void offer(
            StoredSchema schema,
            Collection<SubjectVersion> uses,
            boolean isReferenced,
            List<LostSchemas.Entry> entries) {
        var references = new ArrayList<Reference>();
        var referencedIds = new ArrayList<Integer>();
        for (var reference : schema.references()) {
            var target = reference.target();
            var counterpart = counterpart(target);
            if (counterpart.isPresent()) {
                var renumbered = new SubjectVersion(target.subject(), counterpart.get().number());
                references.add(new Reference(reference.name(), reference.subject(), renumbered));
                referencedIds.add(counterpart.get().schemaId());
            } else if (!isLost(schemaOf(target)) && offeredTargets.add(target)) {
                offer(schemaOf(target), List.of(target), true, entries);
            }
        }
        if (references.size() == schema.references().size()) {
            entries.add(
                    LostSchemas.Entry.newBuilder()
                            .setSchema(withReferences(schema, references).toProto())
                            .addAllSubjects(
                                    uses.stream()
                                            .map(SubjectVersion::subject)
                                            .distinct()
                                            .sorted()
                                            .toList())
                            .setTimeMs(
                                    Objects.requireNonNull(local.version(firstUse(schema)))
                                            .timeMs())
                            .setIsReferenced(isReferenced)
                            .addAllReferencedIds(referencedIds)
                            .build());
        }
    }

    /// With its old digests, the schema would be taken for a registration of the same text that
    /// refers to the old numbers, which have other schemas in the peer.
    private static StoredSchema withReferences(StoredSchema schema, List<Reference> references) {
        if (references.equals(schema.references())) {
            return schema;
        }
        var hash = new Hash().add(schema.digest());
        references.forEach(each -> hash.add(each.target().version()));
        var digest = new UUID(schema.digest().getMostSignificantBits(), hash.toLong());
        return new StoredSchema(
                schema.context(),
                schema.id(),
                schema.type(),
                schema.text(),
                List.copyOf(references),
                schema.contract(),
                schema.guid(),
                digest,
                digest);
    }
}
