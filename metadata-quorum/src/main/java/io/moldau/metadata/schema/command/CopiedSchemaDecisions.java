package io.moldau.metadata.schema.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.CopiedSchemas;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairSchemasChange;
import io.moldau.proto.link.PeerSchemaIds;
import io.moldau.proto.link.SubjectEdit;
import io.moldau.proto.registry.Subject;
import io.moldau.proto.registry.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePSet;

/// Changes the registry of a cluster in a pair; see `schema_copy.proto`.
@NullMarked
public final class CopiedSchemaDecisions {
    private CopiedSchemaDecisions() {}

    public static Decision decide(PairSchemasChange change, PairRole role, ClusterImage image) {
        return switch (change.getKindCase()) {
            case COPY ->
                    role == PairRole.STANDBY || role == PairRole.REJOINING
                            ? copy(change.getCopy(), image)
                            : wrongRole(image);
            case KEEP ->
                    role == PairRole.PRIMARY
                            ? LostSchemaDecisions.keep(change.getKeep(), image)
                            : wrongRole(image);
            case PEER_IDS -> Decision.done(avoiding(change.getPeerIds(), role, image));
            case KIND_NOT_SET -> invalid(image);
        };
    }

    public static PeerSchemaIds idsOf(SchemasImage registry) {
        return PeerSchemaIds.newBuilder()
                .setNextId(registry.nextId())
                .setNextOwnId(registry.ranges().next())
                .addAllTakenRanges(registry.ranges().taken())
                .build();
    }

    /// Notes the peer's ranges. The peer's list has this cluster's range too, which is no reason to
    /// leave it. A primary that counts from 1 continues so, because its standby has a range.
    public static ClusterImage avoiding(PeerSchemaIds peer, PairRole role, ClusterImage image) {
        var own = image.schemas().ranges();
        var ownRange = IdRanges.containing(own.next());
        var others =
                TreePSet.from(peer.getTakenRangesList())
                        .minusAll(ownRange)
                        .plusAll(IdRanges.containing(peer.getNextOwnId()));
        if (role == PairRole.PRIMARY) {
            var known = new IdRanges(own.next(), own.taken().plusAll(others.minusAll(ownRange)));
            return with(image.schemas().with(known), List.of(), image);
        }
        return SchemaIdDecisions.separate(
                image,
                peer.getNextId() > own.next()
                        ? others.plusAll(IdRanges.containing(peer.getNextId() - 1))
                        : others);
    }

    /// The revision rejects a part that another node has overtaken with a later state.
    private static Decision copy(CopiedSchemas part, ClusterImage image) {
        var before = image.schemas();
        if (before.revision() != part.getRevision()) {
            return Decision.rejected(
                    image, RegistryDecisions.STALE, "The schemas have changed since the check.");
        }
        var registry = before;
        var ranges = new ArrayList<Integer>();
        for (var edit : part.getEditsList()) {
            registry = without(registry, edit.getSubject(), Set.copyOf(edit.getRemovedList()));
            for (var proto : edit.getSchemasList()) {
                var schema = StoredSchema.of(proto);
                if (RegistryDecisions.hasOther(registry, schema)) {
                    return invalid(image);
                }
                ranges.addAll(RegistryDecisions.rangesOfNew(List.of(schema), before));
                registry = registry.with(schema);
            }
            var added = versionsOf(edit);
            if (RegistryDecisions.conflictOf(registry, added) != null) {
                return invalid(image);
            }
            var subject = registry.subject(edit.getSubject());
            registry =
                    registry.withChanged(
                            added.plus(subject.versions())
                                    .with(
                                            edit.hasSettings()
                                                    ? edit.getSettings()
                                                    : subject.settings()));
        }
        for (var context : part.getContextsList()) {
            registry = registry.withCopied(context);
        }
        var after = registry.withCounters(0, nextRevision(part));
        return part.getEditsList().stream().allMatch(edit -> isWhole(edit, after))
                ? Decision.done(with(after, ranges, image))
                : invalid(image);
    }

    /// Returns the revision of the registry after a part.
    public static long nextRevision(CopiedSchemas part) {
        return part.getRevision() + part.getEditsCount() + 1;
    }

    private static SchemasImage without(SchemasImage registry, String name, Set<Integer> numbers) {
        var subject = registry.subject(name);
        return numbers.isEmpty()
                ? registry
                : registry.with(
                        subject.with(
                                subject.versions().stream()
                                        .filter(each -> !numbers.contains(each.number()))
                                        .toList()));
    }

    private static SubjectImage versionsOf(SubjectEdit edit) {
        var proto = Subject.newBuilder().setName(edit.getSubject());
        var versions = SubjectImage.of(proto.addAllVersions(edit.getVersionsList()).build());
        return versions.with(List.of()).plus(versions.versions());
    }

    private static boolean isWhole(SubjectEdit edit, SchemasImage registry) {
        var context = Contexts.of(edit.getSubject());
        var ids =
                edit.getVersionsList().stream()
                        .map(Version::getSchemaId)
                        .collect(Collectors.toSet());
        return ids.stream().allMatch(id -> registry.schema(context, id) != null)
                && edit.getSchemasList().stream()
                        .map(StoredSchema::of)
                        .allMatch(
                                schema -> ids.contains(schema.id()) && hasTargets(schema, registry))
                && edit.getRemovedList().stream()
                        .map(number -> new SubjectVersion(edit.getSubject(), number))
                        .allMatch(name ->
                                registry.version(name) != null
                                        || registry.referrers().get(name).isEmpty());
    }

    private static boolean hasTargets(StoredSchema schema, SchemasImage registry) {
        return schema.references().stream()
                .allMatch(reference -> registry.version(reference.target()) != null);
    }

    /// @param ranges those of the IDs that another cluster has assigned
    static ClusterImage with(SchemasImage changed, Collection<Integer> ranges, ClusterImage image) {
        var edited = new ImageEdit(image).schemas(changed).build();
        return ranges.isEmpty() ? edited : SchemaIdDecisions.separate(edited, ranges);
    }

    private static Decision wrongRole(ClusterImage image) {
        return Decision.rejected(
                image, Errors.INVALID_REQUEST, "The role of the cluster has changed.");
    }

    static Decision invalid(ClusterImage image) {
        return Decision.rejected(
                image, Errors.INVALID_REQUEST, "The copied change of the schemas is invalid.");
    }
}
