package io.moldau.broker.link.schema;

import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.schema.SchemasImage;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The digests of the buckets of a registry. Immutable.
@NullMarked
final class RegistryDigests {
    static final int BUCKETS_MAX = 1024;

    /// The latest result of each node, from which the next one costs only the changed items.
    private static final Map<MetadataStore, RegistryDigests> LATEST =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final RegistryItems items;
    private final SchemasImage registry;
    private final long[] buckets;

    private RegistryDigests(RegistryItems items, SchemasImage registry, long[] buckets) {
        this.items = items;
        this.registry = registry;
        this.buckets = buckets;
    }

    /// Returns those of the node's current registry.
    static RegistryDigests of(MetadataStore store, RegistryItems items) {
        var known = LATEST.get(store);
        if (known == null || !known.items.equals(items)) {
            known = new RegistryDigests(items, SchemasImage.EMPTY, new long[BUCKETS_MAX]);
        }
        var current = known.advancedTo(store.image().schemas());
        LATEST.put(store, current);
        return current;
    }

    /// The schemas of a subject change only together with the subject.
    @SuppressWarnings("ReferenceEquality")
    private RegistryDigests advancedTo(SchemasImage later) {
        if (later == registry) {
            return this;
        }
        var changed = new HashSet<String>();
        later.subjects().forEachDifference(registry.subjects(), (name, _, _) -> changed.add(name));
        Stream.concat(RegistryItems.contextsOf(registry), RegistryItems.contextsOf(later))
                .filter(prefix ->
                        later.deleted(prefix) != registry.deleted(prefix)
                                || later.contexts().get(prefix) != registry.contexts().get(prefix))
                .forEach(changed::add);
        var sums = buckets.clone();
        for (var name : changed) {
            sums[RegistryItems.bucketOf(name, BUCKETS_MAX)] +=
                    items.digest(items.item(later, name))
                            - items.digest(items.item(registry, name));
        }
        return new RegistryDigests(items, later, sums);
    }

    SchemasImage registry() {
        return registry;
    }

    long total() {
        return Arrays.stream(buckets).sum();
    }

    /// @param count a power of two, at most [#BUCKETS_MAX]
    long[] buckets(int count) {
        var sums = new long[count];
        for (int i = 0; i < BUCKETS_MAX; i++) {
            sums[i & (count - 1)] += buckets[i];
        }
        return sums;
    }
}
