package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.schemas.RegistryClient;
import io.moldau.cli.schemas.RegistryContent;
import io.moldau.cli.schemas.RegistryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Exports the subjects of the schema registry, with a file for each version that is not deleted.
@NullMarked
final class SubjectExport {
    private static final String DIRECTORY = "schemas";
    private static final int FILE_NAME_MAX = 150;
    private static final Map<String, String> EXTENSIONS =
            Map.of("AVRO", "avsc", "PROTOBUF", "proto", "JSON", "json");

    private final List<String> omissions;
    private final Map<RegistryContent.Name, String> files = new HashMap<>();
    private final Map<String, String> textsByFile = new LinkedHashMap<>();

    /// In lower case, because a file system may ignore the case.
    private final Set<String> usedNames = new HashSet<>();

    private final Set<String> withSecrets = new TreeSet<>();

    SubjectExport(List<String> omissions) {
        this.omissions = omissions;
    }

    /// Returns the subjects that are left out, and that the files therefore must not own.
    List<String> ignored() {
        return List.copyOf(withSecrets);
    }

    List<Map<String, Object>> read(ClusterReader cluster, Ownership ownership) throws Exception {
        var names = cluster.ownedSubjects(ownership);
        if (names.isEmpty() && (!ownership.ownsCluster() || cluster.registry().isAbsent())) {
            return List.of();
        }
        var content =
                new RegistryReader(new RegistryClient(cluster.registry()), cluster.progress())
                        .read(names, List.of());
        content.configs().keySet().stream()
                .filter(name -> !name.isEmpty() && ownership.owns(Kind.SUBJECT, name))
                // The root of the contexts reports a level even if it has none.
                .filter(name ->
                        !name.equals(RegistryContent.ROOT)
                                || !SchemaPlanner.REGISTRY_DEFAULTS.equals(
                                        content.configs().get(name)))
                .forEach(names::add);
        removeSecrets(names, content);
        var versions = new HashMap<String, List<RegistryContent.Entry>>();
        for (var version : content.versions().values()) {
            var subject = version.name().subject();
            if (names.contains(subject) && !version.isDeleted() && !content.isAlias(subject)) {
                versions.computeIfAbsent(subject, _ -> new ArrayList<>()).add(version);
                addFile(version);
            }
        }
        content.modes()
                .forEach((subject, mode) -> {
                    if (names.contains(subject) && !mode.equals("READWRITE")) {
                        omissions.add(
                                "The mode %s of the subject %s is left out."
                                        .formatted(mode, subject));
                    }
                });
        if (ownership.ownsCluster() && !content.associations().isEmpty()) {
            omissions.add(
                    "The registry's associations are left out. 'moldau schemas export' copies them.");
        }
        var entries = new ArrayList<Map<String, Object>>();
        for (var name : names) {
            var entry = entryOf(name, versions.getOrDefault(name, List.of()), content);
            if (entry.size() > 1) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private void removeSecrets(Set<String> names, RegistryContent content) {
        names.stream()
                .filter(name -> Contracts.hasSecret(content.configs().get(name)))
                .forEach(withSecrets::add);
        content.versions().values().stream()
                .filter(version -> !version.isDeleted() && Contracts.hasSecret(version.schema()))
                .forEach(version -> withSecrets.add(version.name().subject()));
        names.removeAll(withSecrets);
        withSecrets.forEach(name ->
                omissions.add(
                        "The subject %s is left out, because its metadata has a sensitive property."
                                .formatted(name)));
    }

    private void addFile(RegistryContent.Entry version) {
        var subject = version.name().subject().replaceAll("^\\.|[^A-Za-z0-9._-]", "_");
        var base = subject.substring(0, Math.min(subject.length(), FILE_NAME_MAX));
        var name = "%s.v%s".formatted(base, version.name().version());
        for (int copy = 2; !usedNames.add(name.toLowerCase(Locale.ROOT)); copy++) {
            name = "%s-%s.v%s".formatted(base, copy, version.name().version());
        }
        var file =
                "%s/%s.%s"
                        .formatted(
                                DIRECTORY,
                                name,
                                EXTENSIONS.get(String.valueOf(version.schema().get("schemaType"))));
        files.put(version.name(), file);
        textsByFile.put(
                file, String.valueOf(version.schema().get("schema")).stripTrailing() + "\n");
    }

    private Map<String, Object> entryOf(
            String name, List<RegistryContent.Entry> versions, RegistryContent content) {
        var entry =
                SetupExport.entry(
                        "subject", name, "config", content.configs().getOrDefault(name, Map.of()));
        var listed = new ArrayList<Map<String, Object>>();
        for (var version : versions) {
            var references = new ArrayList<Map<String, Object>>();
            content.referencesOf(version)
                    .forEach((imported, target) -> {
                        var file = files.get(target);
                        references.add(
                                SetupExport.entry(
                                        "name",
                                        imported,
                                        "subject",
                                        target.subject(),
                                        file == null ? "version" : "file",
                                        file == null ? target.version() : file));
                    });
            var fields =
                    SetupExport.entry(
                            "file", Objects.requireNonNull(files.get(version.name())),
                            "references", references,
                            // The subject may have had another level when it accepted the version.
                            "force", !listed.isEmpty());
            for (var field : RegistryContent.CONTRACT_FIELDS) {
                // Without the field, a version would inherit that of the one before it.
                if (version.schema().containsKey(field)
                        || (!listed.isEmpty()
                                && Contracts.hasContent(listed.getLast().get(field)))) {
                    fields.put(field, version.schema().getOrDefault(field, Map.of()));
                }
            }
            listed.add(fields);
        }
        entry.putAll(
                listed.size() == 1 ? listed.getFirst() : SetupExport.entry("versions", listed));
        return entry;
    }

    void write(Path directory) throws IOException {
        for (var file : textsByFile.entrySet()) {
            Files.createDirectories(directory.resolve(DIRECTORY));
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
    }
}
