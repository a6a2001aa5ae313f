package io.moldau.cli.node;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.SettingUnits;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that give a node its settings, shared by `start` and `check`.
public final class SettingsOptions {
    /// Settings files to look for without `--config`, separated by colons. The container image sets
    /// it to the paths where Kafka's images expect a mounted `server.properties`.
    private static final String SEARCH = "MOLDAU_CONFIG_SEARCH";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "settings file in the format of Kafka's server.properties")
    private Path configFile;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "setting that overrides the file and the environment")
    private final Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = {"-d", "--data"},
            paramLabel = "DIR,...",
            description = "data directories, one per disk (log.dirs)")
    private String data;

    @Option(
            names = {"-l", "--listen"},
            paramLabel = "HOST:PORT",
            description = "address for client connections (listeners)")
    private String listen;

    @Option(
            names = {"-j", "--join"},
            paramLabel = "HOST:PORT,...",
            description = "cluster addresses of other nodes (cluster.join)")
    private String join;

    private final Path kafkaDefault;

    public SettingsOptions() {
        this(Path.of(NodeSettings.KAFKA_LOG_DIR));
    }

    SettingsOptions(Path kafkaDefault) {
        this.kafkaDefault = kafkaDefault;
    }

    /// Loads the settings for a command that reads a node's files.
    ///
    /// @param overrides take precedence over the file and the environment
    /// @throws InvalidSettingException if a setting is refused or has an invalid value
    public static BrokerConfig load(@Nullable Path configFile, Map<String, String> overrides) {
        var options = new SettingsOptions();
        return BrokerConfig.load(options.withDirectory(options.given(configFile, overrides)));
    }

    /// Loads the settings for a command that reads a store, and so needs no data directory.
    ///
    /// @throws InvalidSettingException if a setting is refused or has an invalid value
    public static BrokerConfig loadForStore(
            @Nullable Path configFile, Map<String, String> overrides) {
        return BrokerConfig.load(new SettingsOptions().given(configFile, overrides));
    }

    private SettingSources given(@Nullable Path file, Map<String, String> overrides) {
        configFile = file;
        var sources = given(System.getenv());
        return new SettingSources(sources.file(), sources.environment(), overrides);
    }

    /// @throws CliException if the file cannot be read, or the data directory is ambiguous
    public SettingSources sources(Map<String, String> environment) {
        return withDirectory(given(environment));
    }

    private SettingSources given(Map<String, String> environment) {
        var commandLine = new LinkedHashMap<>(SettingUnits.toPlain(overrides));
        if (data != null) {
            commandLine.put("log.dirs", absolute(data));
        }
        if (join != null) {
            commandLine.put("cluster.join", join);
        }
        var file = file(environment).map(SettingsOptions::read).orElseGet(Map::of);
        if (listen != null) {
            var listener = "PLAINTEXT://" + checkedAddress(listen);
            requireNoSecuredListener(new SettingSources(file, environment, commandLine));
            commandLine.put("listeners", listener);
        }
        return new SettingSources(file, environment, commandLine);
    }

    private static void requireNoSecuredListener(SettingSources replaced) {
        if (!replaced.file().containsKey("listeners")
                && replaced.environment().keySet().stream()
                        .noneMatch(name -> name.endsWith("_LISTENERS"))) {
            return;
        }
        for (var listener : BrokerConfig.load(replaced).listeners()) {
            // The new listener has the name PLAINTEXT, and so that name's protocol.
            if (listener.securityProtocol() != SecurityProtocol.PLAINTEXT
                    && !listener.name().equals("PLAINTEXT")) {
                throw new CliException(
                        ExitStatus.BAD_SETTING,
                        "--listen would replace the listener %s with one that has no TLS and no login. Change its address in listeners instead."
                                .formatted(listener.name()));
            }
        }
    }

    private SettingSources withDirectory(SettingSources given) {
        var file = new LinkedHashMap<>(given.file());
        defaultDirectory(given)
                .ifPresent(directory -> file.put("log.dir", directory.path().toString()));
        return new SettingSources(file, given.environment(), given.overrides());
    }

    /// Returns empty if a setting or the package names a data directory.
    private Optional<DefaultDataDirectory> defaultDirectory(SettingSources given) {
        if (given.namesDataDirectory()) {
            return Optional.empty();
        }
        var own = DefaultDataDirectory.of("moldau", given.environment());
        boolean hasFile = file(given.environment()).isPresent();
        return Optional.of(new NodeDirectoryChoice(own, kafkaDefault).select(hasFile));
    }

    /// Like [#sources(Map)], and passes on what the operator must know about the default directory.
    SettingSources sources(Map<String, String> environment, Consumer<String> onNotice) {
        var given = given(environment);
        defaultDirectory(given).flatMap(DefaultDataDirectory::notice).ifPresent(onNotice);
        return withDirectory(given);
    }

    private Optional<Path> file(Map<String, String> environment) {
        return Optional.ofNullable(configFile)
                .or(() -> search(environment.getOrDefault(SEARCH, "")));
    }

    /// A file whose directory cannot be accessed counts as found, so that reading it fails.
    private static Optional<Path> search(String paths) {
        return Pattern.compile(":")
                .splitAsStream(paths)
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .filter(file -> !Files.notExists(file) || Files.isSymbolicLink(file))
                .findFirst();
    }

    private static String absolute(String directories) {
        return Pattern.compile(",")
                .splitAsStream(directories)
                .map(String::strip)
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory).toAbsolutePath().normalize().toString())
                .collect(Collectors.joining(","));
    }

    private static String checkedAddress(String address) {
        if (!address.matches("[^/]*:\\d{1,5}")) {
            throw CliException.usage(
                    "%s is not a valid listen address; use HOST:PORT, such as localhost:9092 or :9092. For TLS or a login, set listeners instead."
                            .formatted(address));
        }
        return address;
    }

    private static Map<String, String> read(Path file) {
        try {
            return TextFile.properties(file);
        } catch (NoSuchFileException missing) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "There is no settings file %s.".formatted(missing.getFile()));
        } catch (AccessDeniedException denied) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "Cannot read the settings file %s: permission denied.".formatted(file));
        } catch (IOException unreadable) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "Cannot read the settings file %s.".formatted(unreadable.getMessage()));
        }
    }
}
