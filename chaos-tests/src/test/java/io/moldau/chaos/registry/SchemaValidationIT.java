package io.moldau.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.chaos.clients.DriverScripts;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Validation on three nodes. Node 3 leads the topics, and schemas are registered on node 2.
@Tag(Tier.FULL)
class SchemaValidationIT {
    private static final Pattern URL = Pattern.compile("schema registry available url=(\\S+)");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static ClusterProcess cluster;
    private static String registry;

    @BeforeAll
    static void start() {
        cluster =
                AcceptanceSupport.startCluster(
                        "schema-validation", 3, "schema.registry.listen=127.0.0.1:0");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> URL.matcher(cluster.node(2).logText()).find());
        registry =
                URL.matcher(cluster.node(2).logText()).results().findFirst().orElseThrow().group(1);
    }

    @AfterAll
    static void stop() {
        HTTP.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void anIdempotentLibrdkafkaProducerIsToldWhichRecordIsBadAndGoesOn() throws Exception {
        var outcomes = librdkafka("idempotent");

        assertThat(outcomes).hasSize(24);
        assertThat(outcomes)
                .filteredOn(line -> !line.endsWith("stored"))
                .containsExactlyInAnyOrder(
                        "0 _INVALID_DIFFERENT_RECORD",
                        "1 INVALID_RECORD",
                        "2 _INVALID_DIFFERENT_RECORD",
                        "15 _INVALID_DIFFERENT_RECORD",
                        "16 INVALID_RECORD",
                        "17 _INVALID_DIFFERENT_RECORD");
        assertThat(stored("idempotent"))
                .isEqualTo(IntStream.range(3, 24).filter(i -> i < 15 || i > 17).boxed().toList());
    }

    @Test
    void aTransactionalLibrdkafkaProducerIsToldWhichRecordIsBadAndAborts() throws Exception {
        var outcomes = librdkafka("transactional");

        assertThat(outcomes)
                .filteredOn(line -> line.contains("INVALID"))
                .containsExactlyInAnyOrder(
                        "0 _INVALID_DIFFERENT_RECORD",
                        "1 INVALID_RECORD",
                        "2 _INVALID_DIFFERENT_RECORD",
                        "6 _INVALID_DIFFERENT_RECORD",
                        "7 _INVALID_DIFFERENT_RECORD",
                        "8 INVALID_RECORD");
        assertThat(stored("transactional")).containsExactly(3, 4, 5, 9, 10, 11);
    }

    @Test
    void aSchemaThatAnotherNodeHasJustRegisteredIsAccepted() throws Exception {
        createTopic("fresh");
        var clients =
                AcceptanceSupport.clients(cluster)
                        .with(Map.of("linger.ms", 0, "acks", "1", "retries", 0));
        try (var producer = clients.bytesProducer()) {
            producer.partitionsFor("fresh");
            for (int version = 0; version < 100; version++) {
                int id = register("fresh", "version " + version);

                var value = ByteBuffer.allocate(7).put((byte) 0).putInt(id).array();
                var result = producer.send(new ProducerRecord<>("fresh", value));

                assertThat(result.get().offset()).isEqualTo(version);
            }
        }
    }

    private static List<String> librdkafka(String kind) throws Exception {
        var python = AcceptanceSupport.client("python").resolve("bin/python");
        Prerequisites.require(Files.exists(python), "run .ci/install -Pfull");
        createTopic(kind);
        var script = DriverScripts.extract("validation_confluent_kafka_python.py");
        return Programs.output(
                List.of(python.toString(), script.toString()),
                List.of(cluster.bootstrap(), kind, Integer.toString(register(kind, "")), kind));
    }

    private static void createTopic(String name) {
        AcceptanceSupport.clients(cluster)
                .createTopic(
                        new NewTopic(name, Map.of(0, List.of(3, 1, 2)))
                                .configs(Map.of("confluent.value.schema.validation", "true")));
    }

    private static int register(String topic, String doc) throws Exception {
        var schema =
                """
                {"type": "record", "name": "Order", "doc": "%s", "fields":
                  [{"name": "count", "type": "int"}, {"name": "price", "type": "int"}]}
                """
                        .formatted(doc);
        var json = new JsonMapper();
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "%s/subjects/%s-value/versions".formatted(registry, topic)))
                        .header("Content-Type", "application/json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        json.writeValueAsString(Map.of("schema", schema))));
        var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return json.readTree(response.body()).path("id").asInt();
    }

    /// Returns the numbers of the committed records.
    private static List<Integer> stored(String topic) {
        return AcceptanceSupport.clients(cluster).readCommitted().readValues(topic, 0).stream()
                .map(value -> (int) value.charAt(5))
                .toList();
    }
}
