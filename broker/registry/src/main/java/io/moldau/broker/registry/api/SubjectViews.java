package io.moldau.broker.registry.api;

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
import io.moldau.broker.registry.subject.References;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.proto.registry.Compatibility;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Describes subjects for the console and the commands.
@NullMarked
record SubjectViews(SchemaStore store, Access access) {
    List<SubjectSummary> list() {
        var registry = store.current();
        return new SchemaReader(store, access)
                .subjects(registry, "").stream()
                        .map(subject -> summary(registry, subject.name()))
                        .toList();
    }

    private static SubjectSummary summary(SchemasImage registry, String subject) {
        var latest = SchemaReader.find(registry, subject, SchemaReader.LATEST, true);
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
        var subject = SubjectNames.parse(request.subject());
        var registry = store.current();
        var versions = new SchemaReader(store, access).versions(registry, subject, true);
        var shown =
                SchemaReader.find(
                        registry,
                        subject,
                        Objects.requireNonNullElse(request.version(), SchemaReader.LATEST),
                        true);
        return store.checking(deadline -> {
            var parsed = References.parse(shown.schema(), registry, deadline);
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
                    parsed.readableText(),
                    shown.schema().references().stream()
                            .map(each ->
                                    new SchemaReference(
                                            each.name(),
                                            each.target().subject(),
                                            each.target().version()))
                            .toList(),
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
            Found shown, ParsedSchema parsed, Found old, Deadline deadline) {
        var registry = shown.registry();
        Function<Compatibility, List<String>> problems =
                level ->
                        CompatibilityCheck.problems(
                                parsed,
                                "version " + shown.version().number(),
                                level,
                                List.of(old.version()),
                                registry,
                                deadline);
        return new SchemaDifference(
                old.version().number(),
                LineDifference.of(
                        linesOf(old, References.parse(old.schema(), registry, deadline)),
                        linesOf(shown, parsed)),
                problems.apply(Compatibility.BACKWARD),
                problems.apply(Compatibility.FORWARD));
    }

    /// Two versions may differ only in their references.
    private static List<String> linesOf(Found found, ParsedSchema parsed) {
        return Stream.concat(
                        found.schema().references().stream()
                                .map(each -> "// %s is %s".formatted(each.name(), each.target())),
                        parsed.readableText().lines())
                .toList();
    }
}
