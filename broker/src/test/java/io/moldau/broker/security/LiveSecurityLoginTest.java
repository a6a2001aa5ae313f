package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LiveSecurityLoginTest {
    private static BrokerConfig withUser(String name) {
        return BrokerConfig.load(
                Sources.of(
                        Map.of(
                                "listeners", "SASL_PLAINTEXT://:0",
                                "sasl.enabled.mechanisms", "PLAIN",
                                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"secret\";"
                                                .formatted(name))));
    }

    private static SaslLogin.Reply prove(SaslLogin login) {
        login.choose("PLAIN", false);
        return login.prove("\0ann\0secret".getBytes(StandardCharsets.UTF_8), Runnable::run).join();
    }

    @Test
    void onlyTheOperatorIsToldWhyATokenLetsNobodyIn() {
        // given
        var config =
                BrokerConfig.load(
                        Sources.of(
                                Map.of(
                                        "listeners", "SASL_PLAINTEXT://:0",
                                        "sasl.enabled.mechanisms", "SCRAM-SHA-256")));
        var live =
                new LiveSecurity(
                        config.listeners().getFirst(),
                        (_, _) -> null,
                        DelegationTokens.none(),
                        Clock.system());
        live.take(config);
        var login =
                live.get()
                        .login(
                                InetAddress.getLoopbackAddress(),
                                InetAddress.getLoopbackAddress(),
                                _ -> {})
                        .orElseThrow();
        login.choose("SCRAM-SHA-256", false);

        // when
        var reply =
                login.prove(
                                "n,,n=id,r=abc,tokenauth=true".getBytes(StandardCharsets.UTF_8),
                                Runnable::run)
                        .join();

        // then
        assertThat(reply)
                .isInstanceOfSatisfying(
                        SaslLogin.Reply.Refused.class,
                        refused -> {
                            assertThat(refused.reason()).contains("delegation.token.secret.key is not set");
                            assertThat(refused.message()).doesNotContain("delegation");
                        });
    }

    @Test
    void whoeverWasTakenFromTheUsersIsNotLetInAgainOnTheSameConnection() {
        // given
        var listener = withUser("ann").listeners().getFirst();
        var live =
                new LiveSecurity(listener, (_, _) -> null, DelegationTokens.none(), Clock.system());
        live.take(withUser("ann"));
        var login =
                live.get()
                        .login(
                                InetAddress.getLoopbackAddress(),
                                InetAddress.getLoopbackAddress(),
                                _ -> {})
                        .orElseThrow();
        var before = prove(login);

        // when
        live.take(withUser("bob"));
        var after = prove(login);

        // then
        assertThat(before).isInstanceOf(SaslLogin.Reply.Token.class);
        assertThat(after).isInstanceOf(SaslLogin.Reply.Refused.class);
    }
}
