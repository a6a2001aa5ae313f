package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a tutorial's compaction exercise with Kafka's tools and expects the same result as on Kafka
/// 4.3.1: offsets 1 to 6 remain, and the old segment files are marked for deletion.
@Tag(Tier.FULL)
class CompactionTutorialIT {
    private static final KafkaTools TOOLS = new KafkaTools("4.3.1");
    private static final String TOPIC = "bank-account";
    private static final Duration BEYOND_SEGMENT_MS = Duration.ofMillis(5_500);

    @Test
    void retainsTheLatestBalanceOfEachAccount() throws Exception {
        try (var broker = AcceptanceSupport.startBroker("bank", "log.cleaner.backoff.ms=200")) {
            run(
                    broker,
                    "kafka-topics",
                    "",
                    "--create --topic bank-account --config cleanup.policy=compact"
                            + " --config segment.ms=5000"
                            + " --config min.cleanable.dirty.ratio=0.001");
            produce(
                    broker,
                    """
                    kim: 10000
                    lee: 20000
                    park: 5000
                    seo: 7000
                    kim: 30000
                    sin: 15000
                    """);
            produceInNewSegment(broker, "lee", " 40000");

            var directory = broker.data().resolve(TOPIC + "-0");
            await("the old segment is marked as deleted")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> fileNames(directory).contains("00000000000000000000.log.deleted"));
            assertThat(consume(broker))
                    .containsExactly(
                            "Offset:1\tlee\t 20000",
                            "Offset:2\tpark\t 5000",
                            "Offset:3\tseo\t 7000",
                            "Offset:4\tkim\t 30000",
                            "Offset:5\tsin\t 15000",
                            "Offset:6\tlee\t 40000");
            assertThat(Files.readString(broker.data().resolve("cleaner-offset-checkpoint")))
                    .isEqualTo("0\n1\nbank-account 0 6\n");
            assertDumpLogReads(directory);
        }
    }

    private static void produce(BrokerProcess broker, String lines) {
        run(
                broker,
                "kafka-console-producer",
                lines,
                "--topic bank-account --property parse.key=true --property key.separator=:");
    }

    /// Segments roll by the timestamps of records, so a later one replaces the tutorial's wait.
    private static void produceInNewSegment(BrokerProcess broker, String key, String value)
            throws Exception {
        long timestampMs = System.currentTimeMillis() + BEYOND_SEGMENT_MS.toMillis();
        try (var producer = TestClients.of(broker.bootstrap()).producer()) {
            producer.send(new ProducerRecord<>(TOPIC, 0, timestampMs, key, value)).get();
        }
    }

    private static List<String> consume(BrokerProcess broker) {
        return run(
                        broker,
                        "kafka-console-consumer",
                        "",
                        "--topic bank-account --from-beginning --max-messages 6"
                                + " --timeout-ms 30000 --property print.key=true"
                                + " --property print.offset=true")
                .lines()
                .filter(line -> line.startsWith("Offset:"))
                .toList();
    }

    private static String run(BrokerProcess broker, String tool, String input, String arguments) {
        var commonArguments = Stream.of("--bootstrap-server", broker.bootstrap());
        var result =
                TOOLS.run(
                        tool,
                        Stream.concat(commonArguments, Stream.of(arguments.split(" "))).toList(),
                        input);
        assertThat(result.exitStatus()).as(result.errors()).isZero();
        return result.output();
    }

    private static void assertDumpLogReads(Path directory) {
        var base = directory.resolve("00000000000000000000").toString();
        var files = base + ".log," + base + ".index," + base + ".timeindex";
        var dump = TOOLS.run("kafka-dump-log", List.of("--print-data-log", "--files", files), "");
        assertThat(dump.exitStatus()).as(dump.errors()).isZero();
        assertThat(dump.output())
                .contains("baseOffset: 0 lastOffset: 5 count: 5")
                .contains("isvalid: true")
                .contains("key: kim payload:  30000")
                .doesNotContain("payload:  10000");
    }

    private static List<String> fileNames(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
