package io.moldau.cli.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.TestCommands;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that use the admin API, with and without authentication. No node has `admin.tls`.
@Tag(Tier.FULL)
class DiagnosticsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandsWorkWithAndWithoutAuthentication(boolean isSecured) throws Exception {
        var settings = settings(isSecured);
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            var password = Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
            var options =
                    " --format json -b "
                            + nodes.bootstrap()
                            + (isSecured ? " --user root --user-password-file " + password : "");
            UnaryOperator<String> moldau =
                    line -> TestCommands.outputOf((line + options).split(" ", -1));
            var _ = moldau.apply("topics create orders");
            try (var producer = nodes.clients().producer();
                    var consumer =
                            nodes.clients()
                                    .with(
                                            Map.of(
                                                    "group.id",
                                                    "billing",
                                                    "client.id",
                                                    "reader",
                                                    "auto.offset.reset",
                                                    "earliest"))
                                    .consumer()) {
                producer.send(new ProducerRecord<>("orders", "one")).get();
                consumer.subscribe(List.of("orders"));
                await().atMost(Duration.ofMinutes(1))
                        .pollInSameThread()
                        .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
                consumer.commitSync();

                assertThat(moldau.apply("clients --seconds 0.01"))
                        .contains("\"clientId\":\"reader\"", "\"clientMetrics\":null");
            }

            assertThat(moldau.apply("groups explain billing"))
                    .contains(
                            "\"type\":\"joined\"",
                            "\"type\":\"left\"",
                            "\"pausedMs\":",
                            "\"moved\":[]");
            assertThat(moldau.apply("groups history billing --partitions"))
                    .contains("\"topic\":\"orders\"", "\"offset\":1");
            assertThat(moldau.apply("topics explain orders"))
                    .contains(
                            "\"role\":\"leader\",\"baseOffset\":0,\"endOffset\":1,",
                            "\"active\":true");
            assertThat(moldau.apply("top --seconds 0.1")).contains("orders", "\"threadPercent\"");
            assertThat(moldau.apply("top --seconds 0.1 --admin " + settings.get("admin.listen")))
                    .contains("orders", "\"threadPercent\"");
            if (isSecured) {
                nodes.api(1)
                        .login("guest", TestNodes.PASSWORD)
                        .send("GET", "/api/v1/topics/orders", "");
                assertThat(moldau.apply("acls denials"))
                        .contains(
                                "\"count\":1,\"principal\":\"User:guest\"",
                                "\"operation\":\"Describe\"");
            }
        }
    }

    private static Map<String, String> settings(boolean isSecured) throws IOException {
        var settings = new HashMap<>(isSecured ? TestNodes.SECURED : Map.<String, String>of());
        settings.put("admin.listen", TestNodes.freeAddresses(1).getFirst());
        settings.put("admin.metrics.login.required", Boolean.toString(isSecured));
        return settings;
    }
}
