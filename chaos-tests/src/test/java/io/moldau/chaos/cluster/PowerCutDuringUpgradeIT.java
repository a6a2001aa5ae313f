package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All nodes lose power while they run different versions, and again when the upgrade is finalized.
@Tag(Tier.FULL)
class PowerCutDuringUpgradeIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int RECORDS = 20;
    private static final List<String> VALUES =
            IntStream.range(100, 100 + RECORDS).mapToObj(Integer::toString).toList();

    private ReleasedVersion versions;
    private ReplicatedTopicCluster cluster;
    private TestClients clients;

    @Test
    void theReplicasAgreeAgainAndTheLongestLogWins() throws Exception {
        versions = ReleasedVersion.install("power-cut-upgrade");
        versions.select(Version.RELEASED);
        var processes = versions.cluster(NODES.size());
        try (var started = ReplicatedTopicCluster.start(processes, 1)) {
            cluster = started;
            clients = TestClients.of(cluster.bootstrap());
            for (int id : NODES) {
                upgrade(id);
                var topic = "upgraded-" + id;
                if (id == NODES.size()) {
                    cluster.view().finalizeUpgrade();
                }
                clients.createTopic(new NewTopic(topic, Map.of(0, NODES)));
                send(topic, VALUES);

                processes.kill();
                loseRecordsAndStart(topic, id, 10, RECORDS, 15);
                send(topic, List.of("after the cut"));
                cluster.view().awaitFullIsr(topic);

                var values = clients.readValues(topic, 0);
                assertThat(values.subList(0, values.size() - 1)).isEqualTo(VALUES);
                assertThat(values).endsWith("after the cut");
                for (int replica : NODES) {
                    assertThat(segment(replica, topic)).hasSameBinaryContentAs(segment(1, topic));
                }
            }
        }
    }

    private void upgrade(int id) throws IOException {
        versions.select(Version.CURRENT);
        assertThat(cluster.node(id).stop()).isZero();
        // The cuts remove acknowledged records, which only a node that caches writes can lose.
        cluster.node(id).addArguments("--override", "log.write.caching=true");
        cluster.node(id).start();
        cluster.awaitFullIsr();
    }

    private void send(String topic, List<String> values) throws Exception {
        try (var producer = clients.producer()) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private Path segment(int id, String topic) {
        return cluster.node(id).data().resolve(topic + "-0/00000000000000000000.log");
    }

    private void loseRecordsAndStart(String topic, int upgradedNodes, int... keptRecords)
            throws IOException {
        for (int id : NODES) {
            var node = cluster.node(id);
            Files.delete(node.data().resolve("boot.id"));
            try (var file = FileChannel.open(segment(id, topic), StandardOpenOption.WRITE)) {
                file.truncate(file.size() / RECORDS * keptRecords[id - 1]);
            }
            versions.select(id <= upgradedNodes ? Version.CURRENT : Version.RELEASED);
            node.launch();
            // The launcher has read the selection when the node logs.
            await().atMost(Duration.ofMinutes(2)).until(() -> !node.logText().isEmpty());
        }
        NODES.forEach(id -> cluster.node(id).awaitServing());
    }
}
