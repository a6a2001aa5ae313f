package io.moldau.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.chaos.clients.DriverScripts;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.cli.common.ByteClients;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Confluent's clients for Node.js, Python and Java write records in two versions of a schema with
/// a reference, and read those of all others. Each topic is named after its format.
@Tag(Tier.FULL)
class OutsideClientsIT {
    private static final String ORDERS = "registry_confluent_kafka_python.py";
    private static final String NESTED_MESSAGES = "registry_nested_messages.py";

    private final String address = "127.0.0.1:" + AcceptanceSupport.freePort();
    private final String url = "http://" + address;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachClientReadsWhatAllHaveWritten(boolean pythonRegistersFirst) throws Exception {
        var node = Programs.confluentNode(url);
        var python = python(ORDERS);
        var writers = pythonRegistersFirst ? List.of(python, node) : List.of(node, python);
        try (var broker =
                AcceptanceSupport.startBroker(
                        "outside-clients", "schema.registry.listen=" + address)) {
            var values = new ArrayList<String>();
            for (var action : List.of("write", "evolve")) {
                for (var writer : writers) {
                    values.addAll(Programs.output(writer, List.of(action)));
                }
            }
            values.addAll(Programs.output(flink(), List.of("write")));

            assertHoldsAllValues(read(node, values), 3);
            assertHoldsAllValues(read(python, values), 3);
            assertHoldsAllValues(
                    read(
                            flink(),
                            values.stream().filter(value -> value.startsWith("avro ")).toList()),
                    1);
            assertHoldsAllValues(consume(broker.bootstrap(), values), 3);
            assertThat(CliInvocation.run("schemas", "list", "-b", broker.bootstrap()).output())
                    .contains(
                            "avro-value", "protobuf-value", "json_schema-value", "customer.proto");
        }
    }

    @Test
    void promotedStandbyDecodesEachRecordWithoutAnyStep() throws Exception {
        var primaryAddress = "127.0.0.1:" + AcceptanceSupport.freePort();
        var primaryUrl = "http://" + primaryAddress;
        try (var primary =
                        AcceptanceSupport.startBroker(
                                "registry-primary", "schema.registry.listen=" + primaryAddress);
                var standby =
                        AcceptanceSupport.startBroker(
                                "registry-standby", "schema.registry.listen=" + address)) {
            var there = standby.bootstrap();
            var writer = python(ORDERS, primaryUrl);
            produce(primary.bootstrap(), Programs.output(writer, List.of("write")));
            CliInvocation.run(
                    "link",
                    "create",
                    "dr",
                    "--standby",
                    "--from",
                    primary.bootstrap(),
                    "-b",
                    there);
            CliInvocation.run("link", "status", "dr", "--wait", "-b", there);
            produce(primary.bootstrap(), Programs.output(writer, List.of("evolve")));
            await().atMost(Duration.ofMinutes(1)).until(() -> valuesIn(there).size() == 18);

            primary.kill();
            CliInvocation.run("link", "promote", "dr", "--force", "-b", there);

            var values = valuesIn(there);
            assertThat(read(python(ORDERS), values))
                    .hasSize(18)
                    .filteredOn(line -> line.contains("Zoë") && line.contains("Python"))
                    .hasSize(9);
            assertThat(read(flink(), values.subList(0, 6)))
                    .hasSize(6)
                    .filteredOn(line -> line.contains("Zoë") && line.contains("Python"))
                    .hasSize(3);
        }
    }

    /// Returns the values as the writers print them, those in Avro first.
    private static List<String> valuesIn(String bootstrap) throws Exception {
        var values = new ArrayList<String>();
        for (var topic : List.of("avro", "protobuf", "json_schema")) {
            var settings = Map.of("bootstrap.servers", bootstrap, "client.id", "moldau-test");
            try (var consumer = ByteClients.consumer(settings)) {
                var partitions =
                        consumer.partitionsFor(topic).stream()
                                .map(each -> new TopicPartition(topic, each.partition()))
                                .toList();
                consumer.assign(partitions);
                consumer.seekToBeginning(partitions);
                var ends = consumer.endOffsets(partitions);
                while (partitions.stream()
                        .anyMatch(each -> consumer.position(each) < ends.get(each))) {
                    for (var record : consumer.poll(Duration.ofMillis(100))) {
                        values.add(
                                topic + " " + Base64.getEncoder().encodeToString(record.value()));
                    }
                }
            }
        }
        return values;
    }

