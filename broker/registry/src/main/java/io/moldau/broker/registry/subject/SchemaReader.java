package io.moldau.broker.registry.subject;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.Contract;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Finds schemas and versions for one request.
@NullMarked
public record SchemaReader(SchemaStore store, Access access) {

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

    /// The schema of an ID never changes, so only a miss or a doubt about the context waits for the
    /// quorum.
    ///
    /// @param scope a context, or a subject that probably has the schema
    public Identified byId(int id, String scope) {
        var local = store.local();
        var subject = local.resolveAlias(scope);
        if (Contexts.of(subject).isEmpty()
                && !subject.isEmpty()
                && !has(local.subject(subject), id)) {
            var registry = store.current();
            // The ID may mean another schema in a context whose change this node lacks.
            if (store.mayLag()
                    && registry.otherContexts().findAny().isPresent()
                    && inContexts(registry, subject).noneMatch(each -> has(each, id))) {
                throw SchemaStore.noMajority();
            }
        }
        return identify(registry -> locate(registry, id, registry.resolveAlias(scope)), id);
    }

    /// Prefers a context in which the subject, or one that its topic is associated with, has the
    /// ID.
    private static Set<SchemaId> locate(SchemasImage registry, int id, String scope) {
        var context =
                Stream.concat(
                                inContexts(registry, scope),
                                Contexts.of(scope).isEmpty()
                                        ? registry.associatedWith(scope).map(registry::subject)
                                        : Stream.empty())
                        .filter(subject -> has(subject, id))
                        .findFirst()
                        .map(subject -> Contexts.of(subject.name()))
                        .orElse(Contexts.of(scope));
        return registry.schema(context, id) == null ? Set.of() : Set.of(new SchemaId(context, id));
    }

    /// Returns true if a reader that names `subject` gets the schema of a version by its ID. The
    /// subject may have another schema under that ID in an earlier context.
    static boolean isReadBack(SchemasImage registry, String subject, Version version) {
        var guid = registry.schemaOf(version).guid();
        return locate(registry, version.schemaId(), subject).stream()
                .allMatch(registry.idsByGuid().get(guid)::contains);
    }

    private static boolean has(SubjectImage subject, int id) {
        return subject.versions().stream().anyMatch(version -> version.schemaId() == id);
    }

    /// Returns the subject, and if it names no context, those with its name in the other contexts.
    /// Each has versions.
    static Stream<SubjectImage> inContexts(SchemasImage registry, String subject) {
        var others =
                Contexts.of(subject).isEmpty() && !subject.isEmpty()
                        ? registry.otherContexts().map(context -> context + subject)
                        : Stream.<String>empty();
        return Stream.concat(Stream.of(subject), others)
                .map(registry::subject)
                .filter(each -> !each.versions().isEmpty());
    }

    public Identified byGuid(UUID guid) {
        return identify(registry -> registry.idsByGuid().get(guid), guid);
    }

