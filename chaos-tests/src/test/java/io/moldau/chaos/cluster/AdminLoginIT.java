package io.moldau.chaos.cluster;

import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Deletes the SCRAM-SHA-512 credential of `--admin-user` with the request that Strimzi's User
/// Operator sends for a user without a `KafkaUser`.
@Tag(Tier.FULL)
@Timeout(180)
class AdminLoginIT {
    private static final UserScramCredentialAlteration DELETION =
            new UserScramCredentialDeletion("admin", SCRAM_SHA_512);

    private final int saslPort = AcceptanceSupport.freePort();
    private Path password;
    private BrokerProcess node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        password = Files.writeString(directory.resolve("password"), "first");
        int port = AcceptanceSupport.freePort();
        node =
                BrokerProcess.start(
                        Launch.of(AcceptanceSupport.executable(), directory, port)
                                .withSecondListener("SASL_PLAINTEXT://127.0.0.1:" + saslPort)
                                .withArguments(
                                        "--admin-user=admin", "--admin-password-file=" + password)
                                .withOverrides(
                                        "sasl.enabled.mechanisms=SCRAM-SHA-512",
                                        "admin.listen=none"));
        awaitLogin("first");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void alter(UserScramCredentialAlteration alteration) throws Exception {
        try (var admin = TestClients.of(node.bootstrap()).admin()) {
            admin.alterUserScramCredentials(List.of(alteration)).all().get();
        }
    }

    private void logIn(String secret) throws Exception {
        var jaas =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=%s;"
                        .formatted(secret);
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + saslPort,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        jaas);
        try (var admin = Admin.create(settings)) {
            admin.describeCluster().clusterId().get();
        }
    }

    private void awaitLogin(String secret) {
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> logIn(secret));
    }

    private void assertRejected(String secret) {
        assertThatThrownBy(() -> logIn(secret))
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    private void restart() {
        assertThat(node.stop()).isZero();
        node.start();
    }

    @Test
    void aRestartRestoresTheDeletedCredential() throws Exception {
        alter(DELETION);
        assertRejected("first");

        restart();

        awaitLogin("first");
    }

    @Test
    void aReplacedPasswordDoesNotBecomeValidAgain() throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        alter(new UserScramCredentialUpsertion("admin", info, "second"));
        alter(DELETION);

        restart();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> node.logText().contains("the password has changed"));
        assertRejected("first");

        Files.writeString(password, "second");
        restart();
        awaitLogin("second");
    }
}
