package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultListenersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    node.id                    | 1                          | localhost | localhost
                    MOLDAU_PACKAGE             | systemd                    | localhost | localhost
                    listeners                  | PLAINTEXT://localhost:9092 | localhost | localhost
                    cluster.join               | localhost:9095,127.0.0.1   | localhost | localhost
                    cluster.listen             | 127.0.0.1:9095             | localhost | 127.0.0.1
                    advertised.listeners       | PLAINTEXT://localhost:9092 | localhost | localhost
                    advertised.listeners       | PLAINTEXT://127.0.0.2:9092 | 127.0.0.2 | 127.0.0.2
                    KAFKA_ADVERTISED_LISTENERS | PLAINTEXT://localhost:9092 | localhost | localhost
                    KAFKA_ADVERTISED_LISTENERS | PLAINTEXT://node1:9092     | ''        | ''
                    advertised.listeners       | PLAINTEXT://node1:9092     | ''        | ''
                    listeners                  | PLAINTEXT://:9092          | ''        | ''
                    KAFKA_LISTENERS            | PLAINTEXT://:9092          | ''        | ''
                    cluster.join               | localhost,node2            | ''        | ''
                    cluster.listen             | :9094                      | ''        | ''
                    cluster.listen             | node1                      | ''        | node1
                    controller.quorum.voters   | 1@node1:9093,2@node2:9093  | ''        | ''
                    MOLDAU_PACKAGE             | container                  | ''        | ''
                    """)
    void bindsLoopbackUnlessSomethingImpliesOtherMachines(
            String name, String value, String clientHost, String peerHost) {
        var given = Map.of(name, value);
        var sources =
                Character.isUpperCase(name.charAt(0))
                        ? new SettingSources(Map.of(), given, Map.of())
                        : SettingSources.of(given);

        var config = BrokerConfig.load(sources);

        assertThat(config.listeners()).extracting(ListenerSpec::host).containsExactly(clientHost);
        assertThat(config.cluster().listen().host()).isEqualTo(peerHost);
    }
}
