package io.moldau.env;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Reads environment variables as shells, Compose files and units set them. An empty variable is
/// not set, and white space around a value, such as the carriage return of a file with CRLF, is
/// ignored. The launcher and the test kit find their cache by the same rules.
@NullMarked
public final class Environment {
    private final Map<String, String> variables;

    public Environment(Map<String, String> variables) {
        this.variables = variables;
    }

    public static Environment ofProcess() {
        return new Environment(System.getenv());
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(variables.get(name))
                .map(String::strip)
                .filter(value -> !value.isEmpty());
    }

    public boolean has(String name) {
        return get(name).isPresent();
    }

    /// Expands a leading `~/`, which only a shell would have done.
    public Optional<Path> path(String name) {
        return get(name)
                .map(value ->
                        value.startsWith("~/")
                                ? Path.of(home().toString(), value.substring(2))
                                : Path.of(value));
    }

    /// Returns `HOME`, or else the directory of the account, which is all that `user.home` has.
    public Path home() {
        return Path.of(get("HOME").orElseGet(() -> System.getProperty("user.home")));
    }

    /// A relative path is ignored, as the XDG specification says. With it, a start in another
    /// directory would create a new cluster.
    public Path dataHome() {
        return path("XDG_DATA_HOME")
                .filter(Path::isAbsolute)
                .orElseGet(() -> home().resolve(".local", "share"));
    }

    public Path configHome() {
        return path("XDG_CONFIG_HOME").orElseGet(() -> home().resolve(".config"));
    }

    public Path cacheHome() {
        return path("XDG_CACHE_HOME").orElseGet(() -> home().resolve(".cache"));
    }
}
