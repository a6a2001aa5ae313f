package io.moldau.cli;

import io.moldau.broker.config.ConfigProviders;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Where the broker is and how to talk to it; the same for every command that asks one.
final class ClientOptions {

    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int CALL_TIMEOUT_MS = 15_000;

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,…",
            defaultValue = "${env:MOLDAU_BOOTSTRAP:-localhost:9092}",
            description = "brokers to ask first; ${DEFAULT-VALUE} when not given")
    private String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "client settings as a properties file")
    private Path configFile;

    @Option(
            names = "-X",
            paramLabel = "KEY=VALUE",
            description = "one client setting; wins over the file")
    private final Map<String, String> settings = new LinkedHashMap<>();

    @Mixin private LoginOptions login;

    String bootstrap() {
        return bootstrap;
    }

    /// An admin client of a broker that is known to listen.
    Admin admin() {
        var properties = properties(Map.of());
        requireListening(properties);
        return Admin.create(properties);
    }

    /// The settings of any of Kafka's clients.
    ///
    /// @param defaults this command's own, which file and options may change
    Properties properties(Map<String, ?> defaults) {
        var properties = new Properties();
        properties.put("client.id", "moldau-cli");
        properties.put("request.timeout.ms", Integer.toString(REQUEST_TIMEOUT_MS));
        properties.put("default.api.timeout.ms", Integer.toString(CALL_TIMEOUT_MS));
        properties.put("enable.metrics.push", "false");
        defaults.forEach((name, value) -> properties.put(name, value.toString()));
        properties.putAll(login.settings(System.getenv()));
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
        return properties;
    }

    /// Kafka's clients would resolve them too, but use one that has no value as it is written.
    private static void resolvePlaceholders(Properties properties) {
        Map<String, String> written = new LinkedHashMap<>();
        properties.forEach((name, value) -> written.put(name.toString(), value.toString()));
        try {
            properties.putAll(new ConfigProviders(written, System.getenv()).resolve(written));
        } catch (InvalidSettingException unresolved) {
            throw new CliException(ExitStatus.BAD_SETTING, unresolved.getMessage());
        }
        properties.keySet().removeIf(name -> ConfigProviders.configures(name.toString()));
    }

    /// Kafka's clients retry until their timeout where they cannot connect; this reports the cause
    /// at once.
    ///
    /// @param properties the result of [#properties]
    /// @throws CliException a client with these settings cannot connect
    void requireListening(Properties properties) {
        new ConnectionCheck(bootstrap, properties).run(addresses());
    }

    private List<InetSocketAddress> addresses() {
        var addresses = new ArrayList<InetSocketAddress>();
        for (var entry : bootstrap.split(",", -1)) {
            int colon = entry.lastIndexOf(':');
            try {
                int port = Integer.parseInt(entry.substring(colon + 1).strip());
                var host = entry.substring(0, Math.max(0, colon)).strip().replaceAll("^\\[|]$", "");
                if (host.isEmpty() || host.contains("/")) {
                    throw new IllegalArgumentException("no host");
                }
                addresses.add(InetSocketAddress.createUnresolved(host, port));
            } catch (IllegalArgumentException noAddress) {
                throw CliException.usage(
                        "%s is no address of a broker; write HOST:PORT, as in localhost:9092."
                                .formatted(entry.isBlank() ? "An empty text" : entry));
            }
        }
        return addresses;
    }
}
