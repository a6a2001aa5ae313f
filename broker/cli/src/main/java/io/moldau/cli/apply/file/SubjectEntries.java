package io.moldau.cli.apply.file;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.records.schema.SchemaFiles;
import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.schemas.RegistryContent;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Reads a subject with the files of its schemas.
@NullMarked
final class SubjectEntries {
    private static final List<String> VERSION_FIELDS =
            List.of("file", "type", "references", "metadata", "ruleSet", "force");
    private static final List<String> SUBJECT_FIELDS =
            Stream.concat(Stream.of("subject", "config", "versions"), VERSION_FIELDS.stream())
                    .toList();
    private static final List<String> LEVELS =
            List.of(
                    "BACKWARD",
                    "BACKWARD_TRANSITIVE",
                    "FORWARD",
                    "FORWARD_TRANSITIVE",
                    "FULL",
                    "FULL_TRANSITIVE",
                    "NONE");
    private static final List<String> FLAGS =
            List.of("normalize", "validateFields", "validateNewSchemas", "validateRules");
    private static final Map<String, String> TYPES_BY_EXTENSION =
            Map.of("AVSC", "AVRO", "PROTO", "PROTOBUF", "JSON", "JSON");

    private SubjectEntries() {}

    static Setup.Subject read(Value value) {
        var fields = Fields.of(value, "A schema", SUBJECT_FIELDS);
        var name = fields.requiredText("subject").replaceFirst("^:\\.:", "");
        fields.location().reject(NameSpelling.blanksProblem("subject", name));
        var versions = new ArrayList<Setup.Version>();
        for (var version : fields.list("versions")) {
            versions.add(version(Fields.of(version, "A version", VERSION_FIELDS), name));
        }
        if (VERSION_FIELDS.stream().anyMatch(fields::has)) {
            if (!versions.isEmpty()) {
                throw fields.location()
                        .invalid(
                                "With 'versions', each version has its own file, type and references.");
            }
            versions.add(version(fields, name));
        }
        if (versions.isEmpty() && !fields.has("config")) {
            throw fields.location().invalid("A schema needs a file, versions or a config.");
        }
        var config = config(fields, "config");
        if (!versions.isEmpty() && config.containsKey("alias")) {
            throw fields.location()
                    .invalid("An alias has no versions of its own. List them under its target.");
        }
        return new Setup.Subject(fields.location(), name, versions, config);
    }

    /// The registry would ignore a misspelled setting.
    static Map<String, Object> config(Fields entry, String field) {
        var value = entry.get(field);
        var config = new TreeMap<String, Object>();
        if (value == null) {
            return config;
        }
        var fields =
                Fields.of(
                        value,
                        "'" + field + "'",
                        RegistryContent.SETTINGS.stream().sorted().toList());
        fields.byName()
                .forEach((name, setting) ->
                        config.put(
                                name,
                                FLAGS.contains(name) && fields.has(name)
                                        ? fields.flag(name)
                                        : RegistryContent.withoutDefaults(
                                                setting.value().toJson())));
        for (var name : List.of("compatibility", "compatibilityPolicy")) {
            config.computeIfPresent(
                    name, (_, _) -> fields.requiredText(name).toUpperCase(Locale.ROOT));
        }
        if (config.get("compatibility") instanceof String level && !LEVELS.contains(level)) {
            throw fields.locationOf("compatibility")
                    .invalid(
                            "'compatibility' must be one of %s."
                                    .formatted(String.join(", ", LEVELS)));
        }
        return config;
    }

    private static Setup.Version version(Fields fields, String subject) {
        var location = fields.locationOf("file");
        var file = location.resolve(fields.requiredText("file"));
        var body = new TreeMap<String, Object>();
        body.put("schemaType", typeOf(fields, file));
        body.put("schema", textOf(file, location));
        for (var name : RegistryContent.CONTRACT_FIELDS) {
            var contract = fields.get(name);
            if (contract != null) {
                body.put(name, contract.toJson());
            }
        }
        var references =
                fields.list("references").stream().map(each -> reference(each, subject)).toList();
        return new Setup.Version(location, file, body, references, fields.flag("force"));
    }

    private static String typeOf(Fields fields, Path file) {
        var name = file.toString().toUpperCase(Locale.ROOT);
        var type =
                fields.has("type")
                        ? fields.requiredText("type").toUpperCase(Locale.ROOT)
                        : TYPES_BY_EXTENSION.getOrDefault(
                                name.substring(name.lastIndexOf('.') + 1), "");
        if (!TYPES_BY_EXTENSION.containsValue(type)) {
            throw fields.locationOf("type")
                    .invalid(
                            "Set 'type' to avro, protobuf or json, as the type of %s."
                                    .formatted(file));
        }
        return type;
    }

    private static String textOf(Path file, Location location) {
        try {
            return SchemaFiles.text(file);
        } catch (NoSuchFileException _) {
            throw location.invalid("There is no file %s.".formatted(file));
        } catch (UnreadableTextException undecodable) {
            throw location.invalid("Cannot read %s.".formatted(undecodable.getMessage()));
        } catch (IOException | CodecException unreadable) {
            throw location.invalid("Cannot read %s: %s".formatted(file, unreadable.getMessage()));
        }
    }

    private static Setup.Reference reference(Value value, String parent) {
        var fields = Fields.of(value, "A reference", List.of("name", "subject", "version", "file"));
        var file = fields.text("file");
        var version = fields.integer("version");
        if (version != null && (file != null || version < 1)) {
            throw fields.location()
                    .invalid(
                            "A reference has a file, a version from 1, or neither for the last version.");
        }
        return new Setup.Reference(
                fields.location(),
                fields.requiredText("name"),
                RegistryContent.qualify(parent, fields.requiredText("subject")),
                version,
                file == null ? null : fields.location().resolve(file));
    }

    /// Returns the subjects, each after those that it refers to.
    static Map<String, Setup.Subject> inOrderOfReferences(Map<String, Setup.Subject> subjects) {
        var ordered = new LinkedHashMap<String, Setup.Subject>();
        subjects.values().forEach(subject -> add(subject, subjects, new HashSet<>(), ordered));
        return ordered;
    }

    private static void add(
            Setup.Subject subject,
            Map<String, Setup.Subject> subjects,
            Set<String> referrers,
            Map<String, Setup.Subject> ordered) {
        if (ordered.containsKey(subject.name())) {
            return;
        }
        if (!referrers.add(subject.name())) {
            throw subject.location()
                    .invalid("The references of %s lead back to it.".formatted(subject.name()));
        }
        for (var version : subject.versions()) {
            for (var reference : version.references()) {
                var target = subjects.get(reference.subject());
                if (reference.file() != null
                        && (target == null || target.versionOf(reference).isEmpty())) {
                    throw reference
                            .location()
                            .invalid(
                                    "No version of %s in these files has the file %s."
                                            .formatted(reference.subject(), reference.file()));
                }
                if (target != null && !target.name().equals(subject.name())) {
                    add(target, subjects, referrers, ordered);
                }
            }
        }
        ordered.put(subject.name(), subject);
    }
}
