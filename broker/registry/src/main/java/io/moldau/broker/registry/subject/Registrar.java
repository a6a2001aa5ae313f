package io.moldau.broker.registry.subject;

import static io.moldau.broker.registry.subject.Access.REGISTER;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.SchemaType;
import io.moldau.proto.registry.SubjectChange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Looks up, checks and registers the schema of one request.
///
/// @param subject if it is an alias, its target is used
@NullMarked
public record Registrar(SchemaStore store, Access access, String subject, SchemaRequest request) {
    /// @param registry has the references of the schema
    public record Registered(SchemasImage registry, int version, StoredSchema schema) {}

    /// @param existing the version that has the schema already
    /// @param added otherwise, the schema of the new version
    private record Checked(
            @Nullable Version existing, @Nullable StoredSchema added, @Nullable String title) {}

    /// A subject of the default context that lacks the schema is also sought in the other contexts.
    public Found lookUp(boolean withDeleted) {
        var registry = store.current();
        if (!access.permits(AclOperation.DESCRIBE, subject, registry)) {
            var referenced =
                    findReferenced(
                            registry,
                            () -> lookUpInSubject(withDeleted, registry),
                            each -> each.version().number());
            if (referenced.isPresent()) {
                return referenced.get();
            }
        }
        var target = resolved(AclOperation.DESCRIBE);
        var found =
                target.lookUpInSubject(withDeleted, registry)
                        .or(() -> target.lookUpInOtherContexts(withDeleted, registry));
        return found.orElseThrow(() -> {
            var _ = SchemaReader.existing(registry, target.subject, withDeleted);
            return RegistryError.SCHEMA_NOT_FOUND.with(
                    request.type() == SchemaType.PROTOBUF
                            ? "Schema not found. If a version differs only in the order of messages, or declares a map before a nested message, let the serializer register its own schema once."
                            : "Schema not found");
        });
    }

    /// Serializers look up and register the imports of their schema, which they may read without a
    /// permission on the subjects of those.
    private <T> Optional<T> findReferenced(
            SchemasImage registry, Supplier<Optional<T>> search, ToIntFunction<T> number) {
        var versions =
                registry.subject(subject).versions().stream()
                        .map(each -> new SubjectVersion(subject, each.number()))
                        .toList();
        if (!registry.resolveAlias(subject).equals(subject)
                || !access.mayRead(versions, registry)) {
            return Optional.empty();
        }
        return search.get()
                .filter(each ->
                        access.mayRead(
                                List.of(new SubjectVersion(subject, number.applyAsInt(each))),
                                registry));
    }

    private Optional<Found> lookUpInSubject(boolean withDeleted, SchemasImage registry) {
        var versions = registry.subject(subject).versions(withDeleted);
        if (versions.isEmpty()) {
            return Optional.empty();
        }
        var kind = withDeleted ? MatchCache.Kind.LOOKUP_WITH_DELETED : MatchCache.Kind.LOOKUP;
        return match(kind, registry, deadline -> lookUp(versions, registry, deadline))
                .map(version -> new Found(registry, subject, version));
    }

    private Optional<Version> match(
            MatchCache.Kind kind,
            SchemasImage registry,
            Function<Deadline, Optional<Version>> search) {
        if (request.text().isBlank() || !SubjectNames.isUnicode(request.text())) {
            return store.parsing(search);
        }
        // This also checks the permissions on the references.
        var references = Candidate.references(request, subject, registry, access);
        var lookup = new MatchCache.Lookup(kind, subject, request, references);
        return store.matches()
                .get(lookup, registry, store.featureLevel(), () -> store.parsing(search));
    }

    private Optional<Found> lookUpInOtherContexts(boolean withDeleted, SchemasImage registry) {
        var places =
                SchemaReader.inContexts(registry, subject)
                        .filter(place -> !place.name().equals(subject))
                        .toList();
        return places.isEmpty()
                ? Optional.empty()
                : store.parsing(deadline -> lookUp(places, withDeleted, registry, deadline));
    }

    private Optional<Found> lookUp(
            List<SubjectImage> places,
            boolean withDeleted,
            SchemasImage registry,
            Deadline deadline) {
        for (var place : places) {
            var versions = place.versions(withDeleted);
            try {
                var found =
                        versions.isEmpty()
                                ? Optional.<Version>empty()
                                : deadline.scoped(() ->
                                        in(place.name()).lookUp(versions, registry, deadline));
                if (found.isPresent() && SchemaReader.isReadBack(registry, subject, found.get())) {
                    return Optional.of(new Found(registry, place.name(), found.get()));
                }
            } catch (InvalidSchemaException | RegistryException _) {
                // The references are not in that context.
            }
        }
        return Optional.empty();
    }

