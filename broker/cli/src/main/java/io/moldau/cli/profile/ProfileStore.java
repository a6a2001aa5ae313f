package io.moldau.cli.profile;

import io.moldau.cli.common.CliException;
import io.moldau.env.Environment;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A directory with one properties file per profile. The keys are the names of connection options,
/// without the dashes. A profile names the file that holds a password, never the password.
record ProfileStore(Path directory) {
    static final String BOOTSTRAP = "bootstrap-server";
    static final String USER = "user";
    static final String PASSWORD_FILE = "user-password-file";
    static final String TRUST = "trust";
    static final String COMMAND_CONFIG = "command-config";
    static final String SCHEMA_REGISTRY = "schema-registry";
    static final List<String> KEYS =
            List.of(BOOTSTRAP, USER, PASSWORD_FILE, TRUST, COMMAND_CONFIG, SCHEMA_REGISTRY);

    private static final List<String> FILE_KEYS = List.of(PASSWORD_FILE, TRUST, COMMAND_CONFIG);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,99}");
    private static final String SUFFIX = ".properties";

    /// The file that holds the name of the default profile.
    private static final String DEFAULT_FILE = "default";

    /// Returns the store of the current user. The system property `moldau.config.home` takes
    /// precedence over `XDG_CONFIG_HOME`.
    static ProfileStore ofUser() {
        var configured = System.getProperty("moldau.config.home", "");
        var base =
                configured.isBlank() ? Environment.ofProcess().configHome() : Path.of(configured);
        return new ProfileStore(base.resolve("moldau").resolve("profiles"));
    }

    Path fileOf(String name) {
        if (!NAME.matcher(name).matches()) {
            throw CliException.usage(
                    "\"%s\" is not a valid profile name; use up to 100 ASCII letters, digits, '.', '_' and '-'."
                            .formatted(name));
        }
        var file = directory.resolve(name + SUFFIX);
        if (Files.exists(file)) {
            checkCase(name);
        }
        return file;
    }

    /// Otherwise a command would read, replace or delete the profile of another cluster.
    private void checkCase(String name) {
        var similar = names().stream().filter(name::equalsIgnoreCase).toList();
        if (!similar.isEmpty() && !similar.contains(name)) {
            throw CliException.usage(
                    "The profile %s exists, and the file system of %s cannot tell it from %s; use that spelling, or another name."
                            .formatted(similar.getFirst(), directory, name));
        }
    }

    List<String> names() {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .filter(NAME.asMatchPredicate())
                    .sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            throw CliException.failure("Cannot list %s: %s.".formatted(directory, e));
        }
    }

    /// Returns the options of a profile. A relative path is resolved against the directory.
    ///
    /// @throws CliException the profile does not exist or is invalid
    Map<String, String> read(String name) {
        var file = fileOf(name);
        var options = new TreeMap<String, String>();
        try {
            TextFile.properties(file).forEach((key, value) -> options.put(key, value.strip()));
        } catch (NoSuchFileException _) {
            throw notFound(name);
        } catch (IOException e) {
            throw CliException.usage("Cannot read profile %s: %s.".formatted(name, e.getMessage()));
        }
        for (var key : options.keySet()) {
            if (!KEYS.contains(key)) {
                throw CliException.usage(
                        "%s has the unknown key %s; the keys are %s. Put client settings in the file that %s names."
                                .formatted(file, key, String.join(", ", KEYS), COMMAND_CONFIG));
            }
        }
        options.values().removeIf(String::isEmpty);
        // Otherwise the command would run on the default cluster.
        if (!options.containsKey(BOOTSTRAP)) {
            throw CliException.usage(
                    "%s has no address; add %s=HOST:PORT.".formatted(file, BOOTSTRAP));
        }
        FILE_KEYS.forEach(key ->
                options.computeIfPresent(key, (_, path) -> directory.resolve(path).toString()));
        return options;
    }

    /// Creates or replaces a profile atomically. Only its owner can read the file.
    void write(String name, Map<String, String> options) {
        var properties = new Properties();
        properties.putAll(options);
        replace(
                fileOf(name),
                writer ->
                        properties.store(
                                writer, "Connection options for moldau --profile " + name));
    }

    /// Returns the name that `profiles use` has stored. That profile may have been removed since.
    Optional<String> defaultName() {
        var file = directory.resolve(DEFAULT_FILE);
        // Commands must work in a process that cannot enter its home directory.
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (var lines = TextFile.lines(file)) {
            return Optional.ofNullable(lines.readLine()).map(String::strip);
        } catch (IOException e) {
            throw CliException.usage(
                    "Cannot read the default profile's name: %s.".formatted(e.getMessage()));
        }
    }

    void setDefault(String name) {
        replace(directory.resolve(DEFAULT_FILE), writer -> writer.write(name + "\n"));
    }

    void unsetDefault() {
        var file = directory.resolve(DEFAULT_FILE);
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw CliException.failure("Cannot delete %s: %s.".formatted(file, e));
        }
    }

    private interface Content {
        void writeTo(Writer writer) throws IOException;
    }

    private void replace(Path file, Content content) {
        try {
            var temporary = Files.createTempFile(Files.createDirectories(directory), ".", ".tmp");
            try (var writer = Files.newBufferedWriter(temporary)) {
                content.writeTo(writer);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw CliException.failure("Cannot write %s: %s.".formatted(file, e));
        }
    }

    void delete(String name) {
        try {
            Files.delete(fileOf(name));
        } catch (NoSuchFileException _) {
            throw notFound(name);
        } catch (IOException e) {
            throw CliException.failure("Cannot delete %s: %s.".formatted(fileOf(name), e));
        }
    }

    private CliException notFound(String name) {
        if (defaultName().equals(Optional.of(name))) {
            return CliException.usage(
                    "The default profile %s no longer exists; select another with moldau profiles use NAME, or none with moldau profiles use --none."
                            .formatted(name));
        }
        var names = names();
        return CliException.usage(
                names.isEmpty()
                        ? "There is no profile %1$s; create it with: moldau profiles set %1$s -b HOST:PORT"
                                .formatted(name)
                        : "There is no profile %s; the profiles are %s."
                                .formatted(name, String.join(", ", names)));
    }
}
