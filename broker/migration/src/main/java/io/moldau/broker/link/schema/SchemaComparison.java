package io.moldau.broker.link.schema;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceSchemaIds;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.RegistryItem;
import io.moldau.proto.link.SchemaIdsRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Compares the registries of two clusters: in a pair everything, and otherwise whether the cluster
/// that gets the records can decode them.
@NullMarked
public final class SchemaComparison {
    private SchemaComparison() {}

    /// @param movesToSource true if the source must decode this cluster's records
    public static void run(
            LinkContext link,
            SourceCluster source,
            Collection<String> topics,
            boolean movesToSource,
            Findings findings)
            throws LinkException {
        var current = link.link();
        if (current != null && current.hasPair()) {
            comparePair(link, SchemaPeer.of(link, source.peer()), findings);
        } else if (SourceSchemaIds.hasRegistry(source.config())) {
            compareIds(link, source.config(), topics, movesToSource, findings);
        } else {
            findings.skip(Comparisons.NO_REGISTRY);
        }
    }

    static void comparePair(LinkContext link, SchemaPeer peer, Findings findings)
            throws LinkException {
        var other = PeerRegistry.read(link, peer, false);
        other.local.subjects().keySet().forEach(_ -> findings.compared());
        other.changed.forEach((name, there) -> {
            if (other.local.subject(name).isEmpty()) {
                findings.compared();
            }
            var here = other.items.item(other.local, name);
            if (Contexts.isContext(name)) {
                findings.differs(
                        "context",
                        Contexts.name(name),
                        "the context '%s' differs in its %s"
                                .formatted(
                                        Contexts.name(name),
                                        here.getSettings().equals(there.getSettings())
                                                ? "existence or its deleted ids"
                                                : "settings"));
            } else {
                findings.differs(
                        "subject",
                        name,
                        "the subject '%s' %s".formatted(name, describe(here, there)));
            }
        });
    }

    private static String describe(RegistryItem here, RegistryItem there) {
        if (here.getVersionsCount() == 0 && there.getVersionsCount() > 0) {
            return "is missing here";
        }
        if (there.getVersionsCount() == 0 && here.getVersionsCount() > 0) {
            return "exists only here";
        }
        return here.getVersionsList().equals(there.getVersionsList())
                        && here.getFingerprintsList().equals(there.getFingerprintsList())
                ? "has other settings or associations"
                : "has other versions: %s here and %s in the other cluster"
                        .formatted(here.getVersionsCount(), there.getVersionsCount());
    }

    private static void compareIds(
            LinkContext link,
            SourceConfig source,
            Collection<String> topics,
            boolean movesToSource,
            Findings findings)
            throws LinkException {
        var request = SchemaIdsRequest.newBuilder().addAllTopics(topics).setAll(movesToSource);
        var there = new HashMap<SchemaId, Long>();
        SchemaIds.read(source, request).forEach((id, entry) -> there.put(id, entry.getDecoding()));
        var image = link.image();
        var here = new HashMap<SchemaId, Long>();
        (movesToSource ? SchemaIds.usedBy(topics, image) : image.schemas().schemas().values())
                .forEach(each -> here.put(each.key(), SchemaIds.decoding(each, image.schemas())));
        if (movesToSource) {
            compareIds(
                    here,
                    there,
                    "in the source",
                    "Copy them there with 'moldau schemas import'",
                    findings);
        } else {
            compareIds(
                    there,
                    here,
                    "here",
                    "A link copies schemas only with 'moldau link create --standby'. Otherwise, copy them with 'moldau schemas import'",
                    findings);
        }
    }

    private static void compareIds(
            Map<SchemaId, Long> origin,
            Map<SchemaId, Long> copy,
            String place,
            String remedy,
            Findings findings) {
        var missing = new ArrayList<String>();
        var other = new ArrayList<String>();
        var sorted = new TreeMap<SchemaId, Long>(SchemaId.ORDER);
        sorted.putAll(origin);
        sorted.forEach((id, decoding) -> {
            findings.compared();
            if (!decoding.equals(copy.get(id))) {
                (copy.containsKey(id) ? other : missing).add(id.toString());
            }
        });
        if (!missing.isEmpty()) {
            findings.differs(
                    "missing",
                    "all",
                    "records cannot be decoded %s, because the registry lacks these ids: %s. %s"
                            .formatted(place, summary(missing), remedy));
        }
        if (!other.isEmpty()) {
            findings.differs(
                    "other",
                    "all",
                    "records would be decoded wrongly %s, because these ids have other schemas: %s. Let their consumers keep their registry"
                            .formatted(place, summary(other)));
        }
    }

    /// Rejects a new standby with a version that the primary lacks, which the copy would remove or
    /// whose ID would get another meaning.
    public static void requireNoneOfItsOwn(LinkContext link, SourceConfig primary)
            throws LinkException {
        var registry = link.image().schemas();
        if (registry.schemas().isEmpty()) {
            return;
        }
        var there = SchemaIds.read(primary, SchemaIdsRequest.newBuilder().setAll(true));
        for (var schema : SchemaIds.sorted(registry.schemas().values())) {
            var entry = there.get(schema.key());
            boolean isSame =
                    entry != null && entry.getDecoding() == SchemaIds.decoding(schema, registry);
            var uses = entry != null && isSame ? Set.copyOf(entry.getUsesList()) : Set.<Long>of();
            var own =
                    registry.uses().get(schema.key()).stream()
                            .filter(use -> !uses.contains(SchemaIds.hashOf(use)))
                            .min(SubjectVersion.ORDER);
            if (own.isPresent()) {
                throw new LinkException(
                        "A standby has only the schemas of its primary, but this cluster has schemas of its own, such as %s, %s. Save them with 'moldau schemas export' and delete their subjects permanently, or use an empty cluster."
                                .formatted(
                                        own.get(),
                                        entry != null && !isSame
                                                ? "whose id %s has another schema in the primary"
                                                        .formatted(schema.key())
                                                : "which the primary does not have with the id "
                                                        + schema.key()));
            }
        }
    }
}
