package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MisspelledSettingsTest {
    private static final String AUTHORIZER = "authorizer.class.name";

    private static void check(String name) {
        MisspelledSettings.reject(Map.of("listeners", "CLIENT://127.0.0.1:9092", name, "1"));
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitons, is num.partitions.",
        "NUM_PARTITIONS, is num.partitions.",
        "auto.create.topics, is auto.create.topics.enable.",
        "num.replica.fetcher, is num.replica.fetchers.",
        "segment.ms, set log.roll.ms instead",
        "listener.name.client.max.conections, is listener.name.client.max.connections.",
        "listener.name.CLIENT.max.connections, write it in lower case",
        "listener.name.clinet.max.connections, there is no listener clinet"
    })
    void messageNamesTheIntendedSetting(String name, String advice) {
        assertThatThrownBy(() -> check(name))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(name)
                .hasMessageContaining(advice)
                .hasMessageEndingWith("set ignored.settings=" + name + ".");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "num.partitions",
                "listener.name.client.max.connections",
                "num.replica.fetchers",
                "listener.name.client.num.replica.fetchers",
                "zookeeper.connect",
                "port",
                "auto.offset.reset"
            })
    void nameOfKafkaIsAcceptedEvenIfItHasNoEffect(String name) {
        assertThatNoException().isThrownBy(() -> check(name));
    }

    @Test
    void plugInMayHaveItsOwnSettings() {
        var settings = Map.of(AUTHORIZER, "com.example.Authorizer", "example.policy.url", "x");

        assertThatNoException().isThrownBy(() -> MisspelledSettings.reject(settings));
    }

    @Test
    void plugInDoesNotHideAMisspelling() {
        var settings = Map.of(AUTHORIZER, "com.example.Authorizer", "num.partitons", "2");

        assertThatThrownBy(() -> MisspelledSettings.reject(settings))
                .hasMessageContaining("num.partitions");
    }

    @Test
    void listedNameIsAccepted() {
        var settings = Map.of("num.partitons", "2", "ignored.settings", "num.partitons");

        assertThatNoException().isThrownBy(() -> MisspelledSettings.reject(settings));
    }
}
