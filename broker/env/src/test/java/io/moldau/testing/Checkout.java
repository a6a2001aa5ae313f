package io.moldau.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The files of the repository, for a test that runs in the directory of any module.
public final class Checkout {
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

    private Checkout() {}

    public static Path root() {
        var directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("mvnw"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    public static Path path(String first, String... more) {
        return root().resolve(first, more);
    }

    /// Returns the Java files of a module and of the modules in it.
    ///
    /// @param kind `main` or `test`
    public static List<Path> sources(Path module, String kind) throws IOException {
        var sources = new ArrayList<Path>();
        for (var each : modules(module)) {
            var directory = each.resolve("src", kind, "java");
            if (Files.exists(directory)) {
                try (var files = Files.walk(directory)) {
                    files.filter(Files::isRegularFile).forEach(sources::add);
                }
            }
        }
        return sources;
    }

    /// Returns the directories of a module and of the modules in it.
    public static List<Path> modules(Path module) throws IOException {
        var modules = new ArrayList<>(List.of(module));
        var pom = Files.readString(module.resolve("pom.xml"));
        for (var child : MODULE.matcher(pom).results().toList()) {
            modules.addAll(modules(module.resolve(child.group(1))));
        }
        return modules;
    }
}
