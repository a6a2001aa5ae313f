package io.moldau.cli.common;

import io.moldau.broker.setting.ConfigProviders;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The connection options shared by all commands that act as a Kafka client.
public final class ClientOptions {
    public static final String CLIENT_ID = "moldau-cli";

    /// The option that selects a profile, which supplies defaults for the other options.
    public static final String PROFILE = "--profile";

    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int CALL_TIMEOUT_MS = 15_000;

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,…",
            defaultValue = "${bundle:MOLDAU_BOOTSTRAP:-${sys:moldau.bootstrap:-localhost:9092}}",
            description = "bootstrap servers (default: ${DEFAULT-VALUE})")
    private String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "properties file with client settings")
    private Path configFile;

    @Option(
            names = "-X",
            paramLabel = "KEY=VALUE",
            description = "client setting; overrides the file")
    private final Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = PROFILE,
            paramLabel = "NAME",
            description =
                    "take the options that are not given from this profile; see moldau profiles")
    @SuppressWarnings("UnusedVariable") // Read through picocli's model, while parsing.
    private String profile;

    @Mixin private ClientAuthOptions authentication;

    private volatile @Nullable Properties lastProperties;

    /// Whether creating a client would ask the user for a password.
    public boolean promptsForPassword() {
        return authentication.promptsForPassword(System.getenv());
    }

    /// Checks the connection and creates an admin client.
    public Admin admin() {
        var properties = properties(Map.of());
        checkConnection(properties);
        return Admin.create(properties);
    }

    /// Returns the settings for an admin client, producer or consumer.
    ///
    /// @param defaults the command's defaults, which the file and the options override
    public Properties properties(Map<String, ?> defaults) {
        var properties = new Properties();
        properties.put("client.id", CLIENT_ID);
        properties.put("request.timeout.ms", Integer.toString(REQUEST_TIMEOUT_MS));
        properties.put("default.api.timeout.ms", Integer.toString(CALL_TIMEOUT_MS));
        properties.put("enable.metrics.push", "false");
        defaults.forEach((name, value) -> properties.put(name, value.toString()));
        properties.putAll(authentication.settings(System.getenv()));
        if (configFile != null) {
            try {
                properties.putAll(TextFile.properties(configFile));
            } catch (NoSuchFileException missing) {
                throw CliException.usage("There is no file " + missing.getFile() + ".");
            } catch (IOException unreadable) {
                throw CliException.usage("Cannot read %s.".formatted(unreadable.getMessage()));
            }
        }
        properties.putAll(settings);
        resolvePlaceholders(properties);
        properties.put("bootstrap.servers", bootstrap);
        lastProperties = (Properties) properties.clone();
        return properties;
    }

    /// Returns a copy of the last result of [#properties]. Any thread may call this.
    Optional<Properties> lastProperties() {
        return Optional.ofNullable(lastProperties).map(last -> (Properties) last.clone());
    }

    /// Kafka's clients also resolve config provider placeholders, but they use an unresolved
    /// placeholder as a literal value. This method rejects it.
    private static void resolvePlaceholders(Properties properties) {
        Map<String, String> raw = new LinkedHashMap<>();
        properties.forEach((name, value) -> raw.put(name.toString(), value.toString()));
        try {
            properties.putAll(new ConfigProviders(raw, System.getenv()).resolve(raw));
        } catch (InvalidSettingException unresolved) {
            throw new CliException(ExitStatus.BAD_SETTING, unresolved.getMessage());
        }
        properties.keySet().removeIf(name -> ConfigProviders.configures(name.toString()));
    }

    /// Fails immediately, with the cause, if a client cannot connect. Kafka's clients would retry
    /// until their timeout.
    ///
    /// @param properties the result of [#properties]
    /// @throws CliException a client with these settings cannot connect
    public void checkConnection(Properties properties) {
        new ConnectionCheck(bootstrap, properties).run(addresses());
    }

    /// Adds a node's reason to a timeout or another retriable failure, if a node is not ready, and
    /// a likely reason to a failed login.
    public Exception withDiagnosis(Exception failure) {
        if (CliErrors.unwrap(failure) instanceof SaslAuthenticationException
                && authentication.hasPaddedPassword()) {
            return CliException.failure(
                    CliErrors.toCliException(failure).getMessage()
                            + " The password starts or ends with white space; remove that unless it belongs to it.");
        }
        if (!(CliErrors.unwrap(failure) instanceof RetriableException cause)
                || cause instanceof UnknownTopicOrPartitionException) {
            return failure;
        }
        return NodeDiagnosis.of(addresses())
                .or(() -> lastProperties().flatMap(NodeDiagnosis::ofFeatureLevel))
                .or(this::pairRefusal)
                .<Exception>map(reason ->
                        CliException.failure(
                                CliErrors.toCliException(failure).getMessage() + " " + reason))
                .orElse(failure);
    }

    /// Replaces Kafka's text for POLICY_VIOLATION, which is all that several responses can say, if
    /// the reason is the cluster's role in its pair.
    Exception withPairRefusal(Exception failure) {
        var message = String.valueOf(CliErrors.unwrap(failure).getMessage());
        return message.contains(Errors.POLICY_VIOLATION.message())
                ? pairRefusal().<Exception>map(CliException::failure).orElse(failure)
                : failure;
    }

    /// Asks a bootstrap server, and returns the explanation if its cluster accepts no writes
    /// because it is not the primary of its pair. Any thread may call this after [#properties].
    public Optional<String> pairRefusal() {
        return lastProperties().flatMap(NodeDiagnosis::ofPairRole);
    }

    private List<InetSocketAddress> addresses() {
        var addresses = new ArrayList<InetSocketAddress>();
        for (var entry : bootstrap.split(",", -1)) {
            try {
                var address = HostPort.parse(entry).requireConnectable();
                if (address.host().contains("/")) {
                    throw new IllegalArgumentException("not a host");
                }
                addresses.add(InetSocketAddress.createUnresolved(address.host(), address.port()));
            } catch (IllegalArgumentException invalid) {
                throw CliException.usage(
                        "%s is not a valid broker address; use HOST:PORT, such as localhost:9092."
                                .formatted(entry.isBlank() ? "An empty string" : entry));
            }
        }
        return addresses;
    }
}
