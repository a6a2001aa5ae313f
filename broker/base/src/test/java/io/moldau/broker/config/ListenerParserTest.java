package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerParserTest {
    private static final String TWO_NAMES =
            "listener.security.protocol.map=CLIENT:PLAINTEXT,EXTERNAL:PLAINTEXT";

    private static BrokerConfig load(String... pairs) {
        return BrokerConfig.load(TestSettings.overrides(List.of(pairs)));
    }

    @Test
    void listensOnLoopbackByDefault() {
        assertThat(load().listeners())
                .containsExactly(
                        new ListenerSpec(
                                "PLAINTEXT",
                                SecurityProtocol.PLAINTEXT,
                                "localhost",
                                9092,
                                Optional.empty()));
    }

    @Test
    void advertisesAnAddressForEachListener() {
        // when
        var config =
                load(
                        "listeners=CLIENT://:9092,EXTERNAL://:9093",
                        "advertised.listeners=CLIENT://kafka:9092,EXTERNAL://localhost:9093",
                        TWO_NAMES,
                        "inter.broker.listener.name=EXTERNAL");

        // then
        assertThat(config.listeners())
                .extracting(spec -> spec.name() + " " + spec.advertised().orElseThrow())
                .containsExactly("CLIENT kafka:9092", "EXTERNAL localhost:9093");
        assertThat(config.interBrokerListener().name()).isEqualTo("EXTERNAL");
    }

    @Test
    void allowsTwoListenersToShareAnAdvertisedPort() {
        // when
        var config =
                load(
                        "listeners=CLIENT://:9092,EXTERNAL://:9093",
                        "advertised.listeners=CLIENT://inside:443,EXTERNAL://outside:443",
                        TWO_NAMES);

        // then
        assertThat(config.listeners()).allMatch(spec -> spec.advertised().get().port() == 443);
    }

    @Test
    void readsAddressesOfEveryKind() {
        // when
        var config =
                load(
                        "listeners=A://[::1]:9092, B://0.0.0.0:0,c://my-host.example_1.org:1",
                        "listener.security.protocol.map=A:PLAINTEXT,b:plaintext,C:PLAINTEXT");

        // then
        assertThat(config.listeners())
                .extracting(spec -> spec.name() + " " + new HostPort(spec.host(), spec.port()))
                .containsExactly("A [::1]:9092", "B 0.0.0.0:0", "C my-host.example_1.org:1");
    }

    @Test
    void allowsOnePortOnTwoAddresses() {
        assertThat(
                        load(
                                        "listeners=CLIENT://127.0.0.1:9092,EXTERNAL://10.0.0.1:9092",
                                        TWO_NAMES)
                                .listeners())
                .hasSize(2);
    }

    @Test
    void excludesControllerListeners() {
        // when
        var config =
                load(
                        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
                        "advertised.listeners=PLAINTEXT://h:9092,CONTROLLER://h:9093",
                        "controller.listener.names=CONTROLLER");

        // then
        assertThat(config.listeners()).extracting(ListenerSpec::name).containsExactly("PLAINTEXT");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners=A://:1                          | no security protocol: add A:PLAINTEXT",
                "listeners=PLAINTEXT://:1,PLAINTEXT://:2   | PLAINTEXT twice",
                "listeners=PLAINTEXT://:1,SSL://h:1        | port 1 to both PLAINTEXT and SSL",
                "listeners=PLAINTEXT:9092                  | 'PLAINTEXT:9092': the format is",
                "listeners=PLAINTEXT://h:65536             | 'PLAINTEXT://h:65536'",
                "listeners=PLAINTEXT://h                   | 'PLAINTEXT://h'",
                "listeners=PLAINTEXT://::1:9092            | 'PLAINTEXT://::1:9092'",
                "listeners=                                | There is no client listener",
                "advertised.listeners=PLAINTEXT://0.0.0.0:1 | cannot connect to a wildcard address",
                "advertised.listeners=OTHER://h:1          | OTHER, which is not in listeners",
                "inter.broker.listener.name=OTHER          | listeners has no listener with that"
                        + " name",
                "listener.security.protocol.map=A:FTP      | has the invalid entry A:FTP",
                "controller.listener.names=PLAINTEXT       | There is no client listener",
                "security.inter.broker.protocol=TLS        | security.inter.broker.protocol",
            })
    void rejectsInvalidListenersWithAOneLineMessage(String given, String expectedMessage) {
        assertThatThrownBy(() -> load(given))
                .isInstanceOf(InvalidSettingException.class)
                .message()
                .contains(expectedMessage)
                .endsWith(".")
                .doesNotContain("\n");
    }
}
