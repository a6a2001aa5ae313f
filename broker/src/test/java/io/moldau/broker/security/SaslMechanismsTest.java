package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.Sources;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SaslMechanismsTest {
    private static List<String> offered(Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.put("listeners", "SASL_PLAINTEXT://:0");
        var config = BrokerConfig.load(Sources.of(all));
        var listener = config.listeners().getFirst();
        return ListenerSecurity.of(
                        listener, config, (_, _) -> null, DelegationTokens.none(), Clock.system())
                .login(InetAddress.getLoopbackAddress(), InetAddress.getLoopbackAddress(), _ -> {})
                .orElseThrow()
                .mechanisms();
    }

    @Test
    void aListenerThatSaysNoMoreOffersWhatTheClustersUsersHave() {
        assertThat(offered(Map.of())).containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
    }

    @Test
    void passwordsThatCannotBeReadAreNotRepeated() {
        var settings =
                Map.of(
                        "sasl.enabled.mechanisms", "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config", "user_a=hunter2");

        assertThatThrownBy(() -> offered(settings))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("plain.sasl.jaas.config")
                .hasNoCause()
                .message()
                .doesNotContain("hunter2");
    }

    @Test
    void plainWithoutUsersSaysWhereTheyBelong() {
        assertThatThrownBy(() -> offered(Map.of("sasl.enabled.mechanisms", "PLAIN")))
                .hasMessageContaining("set listener.name.sasl_plaintext.plain.sasl.jaas.config.");
    }
}
