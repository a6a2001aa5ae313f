package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.CorruptObjectException;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.metadata.tier.KeyPrefixes;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the partitions of all clusters in a store; see [KeyPrefixes]. It skips the rest of a
/// partition's keys after each page, so it needs at most about one request per partition.
public final class StoreCatalog {

    /// Sorts after the name of every segment.
    private static final String LAST_NAME = "~";

    private final ObjectStore store;
    private final Map<String, StoredLog> byPrefix = new HashMap<>();
    private final Map<String, String> topicNames = new HashMap<>();

    private StoreCatalog(ObjectStore store) {
        this.store = store;
    }

    /// Returns the partitions, sorted by cluster, topic and number.
    ///
    /// @param clusterId null for all clusters
    public static List<StoredLog> list(ObjectStore store, @Nullable String clusterId)
            throws IOException {
        var catalog = new StoreCatalog(store);
        if (clusterId != null) {
            catalog.addCluster(clusterId);
        } else {
            for (var name : store.directories()) {
                var cluster = KeyPrefixes.clusterOf(name);
                if (cluster.isPresent()) {
                    catalog.addCluster(cluster.get());
                }
            }
        }
        return catalog.byPrefix.values().stream()
                .map(log ->
                        new StoredLog(
                                log.clusterId(),
                                catalog.topicNames.get(topicPrefix(log)),
                                log.id(),
                                log.claimed()))
                .sorted(
                        Comparator.comparing(StoredLog::clusterId)
                                .thenComparing(log -> Objects.requireNonNullElse(log.topic(), ""))
                                .thenComparingLong(log -> log.id().getGeneration())
                                .thenComparingInt(log -> log.id().getPartition()))
                .toList();
    }

    private void addCluster(String clusterId) throws IOException {
        // The claim is read first, so that all of its objects were written before the listing.
        var claimed = ClaimedOffsets.read(store, clusterId);
        var after = "";
        for (boolean more = true; more; ) {
            var page = store.list(KeyPrefixes.ofTopics(clusterId), after, ObjectStore.PAGE_OBJECTS);
            for (var object : page.objects()) {
                after = add(clusterId, object);
            }
            more = page.more();
        }
        for (var each : claimed) {
            var log = new StoredLog(clusterId, null, each.range().id(), each);
            byPrefix.put(KeyPrefixes.ofLog(clusterId, log.id()), log);
            topicNames.putIfAbsent(topicPrefix(log), each.range().topic());
        }
    }

    /// Returns the key after which the listing continues.
    private String add(String clusterId, StoredObject object) throws IOException {
        int nameAt = object.key().lastIndexOf('/') + 1;
        if (object.key().startsWith(KeyPrefixes.NAME, nameAt)) {
            topicNames.put(
                    object.key().substring(0, nameAt),
                    object.key().substring(nameAt + KeyPrefixes.NAME.length()));
        }
        var id = KeyPrefixes.logOf(object.key());
        if (id.isEmpty() || SegmentKey.parse(object.key().substring(nameAt)).isEmpty()) {
            return object.key();
        }
        var prefix = object.key().substring(0, nameAt);
        var log =
                byPrefix.computeIfAbsent(
                        prefix, _ -> new StoredLog(clusterId, null, id.get(), null));
        if (!topicNames.containsKey(topicPrefix(log))) {
            try {
                var reader = log.reader(store);
                topicNames.put(
                        topicPrefix(log),
                        reader.index(log.id(), reader.describe(object)).getTopic());
            } catch (CorruptObjectException _) {
                return object
                        .key(); // Another object has the name, and a download reports this one.
            } catch (StoreException e) {
                if (e.kind() != StoreException.Kind.NOT_FOUND) {
                    throw e;
                }
                return object.key(); // A running cluster has deleted it.
            }
        }
        return prefix + LAST_NAME;
    }

    private static String topicPrefix(StoredLog log) {
        return KeyPrefixes.ofTopic(
                log.clusterId(), log.id().getTopicId(), log.id().getGeneration());
    }
}
