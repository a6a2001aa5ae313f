import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/// Writes the text of `moldau licenses`, or fails if a license is unknown or not permissive.
///
/// A POM does not describe the shaded and native code in its jar. The code in the shaded jar must
/// therefore also match `libraries.txt`.
///
///     java CollectLicenses.java LICENSE LIBRARIES SHADED_JAR REPOSITORY CLASS_PATH OUTPUT
class CollectLicenses {
    /// Apache-2.0, MIT, BSD and CC0, as POMs spell them. Go's license is BSD-3-Clause.
    private static final Pattern PERMISSIVE =
            Pattern.compile(
                    "(?i)(The )?(Apache( Software)?( License,?)?( Version)?[ -]2\\.0"
                            + "|(MIT(-0)?|BSD[ -][23]-Clause|Go)( License)?"
                            + "|Public Domain, per Creative Commons CC0)");

    /// Kafka's notice names the license of Jersey, which is not bundled.
    private static final Pattern COPYLEFT =
            Pattern.compile(
                    "(?i)(General|Mozilla|Eclipse)\\s+Public\\s+License|Common\\s+Development\\s+and"
                            + "|\\b([AL]?GPL|MPL|EPL)\\b"
                            + "|(?<!jersey, which is available under the )\\bCDDL\\b");

    /// Code under CC-BY-2.5 inside the packages of a permissive library.
    private static final String RESTRICTED = "javax/annotation/concurrent/";

    private static final String RULE = "=".repeat(80);

    private record Section(List<String> sources, String text) {}

    private final List<BundledJar> jars = new ArrayList<>();
    private final List<String> overview = new ArrayList<>();
    private final Set<String> problems = new TreeSet<>();

    /// The key is the text without white space, so that a text of several jars is printed once.
    private final Map<String, Section> sections = new LinkedHashMap<>();

    void main(String[] args) throws IOException {
        var listFile = Path.of(args[1]);
        var libraries = Library.readAll(listFile);
        for (var element : args[4].split(File.pathSeparator)) {
            if (element.endsWith(".jar")) {
                jars.add(BundledJar.read(Path.of(element)));
            }
        }
        jars.sort(Comparator.comparing(BundledJar::name));

        addText("Moldau, and all libraries under Apache-2.0", Files.readString(Path.of(args[0])));
        addLibraries(libraries, listFile.getParent());
        addJars(Path.of(args[3]));
        checkCode(Path.of(args[2]), libraries);

        if (!problems.isEmpty()) {
            problems.forEach(problem -> System.err.println("[ERROR] " + problem));
            System.err.println("[ERROR] See \"Add a dependency\" in CONTRIBUTING.md.");
            System.exit(1);
        }
        write(Path.of(args[5]));
    }

    private void addLibraries(List<Library> libraries, Path directory) throws IOException {
        overview.add("Moldau is licensed under Apache-2.0. It contains these libraries:\n");
        for (var library : libraries) {
            overview.add("  %-28s %s".formatted(library.name(), library.license()));
            checkPermissive(library.name(), library.license());
            var text = findText(library.text(), directory);
            if (text.isPresent()) {
                addText(library.name(), text.get());
            } else if (!library.text().isEmpty() || !library.license().equals("Apache-2.0")) {
                problems.add(library.name() + ": the license text is missing.");
            }
        }
    }

    private Optional<String> findText(String location, Path directory) throws IOException {
        var parts = location.split("!");
        if (parts.length == 2) {
            return jars.stream()
                    .filter(jar -> jar.artifact().equals(parts[0]))
                    .findFirst()
                    .map(jar -> jar.texts().get(parts[1]));
        }
        var file = directory.resolve(location);
        return Files.isRegularFile(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    private void addJars(Path repository) throws IOException {
        overview.add("\nIt is built from these jars:\n");
        for (var jar : jars) {
            jar.texts().forEach((path, text) -> addText(jar.name() + ": " + path, text));
            if (!jar.isMoldau()) {
                overview.add("  " + jar.name());
                var licenses = jar.declaredLicenses(repository);
                if (licenses.isEmpty()) {
                    problems.add(jar.name() + ": the license is unknown; its POM declares none.");
                }
                licenses.forEach(license -> checkPermissive(jar.name(), license));
            }
        }
    }

    private void checkPermissive(String subject, String license) {
        if (!PERMISSIVE.matcher(license).matches()) {
            problems.add("%s: '%s' is not a known permissive license.".formatted(subject, license));
        }
    }

    private void checkCode(Path shadedJar, List<Library> libraries) throws IOException {
        var unused = new ArrayList<>(libraries);
        try (var zip = new ZipFile(shadedJar.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                var name = Library.codeName(entry.getName());
                if (name.isEmpty()) {
                    continue;
                }
                unused.removeIf(library -> library.contains(name.get()));
                if (name.get().startsWith(RESTRICTED)
                        || libraries.stream().noneMatch(library -> library.contains(name.get()))) {
                    problems.add(
                            entry.getName().replaceFirst("/[^/]*\\.class$", "/")
                                    + ": the license is unknown; add it to libraries.txt.");
                }
            }
        }
        for (var library : unused) {
            problems.add(library.name() + ": not bundled; remove it from libraries.txt.");
        }
    }

    private void addText(String source, String text) {
        var copyleft = COPYLEFT.matcher(text);
        if (copyleft.find()) {
            problems.add("%s: the text mentions '%s'.".formatted(source, copyleft.group()));
        }
        var key = text.replaceAll("\\s+", "");
        var section = sections.computeIfAbsent(key, _ -> new Section(new ArrayList<>(), text));
        section.sources().add(source);
    }

    private void write(Path output) throws IOException {
        var lines = new ArrayList<>(overview);
        for (var section : sections.values()) {
            lines.addAll(List.of("", RULE, String.join("\n", section.sources()), RULE, ""));
            section.text().stripTrailing().lines().forEach(lines::add);
        }
        Files.write(output, lines);
    }
}
