package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.Hash;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.DeletedIds;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.proto.link.RegistryItem;
import io.moldau.proto.registry.SchemaContext;
import io.moldau.proto.registry.Settings;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Divides a registry into items, which are equal in both clusters of a pair if the copy is
/// complete.
///
/// Serializers seek an association in the namespace of their cluster's ID. An item therefore has
/// placeholders for the two IDs, and the copy exchanges them.
///
/// @param pairId keeps clients from choosing subjects with colliding digests
@NullMarked
record RegistryItems(String pairId, String clusterId, String peerId) {
    private static final String OWN = "\0own";
    private static final String PEER = "\0peer";

    static RegistryItems of(LinkContext link) throws LinkException {
        var current = link.requireLink();
        return new RegistryItems(
                current.getPair().getOwn().getPairId(),
                link.image().clusterId(),
                current.getSourceClusterId());
    }

    /// @param count a power of two
    static int bucketOf(String name, int count) {
        int hash = name.hashCode();
        return (hash ^ (hash >>> 16)) & (count - 1);
    }

    /// Returns the names of the items in some buckets.
    static SortedSet<String> namesIn(SchemasImage registry, Set<Integer> buckets, int count) {
        return Stream.concat(registry.subjects().keySet().stream(), contextsOf(registry))
                .filter(name -> buckets.contains(bucketOf(name, count)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static Stream<String> contextsOf(SchemasImage registry) {
        return Stream.concat(Stream.of(Contexts.DEFAULT), registry.contexts().keySet().stream());
    }

    /// Returns an item with nothing but its name if the registry has none.
    RegistryItem item(SchemasImage registry, String name) {
        var subject = registry.subject(name);
        var item =
                RegistryItem.newBuilder()
                        .setName(name)
                        .addAllVersions(subject.toProto().getVersionsList());
        if (subject.hasSettings()) {
            item.setSettings(renamed(subject.settings(), Map.of(clusterId, OWN, peerId, PEER)));
        }
        subject.versions()
                .forEach(each ->
                        item.addFingerprints(
                                fingerprint(registry.schemaOf(each), registry::subject)));
        if (Contexts.isContext(name) && hasContext(registry, name)) {
            item.setContext(
                    name.isEmpty()
                            ? SchemaContext.newBuilder()
                                    .setNextId(registry.nextId())
                                    .setDeleted(registry.deleted().toProto())
                                    .build()
                            : Objects.requireNonNull(registry.contexts().get(name)).toProto(name));
        }
        return item.build();
    }

    /// Returns true if the context is listed, or has the IDs of deleted schemas.
    static boolean hasContext(SchemasImage registry, String prefix) {
        var context = registry.contexts().get(prefix);
        return (context != null && !context.isDeleted())
                || !registry.deleted(prefix).equals(DeletedIds.NONE);
    }

    /// Returns the settings that an item has in this cluster.
    Settings settingsOf(RegistryItem item) {
        return renamed(item.getSettings(), Map.of(OWN, clusterId, PEER, peerId));
    }

    private static Settings renamed(Settings settings, Map<String, String> namespaces) {
        var renamed = settings.toBuilder();
        for (var association : renamed.getAssociationsBuilderList()) {
            var namespace = association.getResourceNamespace();
            association.setResourceNamespace(namespaces.getOrDefault(namespace, namespace));
        }
        return renamed.build();
    }

    /// Returns 0 for an empty item.
    long digest(RegistryItem item) {
        if (item.getVersionsCount() == 0 && !item.hasSettings() && !item.hasContext()) {
            return 0;
        }
        var compared = item.toBuilder();
        if (item.hasContext()) {
            compared.getContextBuilder().clearNextId();
        }
        return new Hash().add(pairId).add(compared.build().toByteArray()).toLong();
    }

    /// @param subjects have the versions that the schema refers to
    static long fingerprint(StoredSchema schema, Function<String, SubjectImage> subjects) {
        var hash =
                new Hash()
                        .add(schema.guid())
                        .add(schema.digest())
                        .add(schema.contract().toByteArray());
        for (var reference : schema.references()) {
            var target = reference.target();
            var version = subjects.apply(target.subject()).version(target.version());
            hash.add(version == null ? -1 : version.schemaId());
        }
        return hash.toLong();
    }
}
