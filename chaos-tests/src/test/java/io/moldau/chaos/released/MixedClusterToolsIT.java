package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.RestProducer;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The current commands and HTTP port during a rolling upgrade. Node 1 is upgraded, and node 2,
/// which runs the last release, leads the partitions.
@Tag(Tier.FULL)
class MixedClusterToolsIT {
    private static ClusterProcess cluster;
    private static TestClients clients;

    @BeforeAll
    static void upgradeOneNode() throws Exception {
        var versions = ReleasedVersion.install("mixed-tools");
        versions.select(Version.RELEASED);
        cluster = versions.cluster(3);
        cluster.start();
        versions.select(Version.CURRENT);
        assertThat(cluster.node(1).stop()).isZero();
        cluster.node(1).addArguments("--override", RestProducer.SETTING);
        cluster.node(1).start();
        clients = AcceptanceSupport.clients(cluster);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static CommandResult moldau(String line) {
        return CommandResult.of(line + " -b " + cluster.node(1).bootstrap());
    }

    private static void createOnTheOldNode(String topic, String... values) {
        clients.createTopic(new NewTopic(topic, Map.of(0, List.of(2, 3))));
        try (var producer = clients.producer()) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, value));
            }
        }
        assertThat(clients.readValues(topic, 0)).containsExactly(values);
    }

    @Test
    void theNewNodeProducesOverHttpToAnOldLeader() throws Exception {
        createOnTheOldNode("posted", "0");

        try (var rest = new RestProducer(cluster.node(1))) {
            var response = rest.send("posted", "{\"value\":1},{\"value\":2}");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }

        assertThat(clients.readValues("posted", 0)).containsExactly("0", "1", "2");
    }

    @Test
    void aLowerRetentionNeedsAConfirmation() {
        createOnTheOldNode("kept", "a");

        var result = moldau("configs set topic kept retention.ms=7");

        assertThat(result.status()).as(result.text()).isOne();
        assertThat(result.text()).contains("older than 7 ms");
        assertThat(moldau("configs describe topic kept").assertSuccess())
                .doesNotContainPattern("(?m)^retention.ms +7\\b");
    }

    @Test
    void aPoisonRecordIsShownAndSkipped() {
        createOnTheOldNode("orders", "{\"a\":1}", "oops", "{\"a\":2}");
        clients.commit("billing", "orders", 1);

        assertThat(moldau("groups explain billing -t orders:0").assertSuccess()).contains("oops");
        moldau("groups skip billing -t orders:0 -o 1 --execute").assertSuccess();

        assertThat(moldau("groups describe billing").assertSuccess())
                .containsPattern("orders +0 +2 +3 +1\\b");
    }

    @Test
    void appliedFilesHaveNoDrift(@TempDir Path directory) throws Exception {
        var file =
                Files.writeString(
                        directory.resolve("team.yaml"),
                        """
                        owns: [team-*]
                        topics:
                          - {name: team-orders, partitions: 2, config: {retention.ms: 7d}}
                        users:
                          - {name: team-api, quotas: {producer_byte_rate: 1MiB}}
                        """);

        moldau("apply " + file).assertSuccess();

        moldau("apply --check " + file).assertSuccess();
    }
}
