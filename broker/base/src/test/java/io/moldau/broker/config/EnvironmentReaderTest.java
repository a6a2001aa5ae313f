package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentReaderTest {
    @ParameterizedTest
    @CsvSource({
        "LOG_RETENTION_MS, log.retention.ms",
        "LISTENER_NAME_CLIENT__1_SSL, listener.name.client_1.ssl",
        "CONFLUENT_A___B, confluent.a-b",
    })
    void readsUnderscoresAsTheImagesDo(String variable, String name) {
        assertThat(TestSettings.ofVariables(Map.of("KAFKA_" + variable, "x")))
                .containsExactly(Map.entry(name, "x"));
        assertThat(TestSettings.ofVariables(Map.of("KAFKA_CFG_" + variable, "x")))
                .containsExactly(Map.entry(name, "x"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_HEAP_OPTS",
                "KAFKA_OPTS",
                "KAFKA_VERSION",
                "KAFKA_HOME",
                "KAFKA_LOG4J_OPTS",
                "KAFKA_LOG4J_ROOT_LOGLEVEL",
                "KAFKA_JMX_PORT",
                "KAFKA_JMX_OPTS",
                "KAFKA_GC_LOG_OPTS",
                "KAFKA_JVM_PERFORMANCE_OPTS",
                "KAFKA_ENABLE_KRAFT",
                "KAFKA_SERVICE_HOST",
                "KAFKA_SERVICE_PORT",
                "KAFKA_SERVICE_PORT_TCP_CLIENT",
                "KAFKA_PORT_9092_TCP_ADDR",
                "KAFKA_HEADLESS_SERVICE_HOST",
                "KAFKA_",
                "KAFKACFG_NODE_ID",
                "PATH",
            })
    void skipsVariablesThatAreNotSettings(String variable) {
        assertThat(TestSettings.ofVariables(Map.of(variable, "x"))).isEmpty();
    }

    /// Kubernetes sets this variable in every pod of a namespace with a service called `kafka`.
    @Test
    void skipsThePortOfAKubernetesService() {
        assertThat(TestSettings.ofVariables(Map.of("KAFKA_PORT", "tcp://10.0.0.1:9092"))).isEmpty();
    }

    @Test
    void treatsAnEmptyVariableAsUnset() {
        assertThat(TestSettings.ofVariables(Map.of("KAFKA_BROKER_RACK", " ", "CLUSTER_ID", "")))
                .isEmpty();
    }

    @Test
    void prefersTheMoreExplicitName() {
        assertThat(TestSettings.ofVariables(Map.of("KAFKA_NODE_ID", "1", "KAFKA_CFG_NODE_ID", "2")))
                .containsExactly(Map.entry("node.id", "2"));
    }

    @Test
    void rejectsTwoAdvertisedListenersThatWouldBindOnePort() {
        var environment = Map.of("KAFKA_ADVERTISED_LISTENERS", "A://inside:443,B://outside:443");

        assertThatThrownBy(() ->
                        BrokerConfig.load(new SettingSources(Map.of(), environment, Map.of())))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("port 443 to both A and B");
    }

    /// Every setting name can be written as a variable name and converted back without loss.
    @Property(tries = 200)
    void everySettingNameRoundTrips(@ForAll("names") String name) {
        // given
        String variable =
                name.replace("_", "__")
                        .replace("-", "___")
                        .replace('.', '_')
                        .toUpperCase(Locale.ROOT);
        Map<String, String> environment = new HashMap<>();
        environment.put("KAFKA_CFG_" + variable, "value");

        // when
        var settings = TestSettings.ofVariables(environment);

        // then
        assertThat(settings).containsExactly(Map.entry(name, "value"));
    }

    /// Words joined by single separators. Two consecutive separators would be ambiguous.
    @Provide
    Arbitrary<String> names() {
        var word =
                Arbitraries.strings()
                        .withCharRange('a', 'z')
                        .numeric()
                        .ofMinLength(1)
                        .ofMaxLength(6);
        var separator = Arbitraries.of(".", "_", "-");
        return word.list()
                .ofMinSize(1)
                .ofMaxSize(5)
                .flatMap(words ->
                        separator
                                .list()
                                .ofSize(words.size() - 1)
                                .map(separators -> {
                                    var name = new StringBuilder(words.getFirst());
                                    for (int i = 0; i < separators.size(); i++) {
                                        name.append(separators.get(i));
                                        name.append(words.get(i + 1));
                                    }
                                    return name.toString();
                                }));
    }

    @Test
    void adminPasswordDoesNotBecomeASetting() {
        assertThat(TestSettings.ofVariables(Map.of("MOLDAU_ADMIN_PASSWORD", "secret"))).isEmpty();
    }

    @Test
    void readsOnlySupportedOpenTelemetryVariables() {
        var all =
                Map.of(
                        "OTEL_EXPORTER_OTLP_ENDPOINT", "http://collector:4318",
                        "OTEL_TRACES_EXPORTER", "none");

        assertThat(TestSettings.ofVariables(all))
                .containsExactly(Map.entry("otel.exporter.otlp.endpoint", "http://collector:4318"));
    }
}
