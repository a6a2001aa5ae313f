package io.moldau.broker.app;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The replication defaults of a cluster that began with one node.
class GrownClusterTest {
    @TempDir Path data;

    @Test
    void replicationFollowsTheBrokersWhetherOrNotTheyRun() throws Exception {
        try (var nodes = new InProcessNodes()) {
            add(nodes, 1);
            try (var admin = nodes.clients(1).admin();
                    var producer = nodes.clients(1).producer()) {
                assertCreatedWith(admin, "one", 1, "1");
                assertCreatedWith(admin, "reassigned", 1, "1");
                add(nodes, 2);
                assertCreatedWith(admin, "two", 2, "1");
                add(nodes, 3);
                assertCreatedWith(admin, "three", 3, "2");
                var replicas = Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)));
                get(
                        admin.alterPartitionReassignments(
                                        Map.of(new TopicPartition("reassigned", 0), replicas))
                                .all());
                await().atMost(TestNodes.TIMEOUT)
                        .until(() -> minIsr(admin, "reassigned").equals("2"));
                await().atMost(TestNodes.TIMEOUT)
                        .until(() ->
                                get(admin.describeMetadataQuorum().quorumInfo()).voters().size()
                                        == 3);

                var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
                alter(admin, cluster, "3", AlterConfigOp.OpType.SET);
                await().atMost(TestNodes.TIMEOUT).until(() -> minIsr(admin, "three").equals("3"));
                alter(admin, cluster, null, AlterConfigOp.OpType.DELETE);

                nodes.stop(2);

                assertCreatedWith(admin, "while-down", 3, "2");
                for (var topic : List.of("one", "two", "three", "reassigned", "auto")) {
                    assertThat(producer.send(new ProducerRecord<>(topic, "v")).get().offset())
                            .isZero();
                }
                assertThat(producer.partitionsFor("auto").getFirst().replicas()).hasSize(3);
                assertThat(minIsr(admin, "one")).isEqualTo("1");
            }
        }
    }

    private void add(InProcessNodes nodes, int id) {
        var settings = new HashMap<>(nodes.joinSettings(id, 1));
        settings.put("node.id", Integer.toString(id));
        settings.put("log.dir", data.resolve("node" + id).toString());
        nodes.start(id, settings);
        await().atMost(TestNodes.TIMEOUT).until(() -> nodes.areReady(id));
    }

    private static void assertCreatedWith(Admin admin, String name, int replicas, String minIsr) {
        var created =
                admin.createTopics(List.of(new NewTopic(name, Optional.empty(), Optional.empty())));

        assertThat(get(created.replicationFactor(name))).isEqualTo(replicas);
        assertThat(get(created.config(name)).get("min.insync.replicas").value()).isEqualTo(minIsr);
    }

    private static void alter(
            Admin admin, ConfigResource resource, String minIsr, AlterConfigOp.OpType type) {
        var change = new AlterConfigOp(new ConfigEntry("min.insync.replicas", minIsr), type);
        get(admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
    }

    private static String minIsr(Admin admin, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return get(admin.describeConfigs(List.of(resource)).all())
                .get(resource)
                .get("min.insync.replicas")
                .value();
    }
}