    /// Returns a version that has the schema and that the user may see, preferably one of `scope`.
    public Optional<Found> useOf(Identified found, String scope) {
        var registry = found.registry();
        var name = Contexts.nameIn(registry.resolveAlias(scope));
        return access
                .describable(registry.uses().get(found.schema().key()), SubjectVersion::subject)
                .stream()
                .map(use ->
                        new Found(
                                registry,
                                use.subject(),
                                Objects.requireNonNull(registry.version(use))))
                .min(
                        Comparator.comparing(
                                        (Found use) -> !Contexts.nameIn(use.subject()).equals(name))
                                .thenComparing(use -> use.version().deleted())
                                .thenComparing(Found::subject)
                                .thenComparingInt(use -> -use.version().number()));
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
    public List<SchemaId> idsOf(UUID guid) {
        var registry = byGuid(guid).registry();
        return readableIds(registry, registry.idsByGuid().get(guid)).toList();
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
    public List<SubjectVersion> uses(int id, String scope, boolean withDeleted) {
        var _ = store.current();
        var found = byId(id, scope);
        var registry = found.registry();
        return access
                .describable(registry.uses().get(found.schema().key()), SubjectVersion::subject)
                .stream()
                .filter(use ->
                        withDeleted || !Objects.requireNonNull(registry.version(use)).deleted())
                .sorted(SubjectVersion.ORDER)
                .toList();
    }

    /// Returns the subjects that have versions, in the order of their names.
    public List<SubjectImage> subjects(SchemasImage registry, String prefix) {
        return subjects(registry, prefix, false);
    }

    /// @param withSettings whether to add those that have only settings
    public List<SubjectImage> subjects(SchemasImage registry, String prefix, boolean withSettings) {
        var matching =
                registry.subjects().values().stream()
                        .filter(each ->
                                (withSettings
                                                ? !Contexts.isContext(each.name())
                                                : !each.versions().isEmpty())
                                        && SubjectNames.matches(each.name(), prefix))
                        .toList();
        return access.describable(matching, SubjectImage::name).stream()
                .sorted(Comparator.comparing(SubjectImage::name))
                .toList();
    }

    /// Returns the aliases that `prefix` selects, by their targets, as far as the user may see
    /// both.
    public Map<String, List<String>> aliases(SchemasImage registry, String prefix) {
        var names =
                registry.subjects().keySet().stream()
                        .filter(name ->
                                SubjectNames.matches(name, prefix)
                                        && !registry.resolveAlias(name).equals(name))
                        .sorted()
                        .toList();
        return access
                .describable(access.describable(names, name -> name), registry::resolveAlias)
                .stream()
                .collect(Collectors.groupingBy(registry::resolveAlias));
    }

    /// Returns the prefixes of the default context, and of those in which the user may see a
    /// subject.
    public List<String> contexts() {
        var registry = store.current();
        var others = registry.otherContexts();
        if (registry.otherContexts().findAny().isPresent() && !access.mayDescribeCluster()) {
            var visible = subjects(registry, ":.").stream().map(each -> Contexts.of(each.name()));
            others = others.filter(visible.collect(Collectors.toSet())::contains);
        }
        return Stream.concat(
                        Stream.of(Contexts.DEFAULT),
                        others.sorted(Comparator.comparing(Contexts::name)))
                .toList();
    }

    /// Returns the subject or the target of the alias, which the user may describe.
    public String resolve(String subject) {
        return access.resolve(AclOperation.DESCRIBE, subject, store::current, Access.DESCRIBE);
    }

    /// Returns at least one version.
    public List<Version> versions(String subject, boolean withDeleted) {
        var target = resolve(subject);
        return existing(store.current(), target, withDeleted);
    }

    /// Returns at least one version, also a deleted one, and follows no alias.
    public List<Version> ownVersions(String subject, SchemasImage registry) {
        access.requireDescribe(subject);
        return existing(registry, subject, true);
    }

    /// Returns the last version whose metadata has these properties.
    public Found withMetadata(String subject, Map<String, String> properties, boolean withDeleted) {
        var target = resolve(subject);
        var registry = store.current();
        return existing(registry, target, withDeleted).reversed().stream()
                .map(version -> new Found(registry, target, version))
                .filter(found -> has(found.schema().contract(), properties))
                .findFirst()
                .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.with("Schema not found"));
    }

    private static boolean has(Contract contract, Map<String, String> properties) {
        return contract.hasMetadata()
                && properties.entrySet().stream()
                        .allMatch(each ->
                                each.getValue()
                                        .equals(Contracts.property(contract, each.getKey())));
    }

    /// A consumer resolves references with a number and `withDeleted`, which then needs no quorum.
    /// A version that the default context lacks is sought in the others.
    public Found version(String subject, int number, boolean withDeleted) {
        var name = new SubjectVersion(subject, number);
        var local = store.local();
        var registry =
                withDeleted
                                && local.version(name) != null
                                && local.resolveAlias(subject).equals(subject)
                                && access.mayRead(List.of(name), local)
                        ? local
                        : store.current();
        // An alias must not change how the schemas that refer to a version are read.
        var target =
                registry.referrers().get(name).isEmpty() ? registry.resolveAlias(subject) : subject;
        if (!target.equals(subject)) {
            access.requireRead(name, registry);
        }
        var place =
                inContexts(registry, target)
                        .filter(each -> {
                            var version =
                                    number == SchemaRequest.LATEST
                                            ? each.latest()
                                            : each.version(number);
                            // A serializer may write with the latest version.
                            return version != null
                                    && (withDeleted || !version.deleted())
                                    && (number != SchemaRequest.LATEST
                                            || isReadBack(registry, target, version));
                        })
                        .findFirst()
                        .map(SubjectImage::name)
                        .orElse(target);
        access.requireRead(new SubjectVersion(place, number), registry);
        return find(registry, place, number, withDeleted);
    }

    /// Returns the IDs of the schemas that refer to a version.
    public List<Integer> referrers(String subject, int number, boolean withDeleted) {
        var _ = resolve(subject);
        var found = version(subject, number, true);
        var registry = found.registry();
        var users = registry.versionsReferringTo(found.name(), withDeleted);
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
                number != SchemaRequest.LATEST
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
