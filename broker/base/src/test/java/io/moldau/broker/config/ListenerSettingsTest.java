package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "ext.ssl.keystore.location, true",
        "ext.ssl.allow.dn.changes, true",
        "ext.ssl.engine.factory.class, true",
        "ext.security.providers, true",
        "ext.principal.builder.class, true",
        "ext.max.connections, true",
        "ext.max.connection.creation.rate, true",
        "ext.num.network.threads, true",
        "ext.connections.max.reauth.ms, true",
        "ext.plain.connections.max.reauth.ms, true",
        "ext.sasl.oauthbearer.expected.issuer, true",
        "ext.oauthbearer.sasl.oauthbearer.jwks.endpoint.url, true",
        "ext.scram-sha-512.sasl.server.callback.handler.class, true",
        "ext.digest-md5.sasl.jaas.config, true",
        "ext.gssapi.sasl.login.class, true",
        "ext.oauthbearer.sasl.login.callback.handler.class, false",
        "ext.sasl.jaas.config, false",
        "ext.sasl.server.callback.handler.class, false",
        "ext.sasl.mechanism.inter.broker.protocol, false",
        "ext.plain.sasl.oauthbearer.jwks.endpoint.url, false",
        "ext.plain.ssl.client.auth, false",
        "ext.plain.principal.builder.class, false",
        "ext.max.connections.per.ip, false",
        "EXT.ssl.client.auth, false",
        "ext.PLAIN.sasl.jaas.config, false",
    })
    void findsExactlyTheKeysThatHaveAnEffect(String key, boolean hasEffect) {
        assertThat(ListenerSettings.contains("listener.name." + key)).isEqualTo(hasEffect);
    }

    @Test
    void pluginsReceiveTypedSettingsAndOnlyStaticValuesOfTheirOwnKeys() {
        var started =
                BrokerConfig.load(
                        SettingSources.of(
                                Map.of(
                                        "node.id", "7",
                                        "example.url", "static",
                                        "connections.max.reauth.ms", "1",
                                        "listener.name.plaintext.connections.max.reauth.ms", "2")));
        var changed =
                started.withPerBrokerConfig(
                        Map.of(
                                "example.url", "dynamic",
                                "example.class", "dynamic",
                                "principal.builder.class", "dynamic"));

        var configs = new ListenerOptions(changed, changed.listeners().getFirst()).pluginConfigs();

        assertThat(configs)
                .containsEntry("node.id", 7)
                .containsEntry("example.url", "static")
                .containsEntry("connections.max.reauth.ms", 2L)
                .doesNotContainValue("dynamic");
    }
}
