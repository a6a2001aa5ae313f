package io.moldau.broker.registry.subject;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.SchemaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the version of a subject that has the schema of a request, or an equivalent text.
///
/// Digests decide most requests. Other versions are compared by their fingerprints, for which a
/// node parses each at most once.
@NullMarked
final class VersionFinder {
    private record Fingerprints(UUID plain, UUID normalized) {}

    /// By identity, so an entry ends with the schema, and while it lasts has the same references.
    private static final Cache<StoredSchema, Fingerprints> FINGERPRINTS =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    private final Candidate candidate;
    private final SchemasImage registry;
    private final boolean normalizes;
    private final boolean matchesEquivalent;
    private final Deadline deadline;
    private final Map<Integer, Boolean> equivalentIds = new HashMap<>();
    private @Nullable UUID fingerprint;

    /// @param matchesEquivalent false for a registration before the finalization, whose text an
    ///   older node must find. That one compares only digests, and Avro with inlined references. It
    ///   does not apply to Protobuf, for which an older node may have stored another text.
    VersionFinder(
            Candidate candidate,
            SchemasImage registry,
            boolean normalizes,
            boolean matchesEquivalent,
            Deadline deadline) {
        this.candidate = candidate;
        this.registry = registry;
        this.normalizes = normalizes;
        this.matchesEquivalent = matchesEquivalent;
        this.deadline = deadline;
    }

    /// Prefers a version with this very contract to one that differs in `confluent:version`.
    Optional<Version> find(List<Version> versions, Contract contract) {
        return findExactly(versions, contract)
                .or(() ->
                        findSchema(
                                versions,
                                each ->
                                        Contracts.differInVersion(
                                                contract,
                                                registry.schemaOf(each).contract(),
                                                each.number())));
    }

    Optional<Version> findExactly(List<Version> versions, Contract contract) {
        return findSchema(versions, each -> registry.schemaOf(each).contract().equals(contract));
    }

    Optional<Version> findWithAnyContract(List<Version> versions) {
        return findSchema(versions, _ -> true);
    }

    /// Returns the last of the versions with the most similar text.
    private Optional<Version> findSchema(List<Version> versions, Predicate<Version> hasContract) {
        var schema = candidate.schema();
        for (var isEqual :
                List.<Predicate<StoredSchema>>of(
                        stored ->
                                stored.hasDigestOf(schema, false)
                                        || Candidate.hasSameText(stored, schema),
                        stored -> normalizes && stored.hasDigestOf(schema, true))) {
            for (var version : versions.reversed()) {
                if (isEqual.test(registry.schemaOf(version)) && hasContract.test(version)) {
                    return Optional.of(version);
                }
            }
        }
        for (var version : versions.reversed()) {
            if (hasContract.test(version)
                    && equivalentIds.computeIfAbsent(
                            version.schemaId(), _ -> isEquivalent(registry.schemaOf(version)))) {
                return Optional.of(version);
            }
        }
        return Optional.empty();
    }

    private boolean isEquivalent(StoredSchema stored) {
        var parsed = candidate.parsed();
        if (parsed == null || stored.type() != parsed.type() || !hasReferencesOf(stored)) {
            return false;
        }
        var known = FINGERPRINTS.getIfPresent(stored);
        if (known == null && SchemaFormats.mayEqual(parsed, stored.text(), deadline)) {
            known = deadline.scoped(() -> fingerprintsOf(stored)).orElse(null);
        }
        if (known == null) {
            return false;
        }
        if (fingerprint == null) {
            fingerprint = parsed.fingerprint(normalizes, deadline);
        }
        return fingerprint.equals(normalizes ? known.normalized() : known.plain());
    }

    /// Avro's serializers send a schema with its references inlined.
    private boolean hasReferencesOf(StoredSchema stored) {
        var references = candidate.schema().references();
        if (references.isEmpty() && !stored.references().isEmpty()) {
            return stored.type() == SchemaType.AVRO;
        }
        return (matchesEquivalent || stored.type() == SchemaType.PROTOBUF)
                && (normalizes
                        ? Set.copyOf(references).equals(Set.copyOf(stored.references()))
                        : references.equals(stored.references()));
    }

    private Optional<Fingerprints> fingerprintsOf(StoredSchema stored) {
        var result =
                References.tryParse(stored, registry, deadline)
                        .map(parsed ->
                                new Fingerprints(
                                        parsed.fingerprint(false, deadline),
                                        parsed.fingerprint(true, deadline)));
        result.ifPresent(each -> FINGERPRINTS.put(stored, each));
        return result;
    }
}