    /// `consume` counts the messages of the stored text, as the Java client does.
    @Test
    void aNestedMessageAfterAMapIsReadAsItself(@TempDir Path directory) throws Exception {
        var python = python(NESTED_MESSAGES);
        var node =
                List.of(
                        "node",
                        DriverScripts.extract("registry_nested_messages.mjs").toString(),
                        Programs.nodeClient().toString(),
                        url);
        var file =
                Files.writeString(
                        directory.resolve("event.proto"),
                        """
                        syntax = "proto3";
                        message Event {
                          map<string, string> tags = 1;
                          message Deposit { string deposit = 1; }
                          message Withdrawal { string withdrawal = 1; }
                        }
                        """);
        try (var broker =
                AcceptanceSupport.startBroker(
                        "nested-messages", "schema.registry.listen=" + address)) {
            CliInvocation.run(
                    "schemas",
                    "register",
                    "protobuf-value",
                    file.toString(),
                    "-b",
                    broker.bootstrap());

            assertThat(Programs.output(python, List.of("protobuf", "look-up")))
                    .containsExactly("40403");
            var values = new ArrayList<String>();
            values.addAll(Programs.output(python, List.of("protobuf", "register")));
            values.addAll(Programs.output(python, List.of("protobuf", "look-up")));
            values.addAll(Programs.output(node, List.of("protobuf")));
            values.replaceAll(value -> "protobuf " + value);

            assertThat(consume(broker.bootstrap(), values))
                    .containsExactlyInAnyOrder(
                            "{\"deposit\":\"5\"}", "{\"deposit\":\"5\"}", "{\"withdrawal\":\"5\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {ORDERS, NESTED_MESSAGES})
    void thePythonClientPassesTheLinter(String script) throws Exception {
        assertThat(
                        Programs.output(
                                List.of("flake8", "--max-line-length=120"),
                                python(script).subList(1, 2)))
                .isEmpty();
    }

    /// Two clients write three values in each version and format, and Flink writes one.
    private static void assertHoldsAllValues(List<String> lines, int formats) throws IOException {
        var values = new ArrayList<String>();
        for (var line : lines) {
            var order = new JsonMapper().readTree(line);
            values.add(
                    String.join(
                                    " ",
                                    Integer.toString(order.path("id").asInt()),
                                    order.path("status").asText(),
                                    order.at("/customer/name").asText(),
                                    order.path("note").asText())
                            .strip());
        }
        assertThat(values).hasSize(12 * formats + 1).contains("7 NEW Zoë 7 Java");
        assertThat(values).filteredOn("1 FAILED Zoë 1"::equals).hasSize(2 * formats);
        assertThat(values).filteredOn("1 FAILED Zoë 1 Node.js"::equals).hasSize(formats);
        assertThat(values).filteredOn("1 FAILED Zoë 1 Python"::equals).hasSize(formats);
    }

    private static List<String> read(List<String> client, List<String> values)
            throws IOException, InterruptedException {
        return Programs.output(
                client,
                Stream.concat(
                                Stream.of("read"),
                                values.stream().map(value -> value.replace(' ', '=')))
                        .toList());
    }

    private static void produce(String bootstrap, List<String> values) throws Exception {
        try (var producer = ByteClients.producer(Map.of("bootstrap.servers", bootstrap))) {
            for (var value : values) {
                var parts = value.split(" ", 2);
                producer.send(new ProducerRecord<>(parts[0], Base64.getDecoder().decode(parts[1])))
                        .get();
            }
        }
    }

    private static List<String> consume(String bootstrap, List<String> values) throws Exception {
        produce(bootstrap, values);
        var arguments = new ArrayList<>(List.of("consume"));
        values.stream().map(value -> value.split(" ", 2)[0]).distinct().forEach(arguments::add);
        arguments.addAll(List.of("-e", "--value-format", "auto", "-f", "%s\\n", "-b", bootstrap));
        return Programs.output(List.of(AcceptanceSupport.executable().toString()), arguments);
    }

    private List<String> python(String script) {
        return python(script, url);
    }

    private static List<String> python(String script, String url) {
        var python = AcceptanceSupport.client("python").resolve("bin/python");
        Prerequisites.require(Files.exists(python), "run .ci/install -Pfull");
        return List.of(python.toString(), DriverScripts.extract(script).toString(), url);
    }

    private List<String> flink() {
        var command = new ArrayList<>(AcceptanceSupport.java("256m"));
        command.addAll(
                List.of(
                        "-Dstdout.encoding=UTF-8",
                        "-cp",
                        AcceptanceSupport.client("flink-avro") + "/*",
                        DriverScripts.extract("RegistryFlink.java").toString(),
                        url));
        return command;
    }
}
