package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Compares the produce result and the readable records with those of Kafka 4.3.1, for every
/// combination of `acks`, `min.insync.replicas` and number of live replicas.
///
/// The topics are on nodes 1, 2 and 3 of five, so that the metadata quorum keeps its majority when
/// two of them are down. `-Dmoldau.golden.record=DIRECTORY` also writes the results to files;
/// against Kafka itself, that produces the two files in `resources/cluster`.
@Tag(Tier.FULL)
class AcksTableIT {
    private static final int NODES = 5;
    private static final int REPLICAS = 3;
    private static final int LEADER = 1;
    private static final List<String> ACKS = List.of("0", "1", "all");
    private static final String GOLDEN_OUTPUT_DIRECTORY =
            System.getProperty("moldau.golden.record");

    /// How long to wait for accepted records to become readable. A record that takes longer counts
    /// as unreadable.
    private static final Duration READ_DURATION = Duration.ofSeconds(4);

    private static final Duration POLL = Duration.ofMillis(100);

    private static final Map<String, String> PRODUCE_RESULTS = new LinkedHashMap<>();
    private static final Map<String, Long> READABLE_COUNTS = new LinkedHashMap<>();

    @BeforeAll
    static void runAllCombinations() throws IOException {
        try (var cluster = AcceptanceSupport.startCluster("acks-table", NODES);
                var view = new ClusterView(cluster.bootstrap())) {
            view.awaitNodes(NODES);
            var topics = new ArrayList<String>();
            for (int minIsr = 1; minIsr <= REPLICAS; minIsr++) {
                topics.add(topic(minIsr));
                view.create(
                        new NewTopic(topic(minIsr), Map.of(0, List.of(1, 2, 3)))
                                .configs(Map.of("min.insync.replicas", "" + minIsr)));
            }
            var bootstrap = cluster.node(LEADER).bootstrap();
            for (int alive = REPLICAS; alive > 0; alive--) {
                int isrSize = alive;
                topics.forEach(topic -> view.awaitIsr(topic, isrSize));
                runCombinations(alive, bootstrap);
                cluster.node(alive).kill();
            }
            // Kafka brokers cannot complete a controlled shutdown when so few are left.
            cluster.nodes().stream().filter(BrokerProcess::isAlive).forEach(BrokerProcess::kill);
        }
        if (GOLDEN_OUTPUT_DIRECTORY != null) {
            writeGoldenFiles();
        }
    }

    private static void runCombinations(int alive, String bootstrap) {
        for (int minIsr = 1; minIsr <= REPLICAS; minIsr++) {
            for (var acks : ACKS) {
                PRODUCE_RESULTS.put(
                        "%s,%s,%s".formatted(alive, minIsr, acks),
                        produceResult(bootstrap, topic(minIsr), acks));
            }
        }
        readableCounts(bootstrap)
                .forEach((topic, count) ->
                        READABLE_COUNTS.put("%s,%s".formatted(alive, topic), count));
    }

    private static String topic(int minIsr) {
        return "min" + minIsr;
    }

    /// Sends one record without retries and returns `ok` or the name of the error.
    private static String produceResult(String bootstrap, String topic, String acks) {
        try (var producer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "acks",
                                        acks,
                                        "retries",
                                        "0",
                                        "enable.idempotence",
                                        "false",
                                        "request.timeout.ms",
                                        "10000",
                                        "delivery.timeout.ms",
                                        "15000"))
                        .producer()) {
            producer.send(new ProducerRecord<>(topic, acks)).get();
            return "ok";
        } catch (ExecutionException e) {
            return Errors.forException(e.getCause()).name();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /// Returns the number of records that a consumer can read from each topic within
    /// [#READ_DURATION].
    private static Map<String, Long> readableCounts(String bootstrap) {
        var counts = new HashMap<String, Long>();
        try (var consumer = TestClients.of(bootstrap).consumer()) {
            var partitions = new ArrayList<TopicPartition>();
            for (int minIsr = 1; minIsr <= REPLICAS; minIsr++) {
                partitions.add(new TopicPartition(topic(minIsr), 0));
                counts.put(topic(minIsr), 0L);
            }
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long end = System.nanoTime() + READ_DURATION.toNanos();
            while (System.nanoTime() < end) {
                consumer.poll(POLL).forEach(record -> counts.merge(record.topic(), 1L, Long::sum));
            }
        }
        return counts;
    }

    private static void writeGoldenFiles() throws IOException {
        var directory = Files.createDirectories(Path.of(GOLDEN_OUTPUT_DIRECTORY));
        var results = new StringBuilder("alive,min.insync.replicas,acks,answer\n");
        PRODUCE_RESULTS.forEach(
                (combination, result) -> results.append(combination + "," + result + "\n"));
        Files.writeString(directory.resolve("acks-answers.csv"), results);
        var readable = new StringBuilder("alive,topic,readable\n");
        READABLE_COUNTS.forEach((row, count) -> readable.append(row + "," + count + "\n"));
        Files.writeString(directory.resolve("acks-readable.csv"), readable);
    }

    @ParameterizedTest(name = "{0} alive, min.insync.replicas={1}, acks={2}: {3}")
    @CsvFileSource(resources = "/cluster/acks-answers.csv", numLinesToSkip = 1)
    void produceResultMatchesKafka(int alive, int minIsr, String acks, String result) {
        assertThat(PRODUCE_RESULTS)
                .containsEntry("%s,%s,%s".formatted(alive, minIsr, acks), result);
    }

    /// Below `min.insync.replicas`, no new record becomes readable, and earlier records stay
    /// readable.
    @ParameterizedTest(name = "{0} alive, {1}: {2} records")
    @CsvFileSource(resources = "/cluster/acks-readable.csv", numLinesToSkip = 1)
    void readableRecordCountMatchesKafka(int alive, String topic, long count) {
        assertThat(READABLE_COUNTS).containsEntry("%s,%s".formatted(alive, topic), count);
    }
}
