package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes the certificates and users of listeners on a running node, as `kafka-configs` does.
class DynamicListenerSecurityTest {
    private static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final String PLAIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String STORE = "listener.name.ssl.ssl.keystore.location";
    private static final String USERS = "listener.name.sasl_plaintext.plain.sasl.jaas.config";

    @TempDir Path directory;
    private TestCertificateAuthority first;
    private TestCertificateAuthority second;
    private Path firstFile;
    private BrokerNode node;

    @BeforeEach
    void start() throws Exception {
        first = new TestCertificateAuthority(directory.resolve("first"));
        second = new TestCertificateAuthority(directory.resolve("second"));
        firstFile = first.pem("node");
        node = startNode();
    }

    private BrokerNode startNode() {
        var settings = new HashMap<String, String>();
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put(STORE, firstFile.toString());
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(USERS, PLAIN + "user_old=\"old\";");
        settings.put("log.dir", directory.resolve("data").toString());
        return InProcessNodes.startNode(settings);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Admin client(int listener, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", "127.0.0.1:" + node.listeners().get(listener).port());
        return Admin.create(all);
    }

    private boolean serves(int listener, Map<String, Object> settings) throws Exception {
        try (var admin = client(listener, settings)) {
            return !admin.describeCluster().nodes().get().isEmpty();
        } catch (ExecutionException rejected) {
            return false;
        }
    }

    private boolean isTrustedBy(TestCertificateAuthority authority) throws Exception {
        return serves(
                1,
                Map.of(
                        "security.protocol", "SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", authority.trusted().toString()));
    }

    private boolean authenticates(String user) throws Exception {
        return serves(
                2,
                Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config",
                                PLAIN + "username=\"%s\" password=\"%s\";".formatted(user, user)));
    }

    private void set(ConfigResource resource, String name, String value) throws Exception {
        try (var admin = client(0, Map.of())) {
            Collection<AlterConfigOp> change =
                    List.of(new AlterConfigOp(new ConfigEntry(name, value), OpType.SET));
            admin.incrementalAlterConfigs(Map.of(resource, change)).all().get();
        }
    }

    @Test
    void aChangedCertificateIsUsedImmediatelyAndAfterARestart() throws Exception {
        assertThat(isTrustedBy(second)).isFalse();

        set(NODE, STORE, second.pem("node").toString());

        await().until(() -> isTrustedBy(second));

        // The file in the static settings is no longer needed.
        node.close();
        Files.delete(firstFile);
        node = startNode();
        assertThat(isTrustedBy(second)).isTrue();
    }

    @Test
    void fallsBackToTheStaticCertificateIfTheChangedOneIsMissingAtStartup() throws Exception {
        var changed = second.pem("node");
        set(NODE, STORE, changed.toString());
        node.close();
        Files.delete(changed);

        node = startNode();

        assertThat(isTrustedBy(first)).isTrue();
    }

    @Test
    void anUnusableCertificateIsRejectedAndTheOldOneStaysInUse() throws Exception {
        var missing = directory.resolve("missing.pem").toString();

        assertThatThrownBy(() -> set(NODE, STORE, missing))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("Listener SSL cannot enable TLS")
                .hasMessageContaining(missing);
        assertThatThrownBy(() -> set(new ConfigResource(NODE.type(), ""), STORE, missing))
                .hasMessageContaining("set it for each node");
        assertThat(isTrustedBy(first)).isTrue();
    }

    @Test
    void aKeyThatDoesNotMatchItsCertificateIsRejected() throws Exception {
        var key = Files.readString(directory.resolve("first/node.key"));
        second.pem("node");
        var certificate = Files.readString(directory.resolve("second/node.crt"));
        var mixed = Files.writeString(directory.resolve("mixed.pem"), key + certificate);

        assertThatThrownBy(() -> set(NODE, STORE, mixed.toString()))
                .hasMessageContaining("the private key does not match the certificate");
        assertThat(isTrustedBy(first)).isTrue();
    }

    @Test
    void aClientCannotNameAClassToLoad() {
        for (var name :
                List.of(
                        "principal.builder.class",
                        "security.providers",
                        "listener.name.ssl.ssl.engine.factory.class",
                        "listener.name.sasl_plaintext.sasl.oauthbearer.jwt.validator.class",
                        "listener.name.sasl_plaintext.gssapi.sasl.login.class",
                        "listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class")) {
            assertThatThrownBy(() -> set(NODE, name, "example.Plugin"))
                    .hasMessageContaining("cannot be changed while the broker runs");
        }
        assertThatThrownBy(() -> set(NODE, USERS, "example.Module required;"))
                .hasMessageContaining("cannot be changed to the login module example.Module");
    }

    @Test
    void plainUsersCanBeAddedAndRemoved() throws Exception {
        set(NODE, USERS, PLAIN + "user_new=\"new\";");

        await().until(() -> authenticates("new"));
        assertThat(authenticates("old")).isFalse();
    }

    @Test
    void describeConfigsReturnsTheSettingsButHidesSecrets() throws Exception {
        set(NODE, USERS, PLAIN + "user_new=\"hunter2\";");

        try (var admin = client(0, Map.of())) {
            var entries =
                    admin.describeConfigs(List.of(NODE)).all().get().get(NODE).entries().stream()
                            .collect(Collectors.toMap(ConfigEntry::name, entry -> entry));
            assertThat(entries.get(STORE).value()).isEqualTo(firstFile.toString());
            assertThat(entries.get(USERS).isSensitive()).isTrue();
            assertThat(entries.get(USERS).source())
                    .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);
            assertThat(entries.values().toString()).doesNotContain("hunter2");
        }
    }
}
