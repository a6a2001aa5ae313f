package io.moldau.broker.registry.subject;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectImage.Version;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Remembers which version of a subject a request has matched, so that the next instance of an
/// application causes no parsing. Thread-safe.
///
/// The key has all that a match depends on. The matched version keeps its references from changing.
@NullMarked
final class MatchCache {
    private static final int ENTRY_BYTES = 500;
    private static final int REFERENCE_BYTES = 150;
    private static final int HEAP_PER_CONTRACT_BYTE = 20;

    /// The requests that may match different versions with one schema.
    enum Kind {
        LOOKUP,
        LOOKUP_WITH_DELETED,
        REGISTRATION
    }

    /// @param references those of the request, with the latest version in place of -1
    record Lookup(Kind kind, String subject, SchemaRequest request, List<Reference> references) {
        private Lookup withDigestAsText() {
            var digest = Digests.of(request.text(), List.of()).toString();
            return new Lookup(kind, subject, request.withText(digest), references);
        }

        private int heapBytes() {
            long bytes =
                    ENTRY_BYTES
                            + 2L * subject.length()
                            + (long) HEAP_PER_CONTRACT_BYTE
                                    * request.contract().getSerializedSize();
            for (var each : references) {
                bytes +=
                        2 * REFERENCE_BYTES + 2L * (each.name().length() + each.subject().length());
            }
            return Math.clamp(bytes, 0, Integer.MAX_VALUE);
        }
    }

    private record Key(
            Lookup lookup,
            long revision,
            long contextRevision,
            long rootRevision,
            int featureLevel) {}

    private final Cache<Key, Version> matches;

    MatchCache(long bytesMax) {
        this.matches =
                Caffeine.newBuilder()
                        .maximumWeight(bytesMax)
                        .<Key, Version>weigher((key, _) -> key.lookup().heapBytes())
                        .executor(Runnable::run)
                        .build();
    }

    /// @param search is called unless the request is known; only a match is remembered
    Optional<Version> get(
            Lookup lookup,
            SchemasImage registry,
            int featureLevel,
            Supplier<Optional<Version>> search) {
        var key =
                new Key(
                        lookup.withDigestAsText(),
                        registry.subject(lookup.subject()).revision(),
                        registry.subject(Contexts.of(lookup.subject())).revision(),
                        registry.subject(Contexts.ROOT).revision(),
                        featureLevel);
        var known = matches.getIfPresent(key);
        var found = known != null ? Optional.of(known) : search.get();
        if (known == null) {
            found.ifPresent(version -> matches.put(key, version));
        }
        return found;
    }
}
