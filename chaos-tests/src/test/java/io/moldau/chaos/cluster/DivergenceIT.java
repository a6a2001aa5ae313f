package io.moldau.chaos.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.CodedInputStream;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Changes a committed entry in the metadata log of a stopped node, and runs the procedure of
/// "Diverged metadata" in docs/operate/disaster-recovery.md.
@Tag(Tier.FULL)
class DivergenceIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);
    private static final String RETENTION = "777777777777";
    private static final String PLANTED = "888888888888";
    private static final String RECORD = "the only copy";
    private static final int SEGMENT_HEADER_BYTES = 8;

    private DocumentedMachines machines;
    private String start;

    @AfterEach
    void stopCluster() {
        machines.close();
    }

    @Test
    void aNodeThatDiffersFromTheMajorityStopsAndRejoinsWithItsRecords() throws Exception {
        var nodes = startCluster(3);
        var diverged = restartWithAnotherSetting(nodes.getLast(), "node3");

        await().atMost(TIMEOUT)
                .until(() -> !diverged.isAlive() || diverged.logText().contains(" serving"));
        await().atMost(STOP_DEADLINE).until(() -> !diverged.isAlive());

        assertThat(diverged.logText()).contains("has diverged", "nodes 1, 2", "in: configs");
        assertThat(nodes.subList(0, 2)).allMatch(BrokerProcess::isAlive);
        rejoin("node3");
    }

    @Test
    void twoNodesThatDifferKeepRunningAndAreDegraded() throws Exception {
        var nodes = startCluster(2);
        var diverged = restartWithAnotherSetting(nodes.getLast(), "node2");
        diverged.awaitServing();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var health = machines.run("node1", "moldau cluster health", "");
                    assertThat(health.output()).contains("node 1 | node 2");
                    assertThat(health.status()).isEqualTo(9);
                });

        assertThat(List.of(nodes.getFirst(), diverged)).allMatch(BrokerProcess::isAlive);
        diverged.stop();
        nodes.getFirst().stop();
        var commands = DocumentedMachines.commandsOf("Keep the records of other nodes");
        succeed("node1", commands.pop(), "recover\n");
        machines.start(commands.pop(), "node1");
        rejoin("node2");
    }

    /// The last node has the only replica of a record.
    private List<BrokerProcess> startCluster(int size) throws Exception {
        machines = new DocumentedMachines("divergence-" + size);
        start =
                IntStream.rangeClosed(1, size)
                        .mapToObj(id -> "node" + id + ":9094")
                        .collect(
                                Collectors.joining(
                                        ",", "moldau start --data /var/lib/moldau --join ", ""));
        var nodes =
                IntStream.rangeClosed(1, size)
                        .mapToObj(id ->
                                machines.launch("node" + id, start + " --override node.id=" + id))
                        .toList();
        nodes.forEach(BrokerProcess::awaitServing);
        try (var view = new ClusterView(nodes.getFirst().bootstrap())) {
            view.awaitNodes(size);
            view.create(
                    new NewTopic("orders", Map.of(0, List.of(size)))
                            .configs(Map.of("retention.ms", RETENTION)));
        }
        succeed("node" + size, "moldau produce orders", RECORD + "\n");
        return nodes;
    }

    private BrokerProcess restartWithAnotherSetting(BrokerProcess node, String machine)
            throws IOException {
        node.stop();
        try (var files = Files.walk(machines.machine(machine).data().resolve("quorum"))) {
            for (var file : files.toList()) {
                if (file.getFileName().toString().startsWith("log_")) {
                    plant(file);
                }
            }
        }
        return machines.launch(machine, start);
    }

    /// An entry of a segment is its length as a varint, its content, and the CRC of both.
    private static void plant(Path segment) throws IOException {
        var bytes =
                Files.readString(segment, ISO_8859_1)
                        .replace(RETENTION, PLANTED)
                        .getBytes(ISO_8859_1);
        for (int at = SEGMENT_HEADER_BYTES; at < bytes.length && bytes[at] != 0; ) {
            var in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            int length = in.readRawVarint32() + in.getTotalBytesRead();
            var crc = new CRC32C();
            crc.update(bytes, at, length);
            ByteBuffer.wrap(bytes).putInt(at + length, (int) crc.getValue());
            at += length + Integer.BYTES;
        }
        Files.write(segment, bytes);
    }

    private void rejoin(String machine) throws Exception {
        var commands = DocumentedMachines.commandsOf("Diverged metadata");
        succeed(machine, commands.pop(), "recover\n");
        machines.start(commands.pop(), machine);

        succeed("node1", "moldau cluster health --wait 60", "");
        assertThat(succeed(machine, "moldau topics describe orders", "")).doesNotContain(PLANTED);
        assertThat(succeed(machine, "moldau consume orders --exit", "")).contains(RECORD);
    }

    private String succeed(String machine, String command, String input) throws Exception {
        var result = machines.run(machine, command, input);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
