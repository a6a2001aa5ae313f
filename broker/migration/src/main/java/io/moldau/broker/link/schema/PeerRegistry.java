package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.DeletedIds;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.command.CopiedSchemaDecisions;
import io.moldau.proto.link.PeerSchemaIds;
import io.moldau.proto.link.RegistryItem;
import io.moldau.proto.link.SchemaKey;
import io.moldau.proto.link.SchemasRequest;
import io.moldau.proto.link.SchemasResponse;
import io.moldau.proto.registry.Subject;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The registry of the other cluster, read as its difference from the local one.
///
/// The peer may change between the requests. The result has all that the peer had at the first
/// request and has not deleted since. Of a later change, it may have only a part.
@NullMarked
final class PeerRegistry {
    private static final int KEYS_MAX = 10_000;

    final RegistryItems items;

    /// The state before the first request.
    final SchemasImage local;

    /// The items that differ, by name. One that the peer lacks is empty.
    final SortedMap<String, RegistryItem> changed = new TreeMap<>();

    private final SchemaPeer peer;
    private final SchemasResponse summary;
    private final Map<String, SubjectImage> subjects = new HashMap<>();
    private final Map<String, DeletedIds> deleted = new HashMap<>();

    /// The schemas of the changed items that the local registry lacks, or has with other contents.
    private final Map<SchemaId, @Nullable StoredSchema> fetched = new HashMap<>();

    private PeerRegistry(
            RegistryItems items, SchemasImage local, SchemaPeer peer, SchemasResponse summary) {
        this.items = items;
        this.local = local;
        this.peer = peer;
        this.summary = summary;
    }

    /// Reads the items that differ. If there are none, that takes one request.
    ///
    /// @param sendsIds whether the peer stores this cluster's ranges of IDs
    static PeerRegistry read(LinkContext link, SchemaPeer peer, boolean sendsIds)
            throws LinkException {
        var items = RegistryItems.of(link);
        var digests = RegistryDigests.of(link.store(), items);
        var request = SchemasRequest.Summarize.newBuilder().setDigest(digests.total());
        if (sendsIds) {
            request.setIds(CopiedSchemaDecisions.idsOf(digests.registry()));
        }
        var summary = peer.call(SchemasRequest.newBuilder().setSummarize(request));
        var registry = new PeerRegistry(items, digests.registry(), peer, summary);
        int count = summary.getBucketsCount();
        if (count > 0) {
            var own = digests.buckets(count);
            var buckets = new HashSet<Integer>();
            for (int i = 0; i < count; i++) {
                if (own[i] != summary.getBuckets(i)) {
                    buckets.add(i);
                }
            }
            registry.list(buckets, count);
        }
        return registry;
    }

    private void list(Set<Integer> buckets, int count) throws LinkException {
        var request =
                SchemasRequest.ListItems.newBuilder().setBucketCount(count).addAllBuckets(buckets);
        var absent = RegistryItems.namesIn(local, buckets, count);
        SchemasResponse page;
        do {
            page = peer.call(SchemasRequest.newBuilder().setList(request));
            for (var item : page.getItemsList()) {
                absent.remove(item.getName());
                add(item);
            }
            request.setFrom(page.getNext());
        } while (page.hasNext());
        absent.forEach(name -> add(RegistryItem.newBuilder().setName(name).build()));
    }

    private void add(RegistryItem item) {
        var name = item.getName();
        if (items.digest(item) != items.digest(items.item(local, name))) {
            changed.put(name, item);
            var subject =
                    Subject.newBuilder()
                            .setName(name)
                            .setSettings(items.settingsOf(item))
                            .addAllVersions(item.getVersionsList());
            subjects.put(name, SubjectImage.of(subject.build()));
            if (Contexts.isContext(name)) {
                deleted.put(name, DeletedIds.NONE.plus(item.getContext().getDeleted()));
            }
        }
    }

    /// Reads the texts that [#schema] needs.
    void fetchSchemas() throws LinkException {
        var missing = new LinkedHashSet<SchemaId>();
        changed.forEach((name, item) -> {
            for (int i = 0; i < item.getVersionsCount(); i++) {
                var key = new SchemaId(Contexts.of(name), item.getVersions(i).getSchemaId());
                var own = local.schemas().get(key);
                if (own == null
                        || RegistryItems.fingerprint(own, local::subject)
                                != item.getFingerprints(i)) {
                    missing.add(key);
                    fetched.put(key, null);
                }
            }
        });
        List<SchemaKey> keys = missing.stream().map(SchemaIds::keyOf).toList();
        for (int from = 0; from < keys.size(); ) {
            var request =
                    SchemasRequest.ReadSchemas.newBuilder()
                            .addAllKeys(keys.subList(from, Math.min(keys.size(), from + KEYS_MAX)));
            var page = peer.call(SchemasRequest.newBuilder().setRead(request));
            page.getSchemasList().stream()
                    .map(StoredSchema::of)
                    .forEach(schema -> fetched.put(schema.key(), schema));
            from += page.getKeysRead();
        }
    }

    PeerSchemaIds ids() {
        return summary.getIds();
    }

    SubjectImage subject(String name) {
        var subject = subjects.get(name);
        return subject != null ? subject : local.subject(name);
    }

    DeletedIds deleted(String context) {
        return deleted.getOrDefault(context, local.deleted(context));
    }

    /// Returns the schema of one of the peer's versions, or null if it was deleted meanwhile.
    @Nullable StoredSchema schema(SchemaId key) {
        return fetched.containsKey(key) ? fetched.get(key) : local.schemas().get(key);
    }

    /// Returns the schema of one of the peer's versions, or null if what was read of the schema and
    /// of its references does not fit together.
    @Nullable StoredSchema consistentSchema(String subject, SubjectImage.Version version) {
        var schema = schema(version.key());
        var item = changed.get(subject);
        long expected =
                item == null
                        ? RegistryItems.fingerprint(local.schemaOf(version), local::subject)
                        : item.getFingerprints(
                                Collections.binarySearch(
                                        subject(subject).versions(),
                                        version,
                                        Comparator.comparingInt(SubjectImage.Version::number)));
        return schema != null && RegistryItems.fingerprint(schema, this::subject) == expected
                ? schema
                : null;
    }

    /// Returns true if the peer has a schema with this ID that is not the local one.
    boolean hasOwn(SchemaId key) {
        return fetched.containsKey(key);
    }

    /// Returns the IDs that the changed items have.
    Set<SchemaId> changedIds() {
        var ids = new HashSet<SchemaId>();
        subjects.values()
                .forEach(subject -> subject.versions().forEach(each -> ids.add(each.key())));
        return ids;
    }
}
