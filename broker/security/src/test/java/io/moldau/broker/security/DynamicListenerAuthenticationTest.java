package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DynamicListenerAuthenticationTest {
    private static BrokerConfig withUser(String name) {
        return BrokerConfig.load(
                SettingSources.of(
                        Map.of(
                                "listeners", "SASL_PLAINTEXT://:0",
                                "sasl.enabled.mechanisms", "PLAIN",
                                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"secret\";"
                                                .formatted(name))));
    }

    private static SaslAuthenticator.Result authenticate(SaslAuthenticator authenticator) {
        authenticator.selectMechanism("PLAIN", false);
        return authenticator
                .authenticate("\0ann\0secret".getBytes(StandardCharsets.UTF_8), Runnable::run)
                .join();
    }

    @Test
    void theCauseOfATokenFailureIsNotSentToTheClient() {
        // given
        var config =
                BrokerConfig.load(
                        SettingSources.of(
                                Map.of(
                                        "listeners", "SASL_PLAINTEXT://:0",
                                        "sasl.enabled.mechanisms", "SCRAM-SHA-256")));
        var security =
                new DynamicListenerSecurity(
                        config.listeners().getFirst(),
                        (_, _) -> null,
                        TestSecurity.noTokens(),
                        Clock.system());
        security.reconfigure(config);
        var authenticator =
                security.get()
                        .newAuthenticator(
                                InetAddress.getLoopbackAddress(),
                                InetAddress.getLoopbackAddress(),
                                _ -> {})
                        .orElseThrow();
        authenticator.selectMechanism("SCRAM-SHA-256", false);

        // when
        var result =
                authenticator
                        .authenticate(
                                "n,,n=id,r=abc,tokenauth=true".getBytes(StandardCharsets.UTF_8),
                                Runnable::run)
                        .join();

        // then
        assertThat(result)
                .isInstanceOfSatisfying(
                        SaslAuthenticator.Result.Rejected.class,
                        rejected -> {
                            assertThat(rejected.reason())
                                    .contains("delegation.token.secret.key is not set");
                            assertThat(rejected.message()).doesNotContain("delegation");
                        });
    }

    @Test
    void aRemovedUserCannotReauthenticate() {
        // given
        var listener = withUser("ann").listeners().getFirst();
        var security =
                new DynamicListenerSecurity(
                        listener, (_, _) -> null, TestSecurity.noTokens(), Clock.system());
        security.reconfigure(withUser("ann"));
        var authenticator =
                security.get()
                        .newAuthenticator(
                                InetAddress.getLoopbackAddress(),
                                InetAddress.getLoopbackAddress(),
                                _ -> {})
                        .orElseThrow();
        var before = authenticate(authenticator);

        // when
        security.reconfigure(withUser("bob"));
        var after = authenticate(authenticator);

        // then
        assertThat(before).isInstanceOf(SaslAuthenticator.Result.Token.class);
        assertThat(after).isInstanceOf(SaslAuthenticator.Result.Rejected.class);
    }
}
