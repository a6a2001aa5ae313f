package io.moldau.broker.registry.api;

import io.moldau.broker.admin.model.SchemaModel.ContractEntry;
import io.moldau.broker.admin.model.SchemaModel.SchemaDifference;
import io.moldau.broker.admin.model.SchemaModel.SchemaReference;
import io.moldau.broker.admin.model.SchemaModel.SchemaVersion;
import io.moldau.broker.admin.model.SchemaModel.SubjectDetail;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectSummary;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.subject.Access;
import io.moldau.broker.registry.subject.CompatibilityCheck;
import io.moldau.broker.registry.subject.Contracts;
import io.moldau.broker.registry.subject.References;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.broker.registry.subject.SchemaRequest;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.proto.registry.Compatibility;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Describes subjects for the console and the commands.
@NullMarked
record SubjectViews(SchemaStore store, Access access) {
    List<SubjectSummary> list() {
        var registry = store.current();
        return new SchemaReader(store, access)
                .subjects(registry, SubjectNames.ALL_CONTEXTS).stream()
                        .map(subject -> summary(registry, subject.name()))
                        .toList();
    }

    private static SubjectSummary summary(SchemasImage registry, String subject) {
        var latest = SchemaReader.find(registry, subject, SchemaRequest.LATEST, true);
        var settings = registry.effectiveSettings(subject);
        return new SubjectSummary(
                subject,
                latest.schema().type().name(),
                registry.subject(subject).versions(false).size(),
                latest.version().number(),
                latest.schema().id(),
                settings.getCompatibility().name(),
                settings.getMode().name(),
                latest.version().timeMs());
    }

    SubjectDetail describe(SubjectRequest request) {
        var reader = new SchemaReader(store, access);
        var name = SubjectNames.parse(request.subject());
        // The list has the versions that a subject had before it became an alias.
        var subject =
                store.current().subject(name).versions().isEmpty() ? reader.resolve(name) : name;
        var registry = store.current();
        var versions = reader.ownVersions(subject, registry);
        var shown =
                SchemaReader.find(
                        registry,
                        subject,
                        Objects.requireNonNullElse(request.version(), SchemaRequest.LATEST),
                        true);
        return store.checking(deadline -> {
            var parsed = References.tryParse(shown.schema(), registry, deadline);
            return new SubjectDetail(
                    summary(registry, subject),
                    versions.stream()
                            .map(each ->
                                    new SchemaVersion(
                                            each.number(),
                                            each.schemaId(),
                                            each.deleted(),
                                            each.timeMs()))
                            .toList(),
                    shown.version().number(),
                    shown.schema().id(),
                    shown.schema().guid().toString(),
                    shown.schema().type().name(),
                    textOf(shown, parsed),
                    shown.schema().references().stream()
                            .map(each ->
                                    new SchemaReference(
                                            each.name(),
                                            each.target().subject(),
                                            each.target().version()))
                            .toList(),
                    contractOf(shown).toList(),
                    request.against() == null
                            ? null
                            : compare(
                                    shown,
                                    parsed,
                                    SchemaReader.find(registry, subject, request.against(), true),
                                    deadline));
        });
    }

    private static SchemaDifference compare(
            Found shown, Optional<ParsedSchema> parsed, Found old, Deadline deadline) {
        var registry = shown.registry();
        Function<Compatibility, List<String>> problems =
                level ->
                        parsed.isEmpty()
                                ? List.of(
                                        "The registry cannot parse version %s."
                                                .formatted(shown.version().number()))
                                : CompatibilityCheck.problems(
                                        parsed.get(),
                                        "version " + shown.version().number(),
                                        registry.effectiveSettings(shown.subject()).toBuilder()
                                                .setCompatibility(level)
                                                .build(),
                                        List.of(old.version()),
                                        registry,
                                        deadline);
        return new SchemaDifference(
                old.version().number(),
                LineDifference.of(
                        linesOf(old, References.tryParse(old.schema(), registry, deadline)),
                        linesOf(shown, parsed)),
                problems.apply(Compatibility.BACKWARD),
                problems.apply(Compatibility.FORWARD));
    }

    /// Two versions may differ only in their references or their contracts.
    private static List<String> linesOf(Found found, Optional<ParsedSchema> parsed) {
        var references =
                found.schema().references().stream()
                        .map(each -> "%s is %s".formatted(each.name(), each.target()));
        var contract =
                contractOf(found)
                        .map(each -> "%s %s: %s".formatted(each.kind(), each.name(), each.value()));
        return Stream.concat(
                        Stream.concat(references, contract).map(line -> "// " + line),
                        textOf(found, parsed).lines())
                .toList();
    }

    private static String textOf(Found found, Optional<ParsedSchema> parsed) {
        return parsed.map(ParsedSchema::readableText).orElse(found.schema().text());
    }

    private static Stream<ContractEntry> contractOf(Found found) {
        var contract = found.schema().contract();
        var metadata = contract.getMetadata();
        var sensitive = Set.copyOf(metadata.getSensitiveList());
        var properties =
                metadata.getPropertiesList().stream()
                        .map(each ->
                                new ContractEntry(
                                        "property",
                                        each.getName(),
                                        sensitive.contains(each.getName())
                                                ? "(sensitive)"
                                                : each.getValue()));
        var tags =
                metadata.getTagsList().stream()
                        .map(each ->
                                new ContractEntry(
                                        "tags",
                                        each.getPath(),
                                        String.join(", ", each.getTagsList())));
        var rules =
                Contracts.rules(contract.getRuleSet())
                        .map(each ->
                                new ContractEntry(
                                        each.getDisabled() ? "disabled rule" : "rule",
                                        each.getName(),
                                        String.join(
                                                        " ",
                                                        each.getType(),
                                                        each.getKind(),
                                                        each.getMode(),
                                                        each.getExpr())
                                                .strip()));
        return Stream.concat(Stream.concat(properties, tags), rules);
    }
}
