package io.moldau.broker.link.schema;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.Hash;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceSchemaIds;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.SchemaIdsRequest;
import io.moldau.proto.link.SchemaIdsResponse;
import io.moldau.proto.link.SchemaKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Lists the schemas of a cluster by their IDs and hashes, for which a link needs no pair and no
/// permission to read them.
@NullMarked
public final class SchemaIds {
    private SchemaIds() {}

    /// Serves one page.
    public static SchemaIdsResponse list(ClusterImage image, SchemaIdsRequest request) {
        var registry = image.schemas();
        var from = idOf(request.getFrom());
        var schemas =
                request.getAll()
                        ? sorted(registry.schemas().values())
                        : usedBy(request.getTopicsList(), image);
        var response = SchemaIdsResponse.newBuilder();
        long bytes = 0;
        for (var schema : schemas) {
            if (SchemaId.ORDER.compare(schema.key(), from) < 0) {
                continue;
            }
            if (bytes > SchemaOperations.PAGE_BYTES) {
                return response.setNext(keyOf(schema.key())).build();
            }
            var entry =
                    SchemaIdsResponse.Entry.newBuilder()
                            .setKey(keyOf(schema.key()))
                            .setDecoding(decoding(schema, registry));
            if (request.getAll()) {
                registry.uses().get(schema.key()).forEach(use -> entry.addUses(hashOf(use)));
            }
            bytes += entry.build().getSerializedSize();
            response.addEntries(entry);
        }
        return response.build();
    }

    /// Reads all pages from the source, in the order of the IDs.
    static Map<SchemaId, SchemaIdsResponse.Entry> read(
            SourceConfig source, SchemaIdsRequest.Builder request) throws LinkException {
        var entries = new TreeMap<SchemaId, SchemaIdsResponse.Entry>(SchemaId.ORDER);
        SourceSchemaIds.list(source, request)
                .forEach(entry -> entries.put(idOf(entry.getKey()), entry));
        return entries;
    }

    /// Returns the schemas that records of the topics may have. Only reading the records could
    /// tell, so these are all but those whose subjects are named after other topics.
    static List<StoredSchema> usedBy(Collection<String> topics, ClusterImage image) {
        var registry = image.schemas();
        var selected = Set.copyOf(topics);
        var aliased =
                registry.subjects().values().stream()
                        .filter(subject -> subject.settings().hasAlias())
                        .map(subject -> registry.resolveAlias(subject.name()))
                        .collect(Collectors.toSet());
        Predicate<SubjectVersion> isNeeded =
                use -> {
                    var topic = SubjectImage.topicOf(use.subject());
                    return selected.contains(topic)
                            || image.topic(topic) == null
                            || aliased.contains(use.subject())
                            || !registry.associations().get(use.subject()).isEmpty()
                            || !registry.referrers().get(use).isEmpty();
                };
        return sorted(
                registry.schemas().values().stream()
                        .filter(each -> registry.uses().get(each.key()).stream().anyMatch(isNeeded))
                        .toList());
    }

    static List<StoredSchema> sorted(Collection<StoredSchema> schemas) {
        return schemas.stream()
                .sorted(Comparator.comparing(StoredSchema::key, SchemaId.ORDER))
                .toList();
    }

    /// The targets are listed too, so their digests stand for their own references.
    static long decoding(StoredSchema schema, SchemasImage registry) {
        var hash = new Hash().add(schema.digest());
        for (var reference : schema.references()) {
            var target = Objects.requireNonNull(registry.version(reference.target()));
            hash.add(registry.schemaOf(target).digest());
        }
        return hash.toLong();
    }

    static long hashOf(SubjectVersion use) {
        return new Hash().add(use.subject()).add(use.version()).toLong();
    }

    static SchemaKey keyOf(SchemaId id) {
        return SchemaKey.newBuilder().setContext(id.context()).setId(id.id()).build();
    }

    private static SchemaId idOf(SchemaKey key) {
        return new SchemaId(key.getContext(), key.getId());
    }
}
