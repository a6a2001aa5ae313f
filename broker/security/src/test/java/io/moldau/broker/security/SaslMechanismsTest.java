package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SaslMechanismsTest {
    private static List<String> enabledMechanisms(Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.put("listeners", "SASL_PLAINTEXT://:0");
        var config = BrokerConfig.load(SettingSources.of(all));
        var listener = config.listeners().getFirst();
        return TestSecurity.listener(listener, config, (_, _) -> null, Clock.system())
                .newAuthenticator(
                        InetAddress.getLoopbackAddress(), InetAddress.getLoopbackAddress(), _ -> {})
                .orElseThrow()
                .mechanisms();
    }

    @Test
    void bothScramMechanismsAreEnabledByDefault() {
        assertThat(enabledMechanisms(Map.of())).containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
    }

    @Test
    void aJaasParseErrorDoesNotRevealPasswords() {
        var settings =
                Map.of(
                        "sasl.enabled.mechanisms", "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config", "user_a=hunter2");

        assertThatThrownBy(() -> enabledMechanisms(settings))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("plain.sasl.jaas.config")
                .hasNoCause()
                .message()
                .doesNotContain("hunter2");
    }

    @Test
    void plainWithoutUsersNamesTheMissingSetting() {
        assertThatThrownBy(() -> enabledMechanisms(Map.of("sasl.enabled.mechanisms", "PLAIN")))
                .hasMessageContaining("set listener.name.sasl_plaintext.plain.sasl.jaas.config.");
    }
}
