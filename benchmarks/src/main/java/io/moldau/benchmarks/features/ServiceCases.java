package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.AvroOrders;
import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.HttpRecordSender;
import io.moldau.benchmarks.compare.Measurement;
import io.moldau.benchmarks.compare.RecordSender;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The schema registry, schema validation and producing over HTTP.
@NullMarked
final class ServiceCases {
    private static final int PARTITIONS = 6;
    private static final int HTTP_CONNECTIONS = 8;
    private static final int HTTP_BATCH_RECORDS = 100;
    private static final String VALIDATION = "confluent.value.schema.validation";

    private record Node(Cluster cluster, Clients clients, Http registry, int producePort) {}

    private ServiceCases() {}

    static Suite suite() {
        return new Suite(
                "services",
                List.of(
                        new Case(
                                "registry: register",
                                "subjects",
                                10,
                                200,
                                ServiceCases::register,
                                Floors.syncs()),
                        new Case(
                                "registry: read the latest versions",
                                "subjects",
                                10,
                                200,
                                ServiceCases::readLatest,
                                Peer.floor("empty requests", ServiceCases::probe)),
                        new Case(
                                "produce with validation",
                                "Avro records",
                                1_000,
                                30_000,
                                trial -> produceAvro(trial, /* validates= */ true),
                                Peer.floor(
                                        "no validation",
                                        trial -> produceAvro(trial, /* validates= */ false))),
                        new Case(
                                "schemas validate",
                                "Avro records",
                                1_000,
                                30_000,
                                ServiceCases::validateStored,
                                Peer.floor("kcat reads them", ServiceCases::readStored)),
                        new Case(
                                "produce over HTTP",
                                "JSON records",
                                1_000,
                                200_000,
                                ServiceCases::produceOverHttp,
                                Peer.tool("Java producer", ServiceCases::produceJson))));
    }

    private static void register(Trial trial) throws Exception {
        var node = nodeOf(trial);
        trial.time(node.cluster(), () -> registerAll(trial));
    }

    /// Does nothing if the subjects of this size exist.
    private static void registerAll(Trial trial) throws Exception {
        var registry = nodeOf(trial).registry();
        trial.fixture()
                .shared(
                        List.of("subjects", trial.size()),
                        Boolean.class,
                        () -> {
                            for (int i = trial.size(); i < 2 * trial.size(); i++) {
                                registry.register(Population.topic(i), Population.schema(i));
                            }
                            return true;
                        });
    }

    private static void readLatest(Trial trial) throws Exception {
        var node = nodeOf(trial);
        registerAll(trial);
        trial.time(
                node.cluster(),
                () -> {
                    for (int i = trial.size(); i < 2 * trial.size(); i++) {
                        var path = "/subjects/%s/versions/latest".formatted(Population.topic(i));
                        Measurement.expect(
                                "the version",
                                1,
                                node.registry().getJson(path).required("version").intValue());
                    }
                });
    }

    private static void probe(Trial trial) throws Exception {
        var http = Http.ofAdminEndpoint(nodeOf(trial).cluster());
        trial.time(() -> http.probe(trial.size()));
    }

    private static void produceAvro(Trial trial, boolean validates) throws Exception {
        var node = nodeOf(trial);
        var _ = storedTopic(trial); // Warms the client and the node for both topics alike.
        var topic =
                node.clients()
                        .createTopic(PARTITIONS, Map.of(VALIDATION, Boolean.toString(validates)));
        timeProducer(trial, topic, avroValues(node, topic));
    }

    private static void validateStored(Trial trial) throws Exception {
        trial.time(
                trial.fixture()
                        .command(
                                nodeOf(trial).cluster(),
                                "schemas",
                                "validate",
                                storedTopic(trial),
                                "-c",
                                VALIDATION + "=true"));
    }

    private static void readStored(Trial trial) throws Exception {
        var bootstrap = nodeOf(trial).cluster().bootstrapServers();
        trial.time(
                Floors.kcatReader(bootstrap, storedTopic(trial)).redirectOutput(Redirect.DISCARD));
    }

    private static String storedTopic(Trial trial) throws Exception {
        var node = nodeOf(trial);
        return trial.fixture()
                .shared(
                        List.of("stored", trial.size()),
                        String.class,
                        () -> {
                            var topic = node.clients().createTopic(PARTITIONS, Map.of());
                            try (var producer = node.clients().producer(Map.of())) {
                                new RecordSender(producer, avroValues(node, topic))
                                        .send(topic, trial.size());
                            }
                            return topic;
                        });
    }

    private static void produceOverHttp(Trial trial) throws Exception {
        var node = nodeOf(trial);
        var topic = node.clients().createTopic(PARTITIONS, Map.of());
        var sender =
                new HttpRecordSender(
                        node.producePort(), HTTP_CONNECTIONS, HTTP_BATCH_RECORDS, jsonValues());
        trial.time(node.cluster(), () -> sender.send(topic, trial.size() / HTTP_BATCH_RECORDS));
        node.clients().expectRecords(topic, PARTITIONS, trial.size());
    }

    private static void produceJson(Trial trial) throws Exception {
        timeProducer(
                trial, nodeOf(trial).clients().createTopic(PARTITIONS, Map.of()), jsonValues());
    }

    private static void timeProducer(Trial trial, String topic, byte[][] values) throws Exception {
        var node = nodeOf(trial);
        try (var producer = node.clients().producer(Map.of())) {
            trial.time(
                    node.cluster(),
                    () -> new RecordSender(producer, values).send(topic, trial.size()));
        }
        node.clients().expectRecords(topic, PARTITIONS, trial.size());
    }

    private static byte[][] avroValues(Node node, String topic) throws Exception {
        return AvroOrders.values(node.registry().register(topic + "-value", AvroOrders.SCHEMA));
    }

    private static byte[][] jsonValues() {
        return IntStream.range(0, 1000)
                .mapToObj(i ->
                        "{\"id\":%s,\"topic\":\"%s\",\"seenBy\":[\"%s\",null],\"geo\":{\"lat\":%s}}"
                                .formatted(
                                        i * 7919L,
                                        Population.topic(i),
                                        Population.group(i),
                                        i / 7.0)
                                .getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }

    private static Node nodeOf(Trial trial) throws Exception {
        var fixture = trial.fixture();
        return fixture.shared(
                Node.class,
                Node.class,
                () -> {
                    int registryPort = fixture.freePort();
                    int producePort = fixture.freePort();
                    var settings =
                            Map.of(
                                    "schema.registry.listen", "127.0.0.1:" + registryPort,
                                    "http.produce.listen", "127.0.0.1:" + producePort);
                    var cluster = fixture.cluster(BrokerType.MOLDAU, 1, settings);
                    return new Node(
                            cluster,
                            fixture.clients(cluster),
                            Http.ofPort(registryPort),
                            producePort);
                });
    }
}
