package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.setting.InvalidSettingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The variables from which the apache/kafka, Confluent and Bitnami images derive settings.
class ContainerImageVariablesTest {
    @TempDir Path directory;
    private final Map<String, String> environment = new HashMap<>();

    private StaticSettings read() {
        return StaticSettings.read(new SettingSources(Map.of(), environment, Map.of()));
    }

    private String write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text).toString();
    }

    @Test
    void readsStoresAndCredentialsFromTheSecretsDirectory() throws IOException {
        environment.put("KAFKA_ADVERTISED_LISTENERS", "SSL://kafka:9093");
        environment.put("KAFKA_SSL_KEYSTORE_FILENAME", "kafka.keystore.jks");
        environment.put("KAFKA_SSL_KEYSTORE_CREDENTIALS", write("store", "store secret\n"));
        environment.put("KAFKA_SSL_KEY_CREDENTIALS", write("key", "\ufeffschlüssel\r\n"));

        var start = read();

        assertThat(start.settings())
                .containsEntry("ssl.keystore.location", "/etc/kafka/secrets/kafka.keystore.jks")
                .containsEntry("ssl.keystore.password", "store secret")
                .containsEntry("ssl.key.password", "schlüssel");
        assertThat(start.warnings()).isEmpty();
    }

    @Test
    void rejectsAnUnreadableCredentialsFileUnlessItIsIgnored() {
        environment.put("KAFKA_ADVERTISED_LISTENERS", "SSL://kafka:9093");
        environment.put("KAFKA_SSL_KEY_CREDENTIALS", directory.resolve("missing").toString());

        assertThatThrownBy(this::read)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("KAFKA_SSL_KEY_CREDENTIALS", "cannot be read");
        environment.put("MOLDAU_IGNORED_SETTINGS", "KAFKA_SSL_KEY_CREDENTIALS");
        assertThat(read().warnings()).singleElement().asString().contains("ignored.settings");
    }

    @Test
    void createsBitnamisUsersForEachEnabledMechanism() throws IOException {
        environment.put(
                "KAFKA_CFG_LISTENERS", "CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093");
        environment.put(
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP",
                "CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        environment.put("KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "CONTROLLER");
        environment.put("KAFKA_CFG_SASL_ENABLED_MECHANISMS", "PLAIN,SCRAM-SHA-512");
        environment.put("KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL", "PLAIN");
        environment.put("KAFKA_CLIENT_USERS", "ann,bob");
        environment.put("KAFKA_CLIENT_PASSWORDS_FILE", write("passwords", "a\"1;b2\n"));
        environment.put("KAFKA_INTER_BROKER_PASSWORD", "between");
        environment.put("KAFKA_CONTROLLER_PASSWORD", "control");

        var start = read();

        assertThat(start.settings().get("listener.name.client.plain.sasl.jaas.config"))
                .endsWith("required \"user_ann\"=\"a\\\"1\" \"user_bob\"=\"b2\";");
        assertThat(start.settings().get("listener.name.internal.plain.sasl.jaas.config"))
                .contains("\"password\"=\"between\"", "\"user_user\"=\"between\"");
        assertThat(start.settings().get("listener.name.controller.plain.sasl.jaas.config"))
                .contains("\"user_controller_user\"=\"control\"")
                .doesNotContain("ann");
        assertThat(start.initialUsers())
                .extracting(InitialUser::name, InitialUser::mechanism)
                .containsExactly(tuple("ann", "SCRAM-SHA-512"), tuple("bob", "SCRAM-SHA-512"));
        assertThat(start.toString()).doesNotContain("between", "b2");
    }

    @Test
    void rejectsBitnamiUsersWithoutPasswords() {
        environment.put("KAFKA_CFG_LISTENERS", "SASL_PLAINTEXT://:9092");
        environment.put("KAFKA_CLIENT_USERS", "ann,bob");
        environment.put("KAFKA_CLIENT_PASSWORDS", "only-one");

        assertThatThrownBy(this::read).hasMessageContaining("give each user one password");
    }

    @Test
    void requiresClientCertificatesByDefaultAsBitnamiDoes() throws IOException {
        environment.put("KAFKA_CFG_LISTENERS", "SSL://:9092,SASL_SSL://:9093");
        environment.put("KAFKA_MOUNTED_CONF_DIR", directory.toString());
        environment.put("KAFKA_CERTIFICATE_PASSWORD", "secret");
        environment.put("KAFKA_TLS_SASL_SSL_CLIENT_AUTH", "requested");
        String keyStore = write("certs/kafka.keystore.jks", "");
        String trustStore = write("certs/kafka.truststore.jks", "");

        assertThat(read().settings())
                .containsEntry("ssl.keystore.location", keyStore)
                .containsEntry("ssl.truststore.location", trustStore)
                .containsEntry("ssl.truststore.password", "secret")
                .containsEntry("ssl.client.auth", "required")
                .containsEntry("listener.name.sasl_ssl.ssl.client.auth", "requested");
    }

    @Test
    void readsBitnamisPemFiles() throws IOException {
        environment.put("KAFKA_CFG_LISTENERS", "SSL://:9092");
        environment.put("KAFKA_CERTS_DIR", directory.toString());
        environment.put("KAFKA_TLS_TYPE", "PEM");
        write("kafka.keystore.key", "the\nkey\n");
        write("kafka.keystore.pem", "the chain\n");

        assertThat(read().settings())
                .containsEntry("ssl.keystore.type", "PEM")
                .containsEntry("ssl.keystore.key", "the\nkey")
                .containsEntry("ssl.keystore.certificate.chain", "the chain");
    }

    @Test
    void restoresUnderscoresInListenerAndMechanismNames() {
        environment.put("KAFKA_LISTENERS", "SASL_SSL://:9092,SASL://:9093");
        environment.put("KAFKA_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH", "required");
        environment.put("KAFKA_LISTENER_NAME_SASL_SSL_CLIENT_AUTH", "none");
        environment.put("KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_256_SASL_JAAS_CONFIG", "jaas");

        assertThat(read().settings())
                .containsEntry("listener.name.sasl_ssl.ssl.client.auth", "required")
                .containsEntry("listener.name.sasl.ssl.client.auth", "none")
                .containsEntry("listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", "jaas");
    }

    @Test
    void keepsAnEmptyValueThatHasAMeaning() {
        environment.put("KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM", " ");

        assertThat(read().originals()).containsEntry("ssl.endpoint.identification.algorithm", "");
    }

    @Test
    void rejectsAValueThatTheLocaleCouldNotDecode() {
        environment.put("KAFKA_SSL_KEY_PASSWORD", "gr\ufffd\ufffdn");

        assertThatThrownBy(this::read).hasMessageContainingAll("KAFKA_SSL_KEY_PASSWORD", "UTF-8");
    }

    @Property(tries = 200, seed = "31")
    void everyKafkaVariableIsReported(@ForAll("variables") String name, @ForAll boolean isEmpty) {
        var sources =
                new SettingSources(Map.of(), Map.of(name, isEmpty ? "" : "tcp://x:1"), Map.of());

        assertThat(BrokerConfig.classify(sources))
                .anyMatch(line -> line.name().equals(name) || line.source().equals(name));
    }

    @Provide
    Arbitrary<String> variables() {
        var first =
                Arbitraries.of(
                        "TLS",
                        "ALLOW",
                        "KRAFT",
                        "JMX",
                        "JVM",
                        "PEER",
                        "LOG4J",
                        "CLIENT",
                        "CFG",
                        "SSL",
                        "DAEMON",
                        "DEBUG",
                        "CONTROLLER");
        var second = Arbitraries.of("", "_USERS", "_PORT", "_TYPE", "_PASSWORD", "_OPTS");
        return Combinators.combine(first, second).as((a, b) -> "KAFKA_" + a + b);
    }
}
