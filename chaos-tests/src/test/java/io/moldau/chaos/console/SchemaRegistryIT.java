package io.moldau.chaos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.cli.common.ByteClients;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.URI;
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

/// Exchanges records with Confluent's serializers for Node.js, through Apicurio Registry. Each
/// schema has a reference, and each topic is named after its format.
@Tag(Tier.FULL)
class SchemaRegistryIT {
    private static final List<String> FORMATS = List.of("avro", "protobuf", "json_schema");
    private static final String ORDER =
            "{\"id\":%s,\"status\":\"%s\",\"customer\":{\"name\":\"Zoë %s\"}}";

    private final Path home =
            AcceptanceSupport.cleanDirectory(AcceptanceSupport.workDirectory().resolve("apicurio"));
    private final int port = AcceptanceSupport.freePort();
    private final String url = "http://127.0.0.1:%s/apis/ccompat/v6".formatted(port);

    @Test
    void theCommandsAndTheConsoleExchangeRecordsWithConfluentsSerializers() throws Exception {
        var script = BrowserScript.named("schemas.js");
        Prerequisites.require(
                Files.isDirectory(
                        AcceptanceSupport.checkout()
                                .resolve("chaos-tests/clients/confluent-serializers/node_modules")),
                "run 'npm ci' in the directory chaos-tests/clients/confluent-serializers");
        var admin = "127.0.0.1:" + AcceptanceSupport.freePort();
        var registry = launchRegistry();
        try (var broker =
                AcceptanceSupport.startBroker(
                        "schema-registry", "admin.listen=" + admin, "schema.registry.url=" + url)) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(this::hasRegistry);
            try (var producer =
                    ByteClients.producer(Map.of("bootstrap.servers", broker.bootstrap()))) {
                for (var line : confluent(List.of("write"))) {
                    var parts = line.split(" ", 2);
                    producer.send(
                                    new ProducerRecord<>(
                                            parts[0],
                                            0,
                                            null,
                                            Base64.getDecoder().decode(parts[1])))
                            .get();
                }
            }

            var filtered =
                    moldau(
                            broker.bootstrap(),
                            "consume",
                            "avro",
                            "protobuf",
                            "json_schema",
                            "-e",
                            "--value-format",
                            "auto",
                            "--filter",
                            "value.customer.name == 'Zoë 1'",
                            "-f",
                            "%t %s\\n");
            assertThat(filtered.lines())
                    .containsAll(
                            FORMATS.stream()
                                    .map(topic -> topic + " " + ORDER.formatted(1, "FAILED", 1))
                                    .toList())
                    .noneMatch(line -> line.contains("PAID"));

            script.run(URI.create("http://" + admin), _ -> {});
            var file =
                    Files.writeString(home.resolve("order.json"), ORDER.formatted(7, "NEW", 7))
                            .toString();
            for (var format : FORMATS) {
                var type = format.equals("protobuf") ? "--value-message=Order" : "--format=lines";
                moldau(
                        broker.bootstrap(),
                        "produce",
                        format,
                        "-i",
                        file,
                        "--value-format",
                        format,
                        type);
            }

            assertThat(confluent(newValues(broker.bootstrap())))
                    .containsExactlyElementsOf(
                            FORMATS.stream()
                                    .flatMap(_ ->
                                            Stream.of(
                                                    ORDER.formatted(1, "EDITED", 1),
                                                    ORDER.formatted(7, "NEW", 7)))
                                    .toList());
        } finally {
            registry.destroyForcibly().waitFor();
        }
    }

    private Process launchRegistry() throws IOException, InterruptedException {
        var archive =
                AcceptanceSupport.client("schema-registry")
                        .resolve("apicurio-registry-app-2.3.1.Final-all.tar.gz");
        Prerequisites.require(Files.exists(archive), "Maven could not download Apicurio Registry");
        output(
                List.of(
                        "tar",
                        "xzf",
                        archive.toString(),
                        "-C",
                        Files.createDirectories(home).toString()));
        var command = new ArrayList<>(AcceptanceSupport.java("400m"));
        command.addAll(
                List.of(
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port,
                        "-jar",
                        "apicurio-registry-app-2.3.1.Final-runner.jar"));
        return new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("registry.log").toFile())
                .start();
    }

    private boolean hasRegistry() throws IOException {
        try (var subjects = URI.create(url + "/subjects").toURL().openStream()) {
            return subjects.read() == '[';
        }
    }

    /// Returns the arguments that make Confluent's deserializers read what Moldau has written.
    private static List<String> newValues(String bootstrap) {
        var arguments = new ArrayList<>(List.of("read"));
        try (var consumer = ByteClients.consumer(Map.of("bootstrap.servers", bootstrap))) {
            for (var topic : FORMATS) {
                var partition = new TopicPartition(topic, 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 3);
                await().pollInSameThread()
                        .until(() -> {
                            consumer.poll(Duration.ofMillis(200))
                                    .forEach(record ->
                                            arguments.add(
                                                    topic
                                                            + "="
                                                            + Base64.getEncoder()
                                                                    .encodeToString(
                                                                            record.value())));
                            return consumer.position(partition) == 5;
                        });
            }
        }
        return arguments;
    }

    private String moldau(String bootstrap, String... arguments) {
        var result =
                CliInvocation.run(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("-b", bootstrap, "--schema-registry", url))
                                .toArray(String[]::new));
        assertThat(result.exitStatus()).as("%s", result.output()).isZero();
        return result.output();
    }

    private List<String> confluent(List<String> arguments)
            throws IOException, InterruptedException {
        var script = AcceptanceSupport.checkout().resolve("broker/admin/src/test/js/confluent.js");
        return output(
                Stream.concat(Stream.of("node", script.toString(), url), arguments.stream())
                        .toList());
    }

    private static List<String> output(List<String> command)
            throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
        return output.lines().toList();
    }
}
