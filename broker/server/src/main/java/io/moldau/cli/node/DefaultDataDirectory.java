package io.moldau.cli.node;

import io.moldau.env.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The data directory that is used if none is configured.
///
/// Earlier versions ignored `HOME` and took `XDG_DATA_HOME` literally. Their directory stays in use
/// while only it holds data.
///
/// @param notice for the operator, if the former directory holds data
@NullMarked
public record DefaultDataDirectory(Path path, Optional<String> notice) {
    /// @param name of the directory in the user's data directory
    public static DefaultDataDirectory of(String name, Map<String, String> variables) {
        var current = new Environment(variables).dataHome().resolve(name);
        var configured = variables.getOrDefault("XDG_DATA_HOME", "");
        var former =
                configured.isBlank()
                        ? Path.of(System.getProperty("user.home"), ".local", "share", name)
                        : Path.of(configured, name);
        if (!holdsData(former) || isSame(former, current)) {
            return new DefaultDataDirectory(current, Optional.empty());
        }
        if (holdsData(current)) {
            return new DefaultDataDirectory(
                    current,
                    Optional.of(
                            "The data directory is %s. The default of earlier versions, %s, also holds data; to use that, name it with --data."
                                    .formatted(current, former)));
        }
        return new DefaultDataDirectory(
                former,
                Optional.of(
                        "The data directory is %s, the default of earlier versions, because it holds data. To use %s, move the data there while no node runs, or name a directory with --data."
                                .formatted(former, current)));
    }

    private static boolean holdsData(Path directory) {
        var names = directory.toFile().list();
        return names != null && names.length > 0;
    }

    static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false; // One of them does not exist.
        }
    }
}
