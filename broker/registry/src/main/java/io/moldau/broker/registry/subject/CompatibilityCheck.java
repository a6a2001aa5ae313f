package io.moldau.broker.registry.subject;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.CompatibilityPolicy;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/// Applies a compatibility level. `BACKWARD` means that the new schema reads the data of the old
/// one, and `FORWARD` the reverse.
@NullMarked
public final class CompatibilityCheck {
    private CompatibilityCheck() {}

    /// Applies all settings of a subject to the schema of a new version.
    static List<String> problemsOfNew(
            ParsedSchema schema,
            Contract contract,
            Settings settings,
            List<Version> versions,
            SchemasImage registry,
            Deadline deadline) {
        var problems = new ArrayList<String>();
        if (settings.getValidateFields()) {
            schema.validateFields();
            var reserved = Contracts.reservedFields(contract);
            if (!versions.isEmpty()) {
                Contracts.reservedFields(registry.schemaOf(versions.getLast()).contract()).stream()
                        .filter(field -> !reserved.contains(field))
                        .map(field ->
                                "%s: Version %s reserves this field, and the new schema's confluent:reserved lacks it."
                                        .formatted(quote(field), versions.getLast().number()))
                        .forEach(problems::add);
            }
            reserved.stream()
                    .filter(schema.topLevelFields()::contains)
                    .map(field ->
                            "%s: The new schema has this field, which its confluent:reserved forbids."
                                    .formatted(quote(field)))
                    .forEach(problems::add);
        }
        var group = settings.getCompatibilityGroup();
        var inGroup =
                versions.stream()
                        .filter(each ->
                                !settings.hasCompatibilityGroup()
                                        || Objects.equals(
                                                Contracts.property(contract, group),
                                                Contracts.property(
                                                        registry.schemaOf(each).contract(), group)))
                        .toList();
        problems.addAll(problems(schema, "the new schema", settings, inGroup, registry, deadline));
        return problems.stream().limit(Incompatibility.REPORTED_MAX).toList();
    }

    /// Compares with the latest version, or for a transitive level with all, and stops at the first
    /// that is incompatible.
    ///
    /// @param name of the new schema in the result
    /// @param settings the level and the policy
    /// @return a sentence or two for each problem
    public static List<String> problems(
            ParsedSchema schema,
            String name,
            Settings settings,
            List<Version> versions,
            SchemasImage registry,
            Deadline deadline) {
        var level = settings.getCompatibility();
        for (var version : level == Compatibility.NONE ? List.<Version>of() : versions.reversed()) {
            var problems =
                    deadline.scoped(
                            () -> problems(schema, name, settings, version, registry, deadline));
            if (!problems.isEmpty() || !level.name().endsWith("_TRANSITIVE")) {
                return problems;
            }
        }
        return List.of();
    }

    private static List<String> problems(
            ParsedSchema schema,
            String name,
            Settings settings,
            Version version,
            SchemasImage registry,
            Deadline deadline) {
        var oldName = "version " + version.number();
        var old = References.tryParse(registry.schemaOf(version), registry, deadline).orElse(null);
        if (old == null) {
            return List.of(
                    "The registry cannot parse %s, which was imported, so it cannot compare the two. Register with force=true."
                            .formatted(oldName));
        }
        BiFunction<ParsedSchema, ParsedSchema, List<Incompatibility>> reading =
                (reader, writer) ->
                        settings.getCompatibilityPolicy() == CompatibilityPolicy.LENIENT
                                ? reader.problemsReadingLeniently(writer, deadline)
                                : reader.problemsReading(writer, deadline);
        var problems = new ArrayList<String>();
        if (!settings.getCompatibility().name().startsWith("FORWARD")) {
            reading.apply(schema, old).forEach(each -> problems.add(describe(each, name, oldName)));
        }
        if (!settings.getCompatibility().name().startsWith("BACKWARD")) {
            reading.apply(old, schema).forEach(each -> problems.add(describe(each, oldName, name)));
        }
        return problems.stream().limit(Incompatibility.REPORTED_MAX).toList();
    }

    private static String describe(Incompatibility problem, String reader, String writer) {
        return problem.location()
                + ": "
                + named(named(problem.rule(), "reader", reader), "writer", writer);
    }

    private static String named(String rule, String role, String name) {
        return rule.replace("the " + role, name)
                .replace("The " + role, Character.toUpperCase(name.charAt(0)) + name.substring(1));
    }
}
