package io.moldau.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs exactly-once applications while nodes are killed, and checks that the output equals that of
/// a run without faults. The applications are Kafka Streams with `exactly_once_v2` and a state
/// store, transactional services built on spring-kafka and on librdkafka, and a Kafka Connect
/// source.
///
/// System properties: `moldau.streams.records` (default 20000), the record count for all but
/// Spring; `moldau.spring.records` (2000); `moldau.streams.kill.s` (4), the interval between kills.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExactlyOnceIT {
    private static final int RECORDS = Integer.getInteger("moldau.streams.records", 20_000);

    /// The maximum number of transactions. Up to this many records, each record has its own
    /// transaction, as is usual with Spring.
    private static final int SPRING_TRANSACTIONS = 2_000;

    private static final int SPRING_RECORDS =
            Integer.getInteger("moldau.spring.records", SPRING_TRANSACTIONS);

    /// The input rate, which is limited so that the application is processing records at every
    /// kill.
    private static final int RECORDS_PER_MS = 2;

    private static final Duration BETWEEN_KILLS =
            Duration.ofSeconds(Integer.getInteger("moldau.streams.kill.s", 4));
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int PARTITIONS = 4;
    private static final int KEYS = 50;
    private static final int NODES = 3;

    private final Random random = new Random(7);
    private ClusterProcess cluster;

    /// Supplies input records to an application.
    private interface Input {
        void give(String key, String number) throws IOException;
    }

    @BeforeAll
    void startCluster() {
        cluster = Acceptance.startCluster("exactly-once", NODES);
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest(name = "Kafka Streams {0}")
    @ValueSource(strings = {"4.4.0", "3.9.1"})
    void eachRecordIsCountedOnceThoughNodesAreKilled(String version) throws Exception {
        var name = "streams-" + version;
        var store = Acceptance.emptied(Acceptance.work().resolve(name + "-store"));

        var told =
                pass(name, java(CountingStream.class, "kafka-" + name), RECORDS, store.toString());

        assertNumbersFromOne(told, RECORDS);
    }

    @Test
    void aSpringServicePassesEachRecordOnOnceThoughNodesAreKilled() throws Exception {
        var together = Integer.toString(Math.ceilDiv(SPRING_RECORDS, SPRING_TRANSACTIONS));

        var told =
                pass(
                        "spring",
                        java(ForwardingService.class, "spring-kafka"),
                        SPRING_RECORDS,
                        together);

        assertNumbersFromOne(told, SPRING_RECORDS);
    }

    @Test
    void librdkafkaPassesEachRecordOnOnceThoughNodesAreKilled() throws Exception {
        Client.confluentPython().missing().ifPresent(Assumptions::abort);
        var script = Client.extracted("forwarding_confluent_kafka_python.py");

        var told = pass("librdkafka", List.of(Client.Python.PYTHON, script.toString()), RECORDS);

        assertNumbersFromOne(told, RECORDS);
    }

    @Test
    void connectSendsEachLineOfAFileOnceThoughNodesAreKilled() throws Exception {
        // given
        var output = topic("out-connect", 1); // Lines have no key, so use one partition.
        var folder = folder("connect");
        var file = Files.createFile(folder.resolve("lines.txt"));
        var worker = new ConnectWorker();
        var process = start(worker.commandLine(cluster.bootstrap(), folder), folder);

        // when
        List<String> told;
        try (var lines = Files.newOutputStream(file)) {
            worker.follow(file, output);
            Input input = (key, number) -> lines.write((key + " " + number + "\n").getBytes(UTF_8));
            told = readWhileKilling(input, output, RECORDS);
        } finally {
            process.destroyForcibly();
        }

        // then
        assertNumbersFromOne(told, RECORDS);
    }

    /// Asserts that the output values of each key are 1, 2, 3 and so on, which holds for every
    /// application here.
    private static void assertNumbersFromOne(List<String> told, int records) {
        assertThat(told.size()).as("output records").isEqualTo(records);
        for (int i = 0; i < KEYS; i++) {
            var key = "key" + i + " ";
            assertThat(told.stream().filter(line -> line.startsWith(key)).toList())
                    .isEqualTo(
                            IntStream.rangeClosed(1, records / KEYS)
                                    .mapToObj(n -> key + n)
                                    .toList());
        }
    }

    /// Sends records through an application that reads one topic and writes another.
    ///
    /// @param program the command line, to which the bootstrap address, the two topics and `more`
    ///     are appended
    private List<String> pass(String name, List<String> program, int records, String... more)
            throws IOException {
        var input = topic("in-" + name, PARTITIONS);
        var output = topic("out-" + name, PARTITIONS);
        var line = new ArrayList<>(program);
        line.addAll(List.of(cluster.bootstrap(), input, output));
        line.addAll(List.of(more));
        var process = start(line, folder(name));
        var settings = Map.<String, Object>of("bootstrap.servers", cluster.bootstrap());
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Input sending =
                    (key, number) -> {
                        var _ = producer.send(new ProducerRecord<>(input, key, number));
                    };
            return readWhileKilling(sending, output, records);
        } finally {
            process.destroyForcibly();
        }
    }

    private String topic(String name, int partitions) {
        var safe = Map.of("min.insync.replicas", "2");
        Topics.create(
                cluster.bootstrap(), new NewTopic(name, partitions, (short) NODES).configs(safe));
        return name;
    }

    private static Path folder(String name) throws IOException {
        return Files.createDirectories(Acceptance.emptied(Acceptance.work().resolve(name)));
    }

    private static List<String> java(Class<?> program, String jars) {
        var line = new ArrayList<>(Acceptance.java("256m"));
        line.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        line.addAll(
                List.of(
                        "-cp",
                        Acceptance.classPath(program, Acceptance.client(jars)),
                        program.getName()));
        return line;
    }

    private static Process start(List<String> line, Path folder) throws IOException {
        return new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output.log").toFile())
                .start();
    }

    /// Sends the values 1, 2, 3 and so on for each key. When the first record has reached the
    /// output, sends the rest while killing nodes.
    ///
    /// @return the records committed to `output`, each as the key, a space and the value
    private List<String> readWhileKilling(Input input, String output, int records)
            throws IOException {
        var told = new ArrayList<String>();
        try (var consumer = KeyedTopic.consumerOf(cluster.bootstrap(), output, "read_committed")) {
            input.give("key0", "1");
            await("the first output record")
                    .pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> told.addAll(poll(consumer, 200)));
            long begin = System.nanoTime();
            long nextKill = begin + BETWEEN_KILLS.toNanos() / 8;
            int kills = 0;
            for (int given = 1; told.size() < records && since(begin).compareTo(TIMEOUT) < 0; ) {
                for (;
                        given < Math.min(records, since(begin).toMillis() * RECORDS_PER_MS);
                        given++) {
                    input.give("key" + given % KEYS, Integer.toString(1 + given / KEYS));
                }
                if (System.nanoTime() > nextKill) {
                    killOne();
                    kills++;
                    nextKill = System.nanoTime() + BETWEEN_KILLS.toNanos();
                }
                told.addAll(poll(consumer, 100));
            }
            told.addAll(poll(consumer, 1_000)); // Any further record is a duplicate.
            System.out.printf(
                    "%s: %s records in %s s, %s nodes killed%n",
                    output, told.size(), since(begin).toSeconds(), kills);
        }
        return told;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static List<String> poll(KafkaConsumer<String, String> consumer, long ms) {
        var lines = new ArrayList<String>();
        for (var record : consumer.poll(Duration.ofMillis(ms))) {
            lines.add(record.key() == null ? record.value() : record.key() + " " + record.value());
        }
        return lines;
    }

    private void killOne() {
        var node = cluster.node(1 + random.nextInt(NODES));
        node.kill();
        node.start();
    }
}