    private Optional<Version> lookUp(
            List<Version> versions, SchemasImage registry, Deadline deadline) {
        var candidate = Candidate.of(request, subject, registry, access, deadline);
        var finder = new VersionFinder(candidate, registry, normalizes(registry), true, deadline);
        var found =
                Stream.of(
                                request.contract(),
                                inherited(registry),
                                Contracts.withoutEmptyParts(request.contract()))
                        .distinct()
                        .flatMap(contract -> finder.find(versions, contract).stream())
                        .findFirst()
                        .or(() -> findByText(finder, versions));
        if (found.isEmpty()) {
            var _ = candidate.valid();
        }
        return found;
    }

    /// Returns why the subject's settings reject the schema.
    ///
    /// @param number the only version to compare with; null for those that a registration checks
    public List<String> check(@Nullable Integer number) {
        return resolved(AclOperation.DESCRIBE).check(number, store.current());
    }

    private List<String> check(@Nullable Integer number, SchemasImage registry) {
        var live = registry.subject(subject).versions(false);
        if (number != null && number != SchemaRequest.LATEST && live.isEmpty()) {
            throw RegistryError.VERSION_NOT_FOUND.with("Version %s not found.".formatted(number));
        }
        var versions =
                number == null || live.isEmpty()
                        ? live
                        : List.of(SchemaReader.find(registry, subject, number, false).version());
        return store.checking(deadline -> {
            var candidate = Candidate.of(request, subject, registry, access, deadline);
            return existing(candidate, versions, registry, deadline).isPresent()
                    ? List.of()
                    : problems(candidate, inherited(registry), versions, registry, deadline);
        });
    }

    /// Returns the existing version if the subject has the schema, for which the permission to read
    /// it is enough.
    ///
    /// @param skipsCheck whether to register an incompatible schema, or one with the ID of a
    ///   deleted one
    public Registered register(boolean skipsCheck) {
        var registry = store.current();
        if (!skipsCheck && !access.permits(AclOperation.WRITE, subject, registry)) {
            var readable =
                    access.permits(AclOperation.DESCRIBE, subject, registry)
                            ? in(registry.resolveAlias(subject)).findRegistered(registry)
                            : findReferenced(
                                    registry, () -> findRegistered(registry), Registered::version);
            if (readable.isPresent()) {
                return readable.get();
            }
        }
        var target = resolved(AclOperation.WRITE);
        if (skipsCheck) {
            access.require(AclOperation.ALTER_CONFIGS, target.subject, REGISTER);
        }
        return target.findRegistered(registry)
                .orElseGet(() -> target.registerNew(subject, skipsCheck));
    }

    /// Serializers register what exists, which must wait for no check.
    private Optional<Registered> findRegistered(SchemasImage registry) {
        var live = registry.subject(subject).versions(false);
        if (request.id() != null || request.number() != null || live.isEmpty()) {
            return Optional.empty();
        }
        return match(
                        MatchCache.Kind.REGISTRATION,
                        registry,
                        deadline ->
                                existing(
                                        Candidate.of(request, subject, registry, access, deadline),
                                        live,
                                        registry,
                                        deadline))
                .map(version -> registered(version, registry));
    }

    /// @param requested the subject, or its alias
    private Registered registerNew(String requested, boolean skipsCheck) {
        return store.changing(
                subject,
                registry -> {
                    var checked =
                            store.checking(deadline -> prepare(registry, skipsCheck, deadline));
                    if (checked.existing() != null) {
                        return registered(checked.existing(), registry);
                    }
                    access.requireNewVersion(subject, checked.title(), registry);
                    if (!requested.equals(subject)) {
                        access.requireNewVersion(requested, checked.title(), registry);
                    }
                    return add(Objects.requireNonNull(checked.added()), registry, skipsCheck);
                });
    }

    private Registrar resolved(AclOperation operation) {
        return in(
                access.resolve(
                        operation,
                        subject,
                        store::current,
                        operation == AclOperation.WRITE ? REGISTER : Access.DESCRIBE));
    }

