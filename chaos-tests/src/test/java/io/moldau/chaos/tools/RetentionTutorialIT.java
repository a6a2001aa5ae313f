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
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a Kafka course's retention exercise with Kafka's tools. With a retention of ten seconds,
/// records are deleted after ten seconds plus the check interval, even if nothing more is produced.
@Tag(Tier.FULL)
class RetentionTutorialIT {
    private static final int RETENTION_S = 10;
    private static final int CHECK_INTERVAL_S = 1;
    private static final int DELETE_DELAY_S = 2;

    /// The interval at which files are removed after their deletion delay.
    private static final int FILE_REMOVAL_INTERVAL_S = 5;

    /// Extra time for a busy machine.
    private static final int MARGIN_S = 20;

    private static final TopicPartition PARTITION = new TopicPartition("lab", 0);

    private final KafkaTools tools = new KafkaTools("4.3.1");

    @Test
    void recordsExpireOnAnIdlePartition() throws Exception {
        var launch =
                AcceptanceSupport.launch("retention-lab")
                        .withOverrides(
                                "log.retention.check.interval.ms=" + CHECK_INTERVAL_S * 1000,
                                "log.segment.delete.delay.ms=" + DELETE_DELAY_S * 1000);
        var directory = launch.home().resolve("data").resolve("lab-0");
        try (var broker = BrokerProcess.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            runTool(
                    broker,
                    "kafka-topics",
                    "",
                    "--create --topic lab --partitions 1 --config retention.ms="
                            + RETENTION_S * 1000);
            runTool(broker, "kafka-console-producer", "one\ntwo\nthree\n", "--topic lab");
            long startNanos = System.nanoTime();
            assertThat(offset(admin, OffsetSpec.earliest())).isZero();
            assertThat(offset(admin, OffsetSpec.latest())).isEqualTo(3);

            await("the records are deleted")
                    .atMost(Duration.ofSeconds(RETENTION_S + CHECK_INTERVAL_S + MARGIN_S))
                    .until(() -> offset(admin, OffsetSpec.earliest()) == 3);
            var elapsed = Duration.ofNanos(System.nanoTime() - startNanos);

            assertThat(offset(admin, OffsetSpec.latest())).isEqualTo(3);
            var read =
                    runTool(
                            broker,
                            "kafka-console-consumer",
                            "",
                            "--topic lab --from-beginning --timeout-ms 2000");
            assertThat(read).isEmpty();
            await("the segment files are removed")
                    .atMost(Duration.ofSeconds(DELETE_DELAY_S + FILE_REMOVAL_INTERVAL_S + MARGIN_S))
                    .until(() ->
                            fileNames(directory).stream().noneMatch(n -> n.endsWith(".deleted")));
            System.out.printf(
                    "retention %s s, check interval %s s: deleted %.1f s after the last record%n",
                    RETENTION_S, CHECK_INTERVAL_S, elapsed.toMillis() / 1000.0);

            runTool(broker, "kafka-console-producer", "four\n", "--topic lab");
            assertThat(broker.stop()).isZero();
            assertThat(fileNames(directory))
                    .contains(
                            "00000000000000000003.index",
                            "00000000000000000003.log",
                            "00000000000000000003.timeindex",
                            "leader-epoch-checkpoint",
                            "partition.metadata")
                    .noneMatch(name -> name.startsWith("00000000000000000000"));
        }
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(PARTITION, spec)).partitionResult(PARTITION).get().offset();
    }

    private String runTool(BrokerProcess broker, String tool, String input, String arguments) {
        var line = ("--bootstrap-server " + broker.bootstrap() + " " + arguments).split(" ");
        return tools.run(tool, List.of(line), input).output();
    }

    private static List<String> fileNames(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
