package io.moldau.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/// Who asks, and whom to trust, in two words instead of Kafka's six settings.
final class LoginOptions {
    private static final String PASSWORD_FILE = "--user-password-file";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "${env:MOLDAU_USER}",
            description =
                    "log in as this user (SCRAM-SHA-512); the password is asked for, or comes from"
                            + " "
                            + PASSWORD_FILE
                            + " or MOLDAU_USER_PASSWORD")
    private String user;

    @Option(
            names = PASSWORD_FILE,
            paramLabel = "FILE",
            defaultValue = "${env:MOLDAU_USER_PASSWORD_FILE}",
            description = "its first line is the password of --user")
    private Path passwordFile;

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            defaultValue = "${env:MOLDAU_TRUST}",
            description =
                    "speak TLS, with brokers whose certificate comes from one in this PEM file")
    private Path trusted;

    /// Of a Kafka client; empty if nobody asked for anything.
    Map<String, String> settings(Map<String, String> environment) {
        var settings = new HashMap<String, String>();
        if (trusted != null) {
            if (!Files.isReadable(trusted)) {
                throw CliException.usage("Cannot read %s.".formatted(trusted));
            }
            settings.put("security.protocol", "SSL");
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", trusted.toString());
        }
        if (user != null) {
            var password =
                    new PasswordSource(passwordFile, "MOLDAU_USER_PASSWORD", PASSWORD_FILE)
                            .readKnown(user, environment);
            settings.put("security.protocol", trusted == null ? "SASL_PLAINTEXT" : "SASL_SSL");
            settings.put("sasl.mechanism", "SCRAM-SHA-512");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required"
                            + " username=\"%s\" password=\"%s\";"
                                    .formatted(quoted(user), quoted(password)));
        }
        return settings;
    }

    private static String quoted(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
