package io.moldau.cli.node;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The data directory that is used if none is configured.
public final class DefaultDataDirectory {
    private DefaultDataDirectory() {}

    public static Path resolve(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("XDG_DATA_HOME"))
                .filter(home -> !home.isBlank())
                .map(Path::of)
                .orElseGet(() -> Path.of(System.getProperty("user.home"), ".local", "share"))
                .resolve("moldau");
    }
}
