package io.moldau.chaos.dropin;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Prepares the start of one node of Moldau or of Apache Kafka as a container would start it: in
/// the C locale, with nothing but its environment and its settings file.
final class DropInLaunch {
    enum Broker {
        MOLDAU,
        KAFKA
    }

    private DropInLaunch() {}

    /// The result has no port, so the caller must wait for the node by other means.
    ///
    /// @param settings environment variables, whose names are upper case, and lines of the settings
    ///   file
    static Launch of(Broker broker, Path home, Map<String, String> settings) throws IOException {
        Map<String, String> environment = new LinkedHashMap<>();
        List<String> lines = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (key.equals(key.toUpperCase(Locale.ROOT))) {
                environment.put(key, value);
            } else {
                lines.add(key + "=" + value);
            }
        });
        Path mounted = Files.createDirectories(home.resolve("mounted"));
        Path file = Files.write(mounted.resolve("server.properties"), lines);
        String command =
                broker == Broker.KAFKA
                        ? kafka(home, environment)
                        : "exec %s start %s"
                                .formatted(
                                        quoted(AcceptanceSupport.executable()),
                                        lines.isEmpty() ? "" : "--config " + quoted(file));

        // A script exports the variables, so that their bytes do not depend on this JVM's locale.
        environment.put("LC_ALL", "C");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        String exports =
                environment.entrySet().stream()
                        .map(entry -> "export " + entry.getKey() + "=" + quoted(entry.getValue()))
                        .collect(Collectors.joining("\n", "", "\n"));
        Path script = Files.writeString(home.resolve("start.sh"), exports + command + "\n");
        return Launch.bare(script, home, 0, Map.of()).withPrefix("sh");
    }

    /// Uses the class with which the apache/kafka image turns variables into settings and formats
    /// the storage. The image's shell script handles the secrets variables, so that is done here.
    private static String kafka(Path home, Map<String, String> environment) throws IOException {
        for (String store :
                List.of("KAFKA_SSL_KEY", "KAFKA_SSL_KEYSTORE", "KAFKA_SSL_TRUSTSTORE")) {
            if (environment.containsKey(store + "_FILENAME")) {
                environment.put(store + "_LOCATION", environment.get(store + "_FILENAME"));
            }
            if (environment.containsKey(store + "_CREDENTIALS")) {
                Path credentials = Path.of(environment.get(store + "_CREDENTIALS"));
                environment.put(store + "_PASSWORD", Files.readString(credentials).strip());
            }
        }
        Path defaults = Files.createDirectories(home.resolve("defaults"));
        Path merged = Files.createDirectories(home.resolve("merged"));
        String java =
                String.join(" ", AcceptanceSupport.java("400m"))
                        + " -cp "
                        + quoted(AcceptanceSupport.client("kafka-server-4.4.0") + "/*");
        return """
        %1$s kafka.docker.KafkaDockerWrapper setup --default-configs-dir %2$s \\
            --mounted-configs-dir %3$s --final-configs-dir %4$s
        exec %1$s $KAFKA_OPTS kafka.Kafka %4$s/server.properties\
        """
                .formatted(java, quoted(defaults), quoted(home.resolve("mounted")), quoted(merged));
    }

    private static String quoted(Object text) {
        return "'" + text.toString().replace("'", "'\\''") + "'";
    }
}
