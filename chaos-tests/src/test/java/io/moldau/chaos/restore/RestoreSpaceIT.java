package io.moldau.chaos.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.SmallDisk;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that would write the 90 MB of a tiered topic to a disk of 64 MB.
@Tag(Tier.FULL)
class RestoreSpaceIT {
    private static final int DISK_MB = 64;
    private static final int RECORDS = 90;
    private static final long FIRST_MS = System.currentTimeMillis() - 600_000;

    @TempDir static Path directory;
    private static Path store;
    private static Path key;

    private BrokerProcess.Launch launch;
    private SmallDisk disk;

    @BeforeAll
    static void backUp() throws Exception {
        store = Files.createDirectory(directory.resolve("store"));
        key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        try (var origin =
                        AcceptanceSupport.startBroker(
                                "restore-space-origin",
                                "remote.storage.url=" + store.toUri(),
                                "remote.log.manager.task.interval.ms=20",
                                "backup.key.file=" + key);
                var admin = TestClients.of(origin.bootstrap()).admin();
                var producer = TestClients.of(origin.bootstrap()).producer()) {
            run(
                            origin,
                            "topics create large -p 1 -c remote.storage.enable=true -c segment.bytes=8388608 -c local.retention.bytes=1")
                    .assertSuccess();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        "large", 0, FIRST_MS + i, null, "x".repeat(1_000_000)))
                        .get();
            }
            var partition = new TopicPartition("large", 0);
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                            .partitionResult(partition)
                                            .get()
                                            .offset()
                                    >= 80);
            run(origin, "backup create").assertSuccess();
        }
    }

    @BeforeEach
    void mount() {
        var node = AcceptanceSupport.launch("restore-space");
        var reasons = new ArrayList<String>();
        var mounted = SmallDisk.mount(node.home().resolve("data"), DISK_MB, reasons);
        Prerequisites.require(mounted.isPresent(), String.join("; ", reasons));
        disk = mounted.orElseThrow();
        launch = node.withPrefix(disk.prefix()).withOverrides("backup.key.file=" + key);
    }

    @AfterEach
    void unmount() {
        if (disk != null) {
            disk.close();
        }
    }

    private static CommandResult run(BrokerProcess node, String line) {
        return CommandResult.of(line + " -b " + node.bootstrap());
    }

    private static String restoreUntil(int record) {
        return "backup restore --topic large --from %s --until %s"
                .formatted(store.toUri(), FIRST_MS + record);
    }

    /// Runs a command that must fail in the disk's mount namespace, and returns its output.
    private String failOnDisk(String line) throws Exception {
        var command = new ArrayList<>(List.of(disk.prefix()));
        command.add(AcceptanceSupport.executable().toString());
        command.addAll(List.of(line.formatted(launch.home().resolve("data")).split(" ", -1)));
        var output = directory.resolve("output.txt");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(1);
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void thePlanRejectsATopicThatDoesNotFit() {
        try (var node = BrokerProcess.start(launch)) {
            for (var options : List.of(" --dry-run", "")) {
                var result = run(node, restoreUntil(RECORDS) + options);

                assertThat(result.status()).as(result.text()).isEqualTo(1);
                assertThat(result.text()).containsPattern("node \\d+ has .* free, but .* needed");
            }
            assertThat(disk.freeBytes()).isGreaterThan((DISK_MB << 20) / 2);
        }
    }

    @Test
    void theRecordsUpToAnEarlierTimeFit() {
        try (var node = BrokerProcess.start(launch)) {
            var result = run(node, restoreUntil(20));

            assertThat(result.assertSuccess()).contains("Restored large");
        }
    }

    @Test
    void thePlanRejectsAClusterThatDoesNotFit() throws Exception {
        try (var node = BrokerProcess.of(launch)) {
            node.launchRestore(List.of("--from", store.toUri().toString()), Map.of());

            assertThat(node.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(node.exitStatus()).isEqualTo(1);
            assertThat(node.logText()).containsPattern("node \\d+ has .* free, but .* needed");
        }
    }

    @Test
    void theDryRunRejectsAClusterThatDoesNotFit() throws Exception {
        var output =
                failOnDisk(
                        "restore --dry-run --data %s/new --key-file "
                                + key
                                + " --from "
                                + store.toUri());

        assertThat(output).containsPattern("this node has .* free, but .* needed");
    }

    @Test
    void aDownloadThatDoesNotFitDoesNotBegin() throws Exception {
        var output = failOnDisk("remote download large %s/out --url " + store.toUri());

        assertThat(output).containsPattern("out has .* free, but .* needed");
        assertThat(disk.names()).isEmpty();
    }
}
