package io.moldau.cli.apply.file;

import io.moldau.cli.common.CliException;
import io.moldau.env.TextFile;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the files that the arguments name, and parses their documents.
@NullMarked
final class SetupFiles {
    private static final int FILE_BYTES_MAX = 64 << 20;
    private static final Pattern SETUP_NAME = Pattern.compile("(?i).*\\.(ya?ml|json)");

    /// What an editor makes of a name that it does not know.
    private static final Pattern MISNAMED = Pattern.compile("(?i).*\\.(ya?ml|json)\\.txt");

    private static final Pattern YAML_COMMENT = Pattern.compile("(?m)^[ \\t]*#.*$");

    private SetupFiles() {}

    /// A JSON file in a directory is skipped if it is a schema: if it has `$schema`, or if another
    /// file names it as one.
    static List<Value> documents(List<Path> paths) throws IOException {
        var files = new LinkedHashMap<Path, Path>();
        for (var path : paths) {
            for (var file : Files.isDirectory(path) ? filesIn(path) : List.of(path)) {
                files.putIfAbsent(identityOf(file), file);
            }
        }
        var parsed = new LinkedHashMap<Path, List<Value>>();
        var schemas = new HashSet<Path>();
        for (var file : files.entrySet()) {
            var documents = parse(file.getValue());
            parsed.put(file.getKey(), documents);
            for (var document : documents) {
                if (fieldOf(document, "schemas") instanceof Value.Sequence subjects) {
                    addSchemaFiles(subjects, schemas);
                }
            }
        }
        var documents = new ArrayList<Value>();
        files.forEach((identity, file) -> {
            var content = Objects.requireNonNull(parsed.get(identity));
            boolean isSchema =
                    isJson(file)
                            && (schemas.contains(identity)
                                    || (!paths.contains(file) && isJsonSchema(content.getFirst())));
            if (!isSchema) {
                content.stream()
                        .filter(each -> !(each instanceof Value.Null))
                        .forEach(documents::add);
            }
        });
        if (documents.isEmpty()) {
            throw CliException.usage(
                    "There are no entries in %s. Check the path, and that the files were saved."
                            .formatted(
                                    paths.stream()
                                            .map(Path::toString)
                                            .collect(Collectors.joining(", "))));
        }
        return documents;
    }

    /// A set-up can have `$schema` too, for an editor.
    private static boolean isJsonSchema(Value document) {
        return fieldOf(document, "$schema") != null
                && SetupReader.SECTIONS.stream().allMatch(name -> fieldOf(document, name) == null);
    }

    private static @Nullable Value fieldOf(Value value, String name) {
        var field = value instanceof Value.Mapping mapping ? mapping.fields().get(name) : null;
        return field == null ? null : field.value();
    }

    private static void addSchemaFiles(Value.Sequence entries, Set<Path> schemas) {
        for (var entry : entries.items()) {
            if (fieldOf(entry, "file") instanceof Value.Scalar name) {
                schemas.add(identityOf(name.location().resolve(name.text())));
            }
            if (fieldOf(entry, "versions") instanceof Value.Sequence versions) {
                addSchemaFiles(versions, schemas);
            }
        }
    }

    /// Returns a path that is equal for all names of one file.
    static Path identityOf(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException _) {
            return file; // A pipe, or a missing file, which its reader reports.
        }
    }

    /// Hidden names are skipped, such as `.git` and the `..data` of a ConfigMap's volume.
    private static List<Path> filesIn(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        addFiles(directory, new HashSet<>(), files);
        if (files.isEmpty()) {
            throw CliException.usage(
                    "The directory %s has no file that ends in .yaml, .yml or .json."
                            .formatted(directory));
        }
        return files;
    }

    private static void addFiles(Path directory, Set<Path> visited, List<Path> files)
            throws IOException {
        if (!visited.add(identityOf(directory))) {
            return;
        }
        List<Path> children;
        try (var entries = Files.list(directory)) {
            children = entries.sorted().toList();
        }
        for (var child : children) {
            var name = String.valueOf(child.getFileName());
            if (name.startsWith(".")) {
                continue;
            }
            if (Files.isDirectory(child)) {
                addFiles(child, visited, files);
            } else if (SETUP_NAME.matcher(name).matches()) {
                files.add(child);
            } else if (MISNAMED.matcher(name).matches()) {
                throw CliException.usage(
                        "%s would not be read. Remove .txt from its name, or move it out of the directory."
                                .formatted(child));
            } else if (!Files.exists(child)) {
                throw CliException.usage(
                        "The link %s has no target, so files may be missing. Repair or remove it."
                                .formatted(child));
            }
        }
    }

    private static boolean isJson(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".json");
    }

    private static List<Value> parse(Path file) throws IOException {
        String text;
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw CliException.usage("%s is larger than 64 MiB. Split it.".formatted(file));
            }
            text = TextFile.text(file, all -> YAML_COMMENT.matcher(all).replaceAll(""));
        } catch (NoSuchFileException _) {
            throw CliException.usage("There is no file %s.".formatted(file));
        } catch (UnreadableTextException undecodable) {
            throw CliException.usage("Cannot read %s.".formatted(undecodable.getMessage()));
        }
        boolean isJson =
                isJson(file)
                        || (!SETUP_NAME.matcher(file.toString()).matches()
                                && text.stripLeading().startsWith("{"));
        return isJson ? List.of(JsonDocument.parse(file, text)) : YamlDocuments.parse(file, text);
    }
}
