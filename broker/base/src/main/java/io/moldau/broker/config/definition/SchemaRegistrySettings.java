package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.password;

import io.moldau.broker.text.CommaList;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;

/// Defines the built-in schema registry, and another one with which the console and the admin API
/// decode records. None of the settings is dynamic, so no client can make a node call an address.
public final class SchemaRegistrySettings {
    public static final int PORT = 8081;

    public static final Setting LISTEN =
            optionalString(
                            "schema.registry.listen",
                            "Enables the built-in schema registry, and serves Confluent's API at this HOST:PORT, such as 127.0.0.1:8081. An address other than loopback needs a cluster with authentication and schema.registry.tls, or schema.registry.remote.insecure.")
                    .withValidator(ClusterSettingParser.ADDRESS_OR_NONE);
    public static final Setting TLS =
            ofBoolean(
                    "schema.registry.tls",
                    false,
                    "Serves the built-in schema registry over HTTPS, with the listener's TLS settings that admin.tls would use.");
    public static final Setting REMOTE_INSECURE =
            ofBoolean(
                    "schema.registry.remote.insecure",
                    false,
                    "Serves the built-in schema registry to other machines, such as a container's host, without TLS. In a cluster without authentication, whoever reaches the port can then change all schemas; otherwise the login is still required. It changes the default of schema.registry.listen to port 8081 on all interfaces.");

    public static final List<Setting> ALL =
            List.of(
                    LISTEN,
                    TLS,
                    REMOTE_INSECURE,
                    optionalString(
                                    "schema.registry.url",
                                    "The URL of a schema registry with Confluent's API, or several separated by commas. The console and the admin API read schemas from it, instead of the built-in one.")
                            .withValidator(
                                    LambdaValidator.with(
                                            SchemaRegistrySettings::validateUrls,
                                            () -> "HTTP or HTTPS URLs")),
                    password(
                            "schema.registry.basic.auth.user.info",
                            "The login for the schema registry, as USER:PASSWORD."),
                    password(
                            "schema.registry.bearer.auth.token",
                            "A token for the schema registry, instead of a login."),
                    optionalString(
                            "schema.registry.ssl.truststore.location",
                            "The file with the certificates that sign the schema registry's. By default the JVM's are trusted."),
                    optionalString(
                            "schema.registry.ssl.truststore.type",
                            "The format of that file: JKS (the default), PKCS12 or PEM."),
                    password(
                            "schema.registry.ssl.truststore.password",
                            "The password of that file."),
                    optionalString(
                            "schema.registry.ssl.keystore.location",
                            "The file with the key and the certificate with which a node authenticates to the schema registry."),
                    optionalString(
                            "schema.registry.ssl.keystore.type",
                            "The format of that file: JKS (the default), PKCS12 or PEM."),
                    password("schema.registry.ssl.keystore.password", "The password of that file."),
                    password(
                            "schema.registry.ssl.key.password",
                            "The password of the key in that file."),
                    password(
                            "schema.registry.ssl.truststore.certificates",
                            "The trusted certificates as PEM text, instead of a file."),
                    password(
                            "schema.registry.ssl.keystore.key",
                            "The node's key as PEM text, instead of a file."),
                    password(
                            "schema.registry.ssl.keystore.certificate.chain",
                            "The certificates of that key as PEM text."),
                    optionalString(
                            "schema.registry.ssl.endpoint.identification.algorithm",
                            "https (the default) checks that the registry's certificate names its host; empty or none does not."),
                    optionalString(
                            "schema.registry.ssl.enabled.protocols",
                            "The TLS versions for the schema registry; TLSv1.2 and TLSv1.3 by default."),
                    optionalString(
                            "schema.registry.ssl.cipher.suites",
                            "The cipher suites for the schema registry; the JVM's by default."),
                    optionalString(
                            "schema.registry.ssl.protocol",
                            "Like ssl.protocol, for the schema registry."),
                    optionalString(
                            "schema.registry.ssl.provider",
                            "Like ssl.provider, for the schema registry."),
                    optionalString(
                            "schema.registry.ssl.keymanager.algorithm",
                            "Like ssl.keymanager.algorithm, for the schema registry."),
                    optionalString(
                            "schema.registry.ssl.trustmanager.algorithm",
                            "Like ssl.trustmanager.algorithm, for the schema registry."),
                    optionalString(
                            "schema.registry.ssl.secure.random.implementation",
                            "Like ssl.secure.random.implementation, for the schema registry."));

    private SchemaRegistrySettings() {}

    /// The message omits the value, which may contain a password.
    private static void validateUrls(String name, Object value) {
        if (value != null
                && !CommaList.items(value.toString()).stream()
                        .allMatch(url -> url.matches("(?i)https?://[^@?#\\s]+"))) {
            throw new ConfigException(
                    "%s must be a URL without a login, such as https://registry.example:8081"
                            .formatted(name));
        }
    }
}
