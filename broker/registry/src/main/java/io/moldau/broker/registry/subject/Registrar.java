package io.moldau.broker.registry.subject;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.SchemaType;
import io.moldau.proto.registry.SubjectChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Looks up, checks and registers the schema of one request.
@NullMarked
public record Registrar(SchemaStore store, Access access, String subject, SchemaRequest request) {
    private static final String NEW_SCHEMA = "the new schema";

    /// @param existing the version that has the schema already
    private record Checked(Candidate candidate, Optional<Version> existing) {}

    /// @param registry has the references of the schema
    public record Registered(SchemasImage registry, int version, StoredSchema schema) {}

    public Found lookUp(boolean withDeleted) {
        access.requireDescribe(subject);
        var registry = store.current();
        var versions = SchemaReader.existing(registry, subject, withDeleted);
        return find(versions, registry)
                .map(version -> new Found(registry, subject, version))
                .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.with("Schema not found"));
    }

    private Optional<Version> find(List<Version> versions, SchemasImage registry) {
        return store.parsing(deadline ->
                match(
                        Candidate.of(request, registry, access, deadline),
                        versions,
                        registry,
                        deadline));
    }

    /// Returns why the subject's level rejects the schema.
    ///
    /// @param number the only version to compare with; null for those that a registration checks
    public List<String> check(@Nullable Integer number) {
        access.requireDescribe(subject);
        var registry = store.current();
        var live = registry.subject(subject).versions(false);
        if (number != null && number != SchemaReader.LATEST && live.isEmpty()) {
            throw RegistryError.VERSION_NOT_FOUND.with("Version %s not found.".formatted(number));
        }
        var versions =
                number == null || live.isEmpty()
                        ? live
                        : List.of(SchemaReader.find(registry, subject, number, false).version());
        return store.checking(deadline -> {
            var candidate = Candidate.of(request, registry, access, deadline);
            return match(candidate, versions, registry, deadline).isPresent()
                    ? List.of()
                    : problems(candidate, versions, registry, deadline);
        });
    }

    /// Returns the existing version if the subject has the schema.
    ///
    /// @param skipsCheck whether to register an incompatible schema, or one with the ID of a
    ///   deleted one
    public Registered register(boolean skipsCheck) {
        access.require(AclOperation.WRITE, subject, "RegisterSchema");
        if (skipsCheck) {
            access.require(AclOperation.ALTER_CONFIGS, subject, "RegisterSchema");
        }
        var current = store.current();
        if (request.id() == null && request.version() == null) {
            // Serializers register what exists, which must wait for no check.
            var live = current.subject(subject).versions(false);
            var existing = live.isEmpty() ? Optional.<Version>empty() : find(live, current);
            if (existing.isPresent()) {
                return new Registered(
                        current, existing.get().number(), current.schemaOf(existing.get()));
            }
        }
        return store.changing(
                subject,
                registry -> {
                    var checked =
                            store.checking(deadline -> prepare(registry, skipsCheck, deadline));
                    return checked.existing()
                            .map(version ->
                                    new Registered(
                                            registry, version.number(), registry.schemaOf(version)))
                            .orElseGet(() -> add(checked.candidate(), registry, skipsCheck));
                });
    }

    private Checked prepare(SchemasImage registry, boolean skipsCheck, Deadline deadline) {
        var candidate = Candidate.of(request, registry, access, deadline);
        var mode = registry.effectiveSettings(subject).getMode();
        boolean imports = mode == Mode.IMPORT && request.id() != null;
        var live = registry.subject(subject).versions(false);
        var eligible =
                registry.subject(subject).versions(imports && request.version() != null).stream()
                        .filter(each ->
                                request.version() == null || request.version() == each.number())
                        .filter(each -> request.id() == null || request.id() == each.schemaId())
                        .toList();
        var existing = match(candidate, eligible, registry, deadline);
        if (existing.isPresent()) {
            return new Checked(candidate, existing);
        }
        if (imports) {
            // IDs are global.
            access.require(AclOperation.ALTER, SchemasImage.GLOBAL, "RegisterSchema");
            return new Checked(candidate, existing);
        }
        SubjectChanges.requireWritable(registry, subject);
        if (mode == Mode.IMPORT || request.id() != null) {
            throw RegistryError.NOT_PERMITTED.with(
                    (mode == Mode.IMPORT
                                    ? "Subject %s is not in read-write mode. In the mode IMPORT, a schema needs an id. If an import was interrupted, repeat it."
                                    : "Subject %s is not in import mode, so the registry assigns the id.")
                            .formatted(subject));
        }
        if (request.version() != null && request.version() != nextNumber(registry)) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. The next version is %s, not %s."
                            .formatted(nextNumber(registry), request.version()));
        }
        for (var reference : candidate.schema().references()) {
            if (Objects.requireNonNull(registry.version(reference.target())).deleted()) {
                throw RegistryError.INVALID_SCHEMA.with(
                        "Invalid schema. It refers to %s, which is deleted."
                                .formatted(reference.target()));
            }
        }
        var problems = problems(candidate, skipsCheck ? List.of() : live, registry, deadline);
        if (!problems.isEmpty()) {
            throw RegistryError.INCOMPATIBLE_SCHEMA.with(
                    "The schema is incompatible with the subject '%s', whose level is %s. %s"
                            .formatted(
                                    subject,
                                    registry.effectiveSettings(subject).getCompatibility(),
                                    String.join(" ", problems)));
        }
        return new Checked(candidate, existing);
    }

    private List<String> problems(
            Candidate candidate, List<Version> versions, SchemasImage registry, Deadline deadline) {
        candidate.parsed().validate(true, deadline);
        return CompatibilityCheck.problems(
                candidate.parsed(),
                NEW_SCHEMA,
                registry.effectiveSettings(subject).getCompatibility(),
                versions,
                registry,
                deadline);
    }

    private Registered add(Candidate candidate, SchemasImage registry, boolean skipsCheck) {
        access.requireNewVersion(subject);
        int number = request.version() != null ? request.version() : nextNumber(registry);
        if (registry.subject(subject).version(number) != null) {
            throw RegistryError.NOT_PERMITTED.with(
                    "There is another schema or id in %s."
                            .formatted(new SubjectVersion(subject, number)));
        }
        var add =
                AddVersion.newBuilder()
                        .setSchema(
                                candidate
                                        .schema()
                                        .withId(Objects.requireNonNullElse(request.id(), 0))
                                        .toProto())
                        .setNumber(number)
                        .setTimeMs(store.nowMs())
                        .setKeepsId(request.id() != null)
                        .setReusesDeletedId(skipsCheck)
                        .setNormalizes(normalizes(registry))
                        .addAllReferencedIds(candidate.referencedIds());
        var outcome =
                store.submit(
                        registry,
                        SubjectChange.newBuilder().setSubject(subject).setAdd(add),
                        access,
                        "RegisterSchema",
                        Map.of("version", number));
        return new Registered(registry, number, ((Outcome.SchemaRegistered) outcome).schema());
    }

    private int nextNumber(SchemasImage registry) {
        var all = registry.subject(subject).versions();
        return all.isEmpty() ? 1 : all.getLast().number() + 1;
    }

    private boolean normalizes(SchemasImage registry) {
        return request.normalizes() || registry.effectiveSettings(subject).getNormalize();
    }

    /// Avro's serializers send a schema with its references inlined, which also matches.
    private Optional<Version> match(
            Candidate candidate, List<Version> versions, SchemasImage registry, Deadline deadline) {
        var schema = candidate.schema();
        Predicate<StoredSchema> isInlined =
                stored ->
                        schema.type() == SchemaType.AVRO
                                && schema.references().isEmpty()
                                && !stored.references().isEmpty()
                                && References.parse(stored, registry, deadline)
                                        .formatted("resolved")
                                        .equals(Optional.of(candidate.parsed().canonicalText()));
        boolean normalizes = normalizes(registry);
        return Stream.<Predicate<StoredSchema>>of(
                        stored -> stored.isSameAs(schema, false),
                        stored -> normalizes && stored.isSameAs(schema, true),
                        isInlined)
                .map(matches ->
                        versions.reversed().stream()
                                .filter(each -> matches.test(registry.schemaOf(each)))
                                .findFirst())
                .flatMap(Optional::stream)
                .findFirst();
    }
}
