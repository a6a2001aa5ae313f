package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/// The options `--user` and `--trust`, which are shorthand for six security settings of a Kafka
/// client.
final class ClientAuthOptions {
    private static final String PASSWORD_FILE = "--user-password-file";
    private static final String PASSWORD_VARIABLE = "MOLDAU_USER_PASSWORD";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "${bundle:MOLDAU_USER}",
            description =
                    "authenticate as this user (SCRAM-SHA-512); the password is prompted for or"
                            + " read from "
                            + PASSWORD_FILE
                            + " or MOLDAU_USER_PASSWORD")
    private String user;

    @Option(
            names = PASSWORD_FILE,
            paramLabel = "FILE",
            defaultValue = "${bundle:MOLDAU_USER_PASSWORD_FILE}",
            description = "file whose first line is the password of --user")
    private Path passwordFile;

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            defaultValue = "${bundle:MOLDAU_TRUST}",
            description = "use TLS and trust the certificates in this PEM file")
    private Path trustFile;

    /// Kept, so that a command with several clients prompts only once.
    private String password;

    boolean promptsForPassword(Map<String, String> environment) {
        return user != null && passwordFile == null && !environment.containsKey(PASSWORD_VARIABLE);
    }

    /// Whether the password that was read starts or ends with white space, which is easy to miss.
    boolean hasPaddedPassword() {
        return password != null && !password.equals(password.strip());
    }

    /// Returns the client settings, which are empty if none of the options is set.
    Map<String, String> settings(Map<String, String> environment) {
        var settings = new HashMap<String, String>();
        if (trustFile != null) {
            checkCertificates(trustFile);
            settings.put("security.protocol", "SSL");
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", trustFile.toString());
        }
        if (user != null) {
            if (password == null) {
                password =
                        new PasswordSource(passwordFile, PASSWORD_VARIABLE, PASSWORD_FILE)
                                .readExisting(user, environment);
            }
            settings.put("security.protocol", trustFile == null ? "SASL_PLAINTEXT" : "SASL_SSL");
            settings.put("sasl.mechanism", "SCRAM-SHA-512");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required"
                            + " username=\"%s\" password=\"%s\";"
                                    .formatted(escape(user), escape(password)));
        }
        return settings;
    }

    /// Kafka's client would only report that it failed to load the file. A pipe is left to it.
    private static void checkCertificates(Path file) {
        try {
            if (!Files.isReadable(file)) {
                throw CliException.usage("Cannot read %s.".formatted(file));
            }
            if (Files.isRegularFile(file)
                    && !Files.readString(file, ISO_8859_1).contains("BEGIN")) {
                throw CliException.usage(
                        "%s has no certificate in PEM format. Convert it to PEM, and save it as UTF-8."
                                .formatted(file));
            }
        } catch (IOException unreadable) {
            throw CliException.usage("Cannot read %s.".formatted(unreadable.getMessage()));
        }
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
