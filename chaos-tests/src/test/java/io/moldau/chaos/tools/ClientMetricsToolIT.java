package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Manages a client metrics subscription with `kafka-client-metrics` and expects the same output as
/// on Kafka 4.3.1.
@Tag(Tier.FULL)
class ClientMetricsToolIT {
    private static final String ALTER =
            "--alter --name slow --metrics org.apache.kafka. --interval 1000 --match client_id=a.*";

    private final KafkaTools tools = new KafkaTools("4.3.1");

    @Test
    void createsDescribesAndDeletesASubscription() throws Exception {
        try (var broker = BrokerProcess.start(AcceptanceSupport.launch("client-metrics-tool"))) {
            var outputs =
                    Stream.of(ALTER, "--describe", "--delete --name slow", "--list")
                            .map(line -> runTool(broker, line))
                            .toList();

            assertThat(outputs)
                    .containsExactly(
                            "Altered client metrics config for slow.",
                            """
                            Client metrics configs for slow are:
                              interval.ms=1000
                              match=client_id=a.*
                              metrics=org.apache.kafka.\
                            """,
                            "Deleted client metrics config for slow.",
                            "");
        }
    }

    private String runTool(BrokerProcess broker, String line) {
        var arguments = Stream.of("--bootstrap-server", broker.bootstrap());
        List<String> all = Stream.concat(arguments, Stream.of(line.split(" "))).toList();
        return tools.run("kafka-client-metrics", all, "").output().strip();
    }
}
