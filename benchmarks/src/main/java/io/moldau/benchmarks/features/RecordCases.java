package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// `moldau produce` and `moldau consume` with JSON lines of about 110 bytes in six partitions. The
/// peer of the Avro cases is kcat with the same lines as text, because it cannot encode Avro.
@NullMarked
final class RecordCases {
    private static final int PARTITIONS = 6;
    private static final int USUAL_LINES = 200_000;
    private static final List<String> STATUSES = List.of("NEW", "PAID", "SHIPPED");
    private static final String SCHEMA =
            """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"},
              {"name": "customer", "type": "string"},
              {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["NEW", "PAID", "SHIPPED"]}},
              {"name": "total", "type": "double"},
              {"name": "items", "type": "int"},
              {"name": "note", "type": ["null", "string"], "default": null}]}
            """;

    private enum Encoding {
        TEXT,
        AVRO
    }

    private RecordCases() {}

    static Suite suite() {
        var writer = Peer.tool("kcat", RecordCases::produceWithKcat);
        var reader = Peer.tool("kcat", trial -> consumeWithKcat(trial));
        return new Suite(
                "records",
                List.of(
                        of("produce", trial -> produce(trial, Encoding.TEXT), writer),
                        of(
                                "produce as Avro",
                                trial -> produce(trial, Encoding.AVRO),
                                Peer.floor("kcat, as text", writer.action())),
                        of("consume", trial -> consume(trial, Encoding.TEXT), reader),
                        of(
                                "consume as JSON",
                                trial -> consume(trial, Encoding.TEXT, "--format", "json"),
                                Peer.tool("kcat", trial -> consumeWithKcat(trial, "-J"))),
                        of(
                                "consume from Avro",
                                trial -> consume(trial, Encoding.AVRO, "--value-format", "avro"),
                                Peer.floor("kcat, as text", reader.action()))));
    }

    private static Case of(String name, Trial.Action action, Peer peer) {
        return new Case(name, "records", 1, USUAL_LINES, action, peer);
    }

    private static void produce(Trial trial, Encoding encoding) throws Exception {
        var topic = createTopic(trial, encoding);
        trial.time(producer(trial, topic));
        expectRecords(trial, topic);
        trial.fixture().shared(List.of(encoding, trial.size()), String.class, () -> topic);
    }

    private static void produceWithKcat(Trial trial) throws Exception {
        var topic = createTopic(trial, Encoding.TEXT);
        trial.time(kcat(trial, "-P", "-t", topic).redirectInput(lines(trial)));
        expectRecords(trial, topic);
    }

    private static void consume(Trial trial, Encoding encoding, String... options)
            throws Exception {
        var command =
                trial.fixture()
                        .command(cluster(trial), "consume", filledTopic(trial, encoding), "-e");
        timeReader(trial, command, options);
    }

    private static void consumeWithKcat(Trial trial, String... options) throws Exception {
        timeReader(
                trial,
                Floors.kcatReader(
                        cluster(trial).bootstrapServers(), filledTopic(trial, Encoding.TEXT)),
                options);
    }

    private static void timeReader(Trial trial, ProcessBuilder command, String... options)
            throws Exception {
        command.command().addAll(List.of(options));
        var output = trial.time(command);
        try (var lines = Files.lines(output)) {
            Measurement.expect("printed records", trial.size(), lines.count());
        }
        Files.delete(output); // Its pages would be written during the next case.
    }

    private static String filledTopic(Trial trial, Encoding encoding) throws Exception {
        return trial.fixture()
                .shared(
                        List.of(encoding, trial.size()),
                        String.class,
                        () -> {
                            var topic = createTopic(trial, encoding);
                            trial.run(producer(trial, topic));
                            return topic;
                        });
    }

    private static String createTopic(Trial trial, Encoding encoding) throws Exception {
        var fixture = trial.fixture();
        var topic = fixture.clients(cluster(trial)).createTopic(PARTITIONS, Map.of());
        if (encoding == Encoding.AVRO) {
            var schema = Files.writeString(fixture.file("order.avsc"), SCHEMA).toString();
            trial.run(
                    fixture.command(
                            cluster(trial), "schemas", "register", topic + "-value", schema));
        }
        return topic;
    }

    private static void expectRecords(Trial trial, String topic) throws Exception {
        trial.fixture().clients(cluster(trial)).expectRecords(topic, PARTITIONS, trial.size());
    }

    private static ProcessBuilder producer(Trial trial, String topic) throws Exception {
        return trial.fixture()
                .command(cluster(trial), "produce", topic)
                .redirectInput(lines(trial));
    }

    private static ProcessBuilder kcat(Trial trial, String... arguments) throws Exception {
        var command = new ProcessBuilder("kcat", "-b", cluster(trial).bootstrapServers());
        command.command().addAll(List.of(arguments));
        return command;
    }

    private static Cluster cluster(Trial trial) throws Exception {
        var fixture = trial.fixture();
        int port = fixture.shared("registry port", Integer.class, fixture::freePort);
        return fixture.cluster(
                BrokerType.MOLDAU, 1, Map.of("schema.registry.listen", "127.0.0.1:" + port));
    }

    private static File lines(Trial trial) throws Exception {
        var file = trial.fixture().file("lines-" + trial.size());
        return trial.fixture().shared(file, Path.class, () -> write(file, trial.size())).toFile();
    }

    private static Path write(Path file, int count) throws Exception {
        var random = new Random(1);
        try (var out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < count; i++) {
                out.write("{\"id\":" + (1_000_000 + i));
                out.write(",\"customer\":\"customer-" + random.nextInt(10_000, 100_000));
                out.write("\",\"status\":\"" + STATUSES.get(random.nextInt(STATUSES.size())));
                out.write("\",\"total\":" + random.nextInt(1000) + "." + random.nextInt(10, 100));
                out.write(",\"items\":" + random.nextInt(20) + ",\"note\":\"deliver by noon\"}\n");
            }
        }
        return file;
    }
}
