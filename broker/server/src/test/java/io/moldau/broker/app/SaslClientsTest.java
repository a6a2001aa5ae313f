package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.security.TestTokens;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's Java client against a node's SASL listeners.
class SaslClientsTest {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule";
    private static final String OAUTH =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";

    private static final Locale LOCALE = Locale.getDefault();

    @TempDir static Path directory;
    private static TestCertificateAuthority authority;
    private static TestTokens tokens;
    private static BrokerNode node;

    @BeforeAll
    static void start() throws Exception {
        // Kafka's client formats numbers in SCRAM messages with the locale's digits, which no
        // broker accepts.
        Locale.setDefault(Locale.ROOT);
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        tokens = new TestTokens(directory.resolve("tokens"));
        var settings = new HashMap<String, String>();
        settings.put("log.dir", directory.resolve("data").toString());
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", authority.pem("node").toString());
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
        settings.put("sasl.oauthbearer.jwks.endpoint.url", tokens.keys().toUri().toString());
        settings.put("sasl.oauthbearer.expected.audience", "moldau");
        settings.put("sasl.oauthbearer.expected.issuer", TestTokens.ISSUER);
        for (var listener : List.of("sasl_plaintext", "sasl_ssl")) {
            settings.put(
                    "listener.name." + listener + ".plain.sasl.jaas.config",
                    PLAIN + " required user_shop=\"plain-secret\";");
        }
        settings.put(
                "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
                SCRAM + " required username=first password=secret user_second=secret;");
        node = InProcessNodes.startNode(settings);
        try (var admin = TestClients.of(address("PLAINTEXT")).admin()) {
            for (var mechanism :
                    List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                var secret = new ScramCredentialInfo(mechanism, 4096);
                admin.alterUserScramCredentials(
                                List.of(
                                        new UserScramCredentialUpsertion(
                                                "shop", secret, "scram-secret")))
                        .all()
                        .get();
            }
        }
    }

    @AfterAll
    static void stop() {
        node.close();
        Locale.setDefault(LOCALE);
    }

    private static String address(String listener) {
        return node.listeners().stream()
                .filter(bound -> bound.name().equals(listener))
                .map(bound -> "127.0.0.1:" + bound.port())
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, Object> client(String listener, String mechanism, String jaas) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", address(listener));
        settings.put("security.protocol", listener);
        settings.put("sasl.mechanism", mechanism);
        settings.put("sasl.jaas.config", jaas);
        if (listener.equals("SASL_SSL")) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", authority.trusted().toString());
        }
        return settings;
    }

    private static String user(String module, String name, String password) {
        return "%s required username=\"%s\" password=\"%s\";".formatted(module, name, password);
    }

    private static Map<String, Object> shop(String listener, String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> client(listener, mechanism, user(PLAIN, "shop", "plain-secret"));
            case "OAUTHBEARER" -> {
                var settings = client(listener, mechanism, OAUTH + " required;");
                settings.putAll(tokens.client("shop", "moldau"));
                yield settings;
            }
            default -> client(listener, mechanism, user(SCRAM, "shop", "scram-secret"));
        };
    }

    @ParameterizedTest
    @CsvSource({
        "SASL_PLAINTEXT, PLAIN",
        "SASL_PLAINTEXT, SCRAM-SHA-256",
        "SASL_PLAINTEXT, SCRAM-SHA-512",
        "SASL_PLAINTEXT, OAUTHBEARER",
        "SASL_SSL, PLAIN",
        "SASL_SSL, SCRAM-SHA-256",
        "SASL_SSL, SCRAM-SHA-512",
        "SASL_SSL, OAUTHBEARER",
    })
    void anAuthenticatedClientIsServed(String listener, String mechanism) throws Exception {
        try (var producer = TestClients.of(shop(listener, mechanism)).producer()) {
            // Larger than the request size limit before authentication.
            var value = "x".repeat(600_000);
            assertThat(producer.send(new ProducerRecord<>("orders", value)).get().hasOffset())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void aWrongPasswordFailsAuthentication(String mechanism) {
        // given
        var module = mechanism.equals("PLAIN") ? PLAIN : SCRAM;
        var settings = client("SASL_PLAINTEXT", mechanism, user(module, "shop", "guessed"));

        // when
        try (var admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())

                    // then
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining("Authentication failed");
        }
    }

    @Test
    void aTokenForAnotherAudienceIsRejected() {
        // given
        var settings = client("SASL_PLAINTEXT", "OAUTHBEARER", OAUTH + " required;");
        settings.putAll(tokens.client("shop", "another service"));

        // when
        try (var admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())

                    // then
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void aScramJaasEntryDefinesNoUsers(String name) {
        var settings = client("SASL_PLAINTEXT", "SCRAM-SHA-256", user(SCRAM, name, "secret"));

        try (var admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }
}
