package io.moldau.broker.registry.subject;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Finds schemas and versions for one request.
@NullMarked
public record SchemaReader(SchemaStore store, Access access) {
    /// Selects the latest version.
    public static final int LATEST = -1;

    /// A version with its subject and the state that has it.
    public record Found(SchemasImage registry, String subject, Version version) {
        public StoredSchema schema() {
            return registry.schemaOf(version);
        }

        public SubjectVersion name() {
            return new SubjectVersion(subject, version.number());
        }
    }

    /// A schema with the state that has it.
    public record Identified(SchemasImage registry, StoredSchema schema) {}

    /// The schema of an ID never changes, so only a miss waits for the quorum.
    public Identified byId(int id) {
        var key = new SchemaId("", id);
        return identify(
                registry -> registry.schemas().containsKey(key) ? Set.of(key) : Set.of(), id);
    }

    public Identified byGuid(UUID guid) {
        return identify(registry -> registry.idsByGuid().get(guid), guid);
    }

    private Identified identify(Function<SchemasImage, Set<SchemaId>> ids, Object name) {
        var local = readable(store.local(), ids);
        if (local.isPresent()) {
            return local.get();
        }
        var registry = store.current();
        var found = readable(registry, ids);
        var uses =
                ids.apply(registry).stream()
                        .flatMap(id -> registry.uses().get(id).stream())
                        .min(SubjectVersion.ORDER);
        if (found.isEmpty() && uses.isPresent()) {
            try {
                access.requireDescribe(uses.get().subject()); // Records the denial.
            } catch (ApiException _) {
                // Its message would reveal the subject.
            }
            throw ApiException.of(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Schema %s is in no subject whose topic you may describe.".formatted(name));
        }
        return found.orElseThrow(
                () -> RegistryError.SCHEMA_NOT_FOUND.with("Schema %s not found".formatted(name)));
    }

    /// Returns the IDs with this GUID that the user may read.
    public List<Integer> idsOf(UUID guid) {
        var registry = byGuid(guid).registry();
        return readableIds(registry, registry.idsByGuid().get(guid)).map(SchemaId::id).toList();
    }

    private Stream<SchemaId> readableIds(SchemasImage registry, Set<SchemaId> ids) {
        return ids.stream()
                .sorted(SchemaId.ORDER)
                .filter(id -> access.mayRead(registry.uses().get(id), registry));
    }

    private Optional<Identified> readable(
            SchemasImage registry, Function<SchemasImage, Set<SchemaId>> ids) {
        return readableIds(registry, ids.apply(registry))
                .findFirst()
                .map(id ->
                        new Identified(
                                registry, Objects.requireNonNull(registry.schemas().get(id))));
    }

    /// Returns the versions that have a schema, as far as the user may see them.
    public List<SubjectVersion> uses(int id, boolean withDeleted) {
        var _ = store.current();
        var registry = byId(id).registry();
        return access
                .describable(registry.uses().get(new SchemaId("", id)), SubjectVersion::subject)
                .stream()
                .filter(use ->
                        withDeleted || !Objects.requireNonNull(registry.version(use)).deleted())
                .sorted(SubjectVersion.ORDER)
                .toList();
    }

    /// Returns the subjects that have versions, in the order of their names.
    public List<SubjectImage> subjects(SchemasImage registry, String prefix) {
        var matching =
                registry.subjects().values().stream()
                        .filter(each ->
                                !each.versions().isEmpty() && each.name().startsWith(prefix))
                        .toList();
        return access.describable(matching, SubjectImage::name).stream()
                .sorted(Comparator.comparing(SubjectImage::name))
                .toList();
    }

    /// Returns at least one version.
    public List<Version> versions(SchemasImage registry, String subject, boolean withDeleted) {
        access.requireDescribe(subject);
        return existing(registry, subject, withDeleted);
    }

    /// A consumer resolves references with a number and `withDeleted`, which then needs no quorum.
    public Found version(String subject, int number, boolean withDeleted) {
        var name = new SubjectVersion(subject, number);
        var local = store.local();
        var registry =
                withDeleted && local.version(name) != null && access.mayRead(List.of(name), local)
                        ? local
                        : store.current();
        access.requireRead(name, registry);
        return find(registry, subject, number, withDeleted);
    }

    /// Returns the IDs of the schemas that refer to a version.
    public List<Integer> referrers(String subject, int number, boolean withDeleted) {
        access.requireDescribe(subject);
        var registry = store.current();
        var users =
                registry.versionsReferringTo(
                        find(registry, subject, number, true).name(), withDeleted);
        return access.describable(users, SubjectVersion::subject).stream()
                .map(use -> Objects.requireNonNull(registry.version(use)).schemaId())
                .distinct()
                .sorted()
                .toList();
    }

    public static Found find(
            SchemasImage registry, String subject, int number, boolean withDeleted) {
        var versions = existing(registry, subject, withDeleted);
        var live = registry.subject(subject).versions(false);
        var version =
                number != LATEST
                        ? registry.subject(subject).version(number)
                        : (live.isEmpty() ? versions : live).getLast();
        if (version == null || (version.deleted() && !withDeleted)) {
            throw RegistryError.VERSION_NOT_FOUND.with("Version %s not found.".formatted(number));
        }
        return new Found(registry, subject, version);
    }

    static List<Version> existing(SchemasImage registry, String subject, boolean withDeleted) {
        var versions = registry.subject(subject).versions(withDeleted);
        if (versions.isEmpty()) {
            throw RegistryError.SUBJECT_NOT_FOUND.with(
                    "Subject '%s' not found.".formatted(subject));
        }
        return versions;
    }
}
