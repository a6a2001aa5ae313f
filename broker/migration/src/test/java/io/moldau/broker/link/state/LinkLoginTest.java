package io.moldau.broker.link.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.LinkSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// No connection is made.
class LinkLoginTest {
    private static Map<String, String> login(String protocol, String mechanism) {
        return Map.of(
                "security.protocol",
                protocol,
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "entry");
    }

    private static boolean reveals(Map<String, String> source, Map<String, String> standby) {
        var settings =
                LinkSettings.newBuilder()
                        .setBootstrapServers("primary.invalid:9092")
                        .putAllClientConfig(source);
        return LinkLogin.revealsSecret(settings.build(), standby);
    }

    @Test
    void passwordsAndKeysForTheStandbyNeedTls() {
        var scram = login("SASL_PLAINTEXT", "SCRAM-SHA-256");

        assertThat(reveals(scram, scram)).isTrue();
        assertThat(reveals(Map.of(), login("SASL_SSL", "PLAIN"))).isTrue();
        assertThat(reveals(Map.of(), Map.of("ssl.keystore.key", "key"))).isTrue();
        assertThat(reveals(login("SASL_SSL", "SCRAM-SHA-256"), scram)).isFalse();
    }

    @Test
    void settingsThatRevealNoMoreThanTheLoginNeedNoTls() {
        for (var mechanism : new String[] {"PLAIN", "GSSAPI"}) {
            var login = login("SASL_PLAINTEXT", mechanism);
            assertThat(reveals(login, login)).as(mechanism).isFalse();
        }
        assertThat(reveals(Map.of(), Map.of())).isFalse();
    }
}