    private Registrar in(String other) {
        return new Registrar(store, access, other, request);
    }

    private static Registered registered(Version version, SchemasImage registry) {
        return new Registered(registry, version.number(), registry.schemaOf(version));
    }

    /// Returns the version that a registration would repeat.
    private Optional<Version> existing(
            Candidate candidate, List<Version> versions, SchemasImage registry, Deadline deadline) {
        var finder =
                new VersionFinder(
                        candidate,
                        registry,
                        normalizes(registry),
                        store.supports(FeatureLevel.EQUIVALENT_SCHEMAS),
                        deadline);
        var number = request.number();
        boolean isOnlyLatest =
                request.version() != null
                        && number == null
                        && store.supports(FeatureLevel.SCHEMA_CONTEXTS);
        var eligible =
                (isOnlyLatest && !versions.isEmpty() ? List.of(versions.getLast()) : versions)
                        .stream()
                                .filter(each -> number == null || number == each.number())
                                .filter(each ->
                                        request.id() == null || request.id() == each.schemaId())
                                .toList();
        if (number != null || request.id() != null) {
            return finder.findExactly(eligible, requested());
        }
        var contracts = new LinkedHashSet<Contract>();
        boolean hasDefaults = Contracts.hasDefaults(registry.effectiveSettings(subject));
        if (!hasDefaults) {
            contracts.add(requested());
        }
        if (!isOnlyLatest || hasDefaults) {
            contracts.add(inherited(registry));
        }
        if (!hasDefaults && latestContract(registry).equals(Contract.getDefaultInstance())) {
            contracts.add(Contracts.withoutEmptyParts(requested()));
        }
        return contracts.stream()
                .flatMap(each -> finder.find(eligible, each).stream())
                .findFirst()
                .or(() -> findByText(finder, eligible));
    }

    /// A serializer keeps its version when later versions or the settings get another contract.
    private Optional<Version> findByText(VersionFinder finder, List<Version> versions) {
        return request.hasOnlyText()
                ? finder.find(versions, request.contract())
                        .or(() -> finder.findWithAnyContract(versions))
                : Optional.empty();
    }

    private Checked prepare(SchemasImage registry, boolean skipsCheck, Deadline deadline) {
        var candidate = Candidate.of(request, subject, registry, access, deadline);
        var settings = registry.effectiveSettings(subject);
        boolean imports = settings.getMode() == Mode.IMPORT && request.id() != null;
        var versions =
                registry.subject(subject)
                        .versions(
                                imports
                                        && request.number() != null
                                        && !store.supports(FeatureLevel.SCHEMA_CONTEXTS));
        var existing = existing(candidate, versions, registry, deadline);
        if (existing.isPresent()) {
            return new Checked(existing.get(), null, null);
        }
        if (candidate.hasEdition()) {
            store.requireEditions();
        }
        if (imports) {
            // An ID belongs to all subjects of its context.
            access.require(AclOperation.ALTER, SchemasImage.GLOBAL, REGISTER);
            return new Checked(null, candidate.toStored(request, requested(), registry), null);
        }
        var title = candidate.valid().title().orElse(null);
        requireNewVersionAllowed(candidate.schema(), registry);
        var contract = inherited(registry);
        if (store.supports(FeatureLevel.SCHEMA_CONTEXTS)
                && (request.version() != null || Contracts.hasVersion(contract))) {
            contract = Contracts.withVersion(contract, nextNumber(registry));
        }
        var problems =
                problems(
                        candidate, contract, skipsCheck ? List.of() : versions, registry, deadline);
        if (!problems.isEmpty()) {
            throw RegistryError.INCOMPATIBLE_SCHEMA.with(
                    "The schema is incompatible with the subject '%s', whose level is %s. %s"
                            .formatted(
                                    subject,
                                    settings.getCompatibility(),
                                    String.join(" ", problems)));
        }
        return new Checked(null, candidate.toStored(request, contract, registry), title);
    }

