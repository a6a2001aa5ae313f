package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's Java client with delegation tokens. `DelegationTokensIT` compares their authorization
/// with Kafka's.
class TokenClientsTest {
    private static final String MODULES = "org.apache.kafka.common.security.";

    private static final Locale LOCALE = Locale.getDefault();

    @TempDir static Path directory;
    private static BrokerNode node;

    @BeforeAll
    static void start() {
        // Kafka's client formats numbers in SCRAM messages with the locale's digits, which no
        // broker accepts.
        Locale.setDefault(Locale.ROOT);
        node =
                InProcessNodes.startNode(
                        Map.of(
                                "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
                                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                        MODULES
                                                + "plain.PlainLoginModule required"
                                                + " user_ann=\"secret\";",
                                "delegation.token.secret.key", "token secret key",
                                "delegation.token.expiry.check.interval.ms", "20",
                                "authorizer.class.name",
                                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users", "User:ann",
                                "log.dir", directory.toString()));
    }

    @AfterAll
    static void stop() {
        node.close();
        Locale.setDefault(LOCALE);
    }

    private static Admin client(String mechanism, String jaas) {
        return TestClients.of("127.0.0.1:" + node.listeners().getFirst().port())
                .with(
                        Map.of(
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                mechanism,
                                "sasl.jaas.config",
                                jaas))
                .admin();
    }

    private static Admin ann() {
        return client(
                "PLAIN",
                MODULES + "plain.PlainLoginModule required username=\"ann\" password=\"secret\";");
    }

    private static Admin tokenClient(DelegationToken token) {
        return client(
                "SCRAM-SHA-256",
                (MODULES
                                + "scram.ScramLoginModule required username=\"%s\" password=\"%s\""
                                + " tokenauth=true;")
                        .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String()));
    }

    @Test
    void aTokenAuthenticatesAsItsOwner() throws Exception {
        try (var ann = ann()) {
            var token = ann.createDelegationToken().delegationToken().get();

            try (var bearer = tokenClient(token)) {
                // Only ann is authorized for this request.
                assertThat(bearer.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
            }
        }
    }

    @Test
    void aRenewalLastsNoLongerThanTheExpiryTimeOfTheBroker() throws Exception {
        try (var ann = ann()) {
            var token = ann.createDelegationToken().delegationToken().get();
            var threeDays =
                    new RenewDelegationTokenOptions().renewTimePeriodMs(TimeUnit.DAYS.toMillis(3));

            long expiryMs =
                    ann.renewDelegationToken(token.hmac(), threeDays).expiryTimestamp().get();

            assertThat(expiryMs)
                    .isLessThanOrEqualTo(System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1));
        }
    }

    @Test
    void anExpiredTokenIsRemovedAndFailsAuthentication() throws Exception {
        try (var ann = ann()) {
            var shortLived = new CreateDelegationTokenOptions().maxLifetimeMs(1);
            var token = ann.createDelegationToken(shortLived).delegationToken().get();

            await().until(() ->
                    ann.describeDelegationToken().delegationTokens().get().stream()
                            .noneMatch(token::equals));
            try (var bearer = tokenClient(token)) {
                assertThatThrownBy(() -> bearer.describeCluster().nodes().get())
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
        }
    }
}
