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

    /// @param request with a digest in place of its text
    /// @param references those of the request, with the version that -1 stands for
    private record Key(
            Kind kind,
            String subject,
            long revision,
            long contextRevision,
            long rootRevision,
            boolean hasContexts,
            SchemaRequest request,
            List<Reference> references) {
        int heapBytes() {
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

    private final Cache<Key, Version> matches;

    MatchCache(long bytesMax) {
        this.matches =
                Caffeine.newBuilder()
                        .maximumWeight(bytesMax)
                        .<Key, Version>weigher((key, _) -> key.heapBytes())
                        .executor(Runnable::run)
                        .build();
    }

    /// Also checks the permissions on the references.
    ///
    /// @param search is called unless the request is known; only a match is remembered
    Optional<Version> get(
            Kind kind,
            Registrar registrar,
            SchemasImage registry,
            Supplier<Optional<Version>> search) {
        var request = registrar.request();
        if (request.text().isBlank() || !SubjectNames.isUnicode(request.text())) {
            return search.get();
        }
        var subject = registrar.subject();
        var key =
                new Key(
                        kind,
                        subject,
                        registry.subject(subject).revision(),
                        registry.subject(Contexts.of(subject)).revision(),
                        registry.subject(Contexts.ROOT).revision(),
                        registrar.store().hasContexts(),
                        request.withText(Digests.of(request.text(), List.of()).toString()),
                        Candidate.references(request, subject, registry, registrar.access()));
        var known = matches.getIfPresent(key);
        var found = known != null ? Optional.of(known) : search.get();
        if (known == null) {
            found.ifPresent(version -> matches.put(key, version));
        }
        return found;
    }
}