    private void requireNewVersionAllowed(StoredSchema schema, SchemasImage registry) {
        SubjectChanges.requireWritable(registry, subject);
        var mode = registry.effectiveSettings(subject).getMode();
        if (mode == Mode.IMPORT || request.id() != null) {
            throw RegistryError.NOT_PERMITTED.with(
                    (mode == Mode.IMPORT
                                    ? "Subject %s is not in read-write mode. In the mode IMPORT, a schema needs an id. If an import was interrupted, repeat it."
                                    : "Subject %s is not in import mode, so the registry assigns the id.")
                            .formatted(subject));
        }
        var number = request.number();
        if (number != null && number != nextNumber(registry)) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. The next version is %s, not %s."
                            .formatted(nextNumber(registry), number));
        }
        for (var reference : schema.references()) {
            if (Objects.requireNonNull(registry.version(reference.target())).deleted()) {
                throw RegistryError.INVALID_SCHEMA.with(
                        "Invalid schema. It refers to %s, which is deleted."
                                .formatted(reference.target()));
            }
        }
    }

    private List<String> problems(
            Candidate candidate,
            Contract contract,
            List<Version> versions,
            SchemasImage registry,
            Deadline deadline) {
        var settings = registry.effectiveSettings(subject);
        var parsed = candidate.valid();
        boolean isStrict = !settings.hasValidateNewSchemas() || settings.getValidateNewSchemas();
        parsed.validate(isStrict, deadline);
        if (isStrict) {
            parsed.validateNamespaces(
                    () ->
                            Optional.ofNullable(registry.subject(subject).latest())
                                    .flatMap(latest ->
                                            References.tryParse(
                                                    registry.schemaOf(latest), registry, deadline)),
                    deadline);
        }
        return CompatibilityCheck.problemsOfNew(
                parsed, contract, settings, versions, registry, deadline);
    }

    private Registered add(StoredSchema schema, SchemasImage registry, boolean skipsCheck) {
        int number = Objects.requireNonNullElseGet(request.number(), () -> nextNumber(registry));
        var replaced = registry.subject(subject).version(number);
        if (replaced != null
                && !(replaced.deleted() && store.supports(FeatureLevel.SCHEMA_CONTEXTS))) {
            throw RegistryError.NOT_PERMITTED.with(
                    "There is another schema or id in %s."
                            .formatted(new SubjectVersion(subject, number)));
        }
        if (replaced != null
                && !(replaced.key().equals(schema.key())
                        && registry.schemaOf(replaced).isSameAs(schema, false))) {
            access.require(AclOperation.DELETE, subject, REGISTER);
        }
        var add =
                AddVersion.newBuilder()
                        .setSchema(schema.toProto())
                        .setNumber(number)
                        .setTimeMs(store.nowMs())
                        .setKeepsId(request.id() != null)
                        .setReusesDeletedId(skipsCheck)
                        .setReplacesDeleted(replaced != null)
                        .setNormalizes(normalizes(registry) || mayUseEquivalent(schema, registry));
        References.targets(schema, registry).forEach(each -> add.addReferencedIds(each.schemaId()));
        var outcome =
                store.submit(
                        registry,
                        SubjectChange.newBuilder().setSubject(subject).setAdd(add),
                        access,
                        REGISTER,
                        replaced == null
                                ? Map.of("version", number)
                                : Map.of("version", number, "replacedId", replaced.schemaId()));
        return new Registered(registry, number, ((Outcome.SchemaRegistered) outcome).schema());
    }

    /// The order of members never counts in Avro, but a text that has an ID keeps it. Before the
    /// finalization, an older node must find the text as it was sent.
    private boolean mayUseEquivalent(StoredSchema schema, SchemasImage registry) {
        return schema.type() == SchemaType.AVRO
                && store.supports(FeatureLevel.EQUIVALENT_SCHEMAS)
                && registry.find(schema, false).isEmpty();
    }

    /// Clients send empty metadata, which must not need a feature level.
    private Contract requested() {
        return store.supports(FeatureLevel.SCHEMA_CONTEXTS)
                ? request.contract()
                : Contracts.withoutEmptyParts(request.contract());
    }

    private Contract inherited(SchemasImage registry) {
        return Contracts.inherit(
                requested(), latestContract(registry), registry.effectiveSettings(subject));
    }

    private Contract latestContract(SchemasImage registry) {
        var latest = registry.subject(subject).latest();
        return latest == null
                ? Contract.getDefaultInstance()
                : registry.schemaOf(latest).contract();
    }

    private int nextNumber(SchemasImage registry) {
        var all = registry.subject(subject).versions();
        return all.isEmpty() ? 1 : all.getLast().number() + 1;
    }

    private boolean normalizes(SchemasImage registry) {
        return request.normalizes() || registry.effectiveSettings(subject).getNormalize();
    }
}
