package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.metadata.PartitionImage;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Links whose source or destination has several nodes, all in this process.
@Tag(Tier.FULL)
@Timeout(600)
class LinkedClustersTest {
    private static final int NODES = 3;
    private static final String MIN_ISR = "min.insync.replicas";

    @TempDir Path directory;
    private final List<AutoCloseable> opened = new ArrayList<>();

    /// Its clients connect to node 3.
    private final class Cluster {
        final InProcessNodes nodes = new InProcessNodes();
        final LinkNode clients;
        private final String name;
        private final Map<String, String> overrides;

        Cluster(String name, Map<String, String> overrides) {
            this.name = name;
            this.overrides = overrides;
            opened.add(nodes);
            nodes.startAll(NODES, this::settings);
            eventually().until(() -> nodes.areReady(NODES));
            clients = new LinkNode(nodes, NODES);
            opened.add(clients.admin());
        }

        private Map<String, String> settings(int id) {
            var settings = new HashMap<>(overrides);
            settings.putAll(nodes.joinSettings(id, NODES));
            settings.put("node.id", Integer.toString(id));
            settings.put("log.dir", directory.resolve(name + id).toString());

            settings.put("num.io.threads", "1");
            settings.put("offsets.topic.num.partitions", "1");
            return settings;
        }

        void create(String topic, Map<String, String> configs, Integer... replicas)
                throws Exception {
            var created = new NewTopic(topic, Map.of(0, List.of(replicas))).configs(configs);
            clients.admin().createTopics(List.of(created)).all().get();
        }

        void beginMove(String topic, int node) throws Exception {
            var target = Optional.of(new NewPartitionReassignment(List.of(node)));
            clients.admin()
                    .alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                    .all()
                    .get();
        }

        /// Stops one node and makes the other the leader, whatever its log.
        void replaceLeader(String topic, int stopped, int started) {
            nodes.stop(stopped);
            nodes.start(started, settings(started));
            eventually().until(() -> partition(topic).leader() == started);
        }

        PartitionImage partition(String topic) {
            return nodes.node(NODES).image().partition(topic, 0);
        }

        String minIsr(String topic) throws Exception {
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            var configs = clients.admin().describeConfigs(List.of(resource)).all().get();
            return configs.get(resource).get(MIN_ISR).value();
        }

        void produce(String topic, String key, String value) throws Exception {
            try (var producer = clients.producer(Map.of("linger.ms", "0"))) {
                producer.send(new ProducerRecord<>(topic, 0, key, value)).get();
            }
        }
    }

    @AfterEach
    void stopNodes() throws Exception {
        for (var each : opened.reversed()) {
            each.close();
        }
    }

    private LinkNode singleNode() {
        var node = new LinkNode(directory.resolve("single"));
        opened.add(node);
        return node;
    }

    @Test
    void aReplicaThatTheSourceIsMovingCountsOnce() throws Exception {
        // given
        var source = new Cluster("source", Map.of());
        var target = new Cluster("target", Map.of("default.replication.factor", "1"));
        source.create("moving", Map.of(), 3);
        source.nodes.stop(1);
        source.beginMove("moving", 1);
        eventually().until(() -> source.partition("moving").reassigning());

        // when
        target.clients.linkFrom(source.clients);

        // then
        assertThat(target.partition("moving").replicas()).hasSize(1);
        assertThat(target.clients.attempt("link verify old").text())
                .containsPattern("settings +equal")
                .doesNotContain("replication factor");
        var file =
                Files.writeString(
                        directory.resolve("topics.json"),
                        "{\"topics\": [{\"name\": \"moving\", \"replicationFactor\": 1}]}");
        assertThat(source.clients.run("apply " + file)).doesNotContain("replication factor");
    }

    @Test
    void aCopiedOrRestoredTopicWithTwoReplicasNeedsOnlyOneInSync() throws Exception {
        // given
        var store = Files.createDirectory(directory.resolve("store")).toUri().toString();
        var key = Files.writeString(directory.resolve("key"), "a".repeat(32)).toString();
        var source = singleNode();
        var target =
                new Cluster(
                        "target",
                        Map.of(
                                "default.replication.factor",
                                "2",
                                "remote.storage.url",
                                store,
                                "backup.key.file",
                                key));
        source.createTopic("copied", Map.of());
        source.createTopic("chosen", Map.of(MIN_ISR, "2"));
        target.create("three", Map.of(), 1, 2, 3);
        eventually().untilAsserted(() -> target.clients.run("backup create"));

        // when
        target.clients.linkFrom(source);
        target.clients.run("backup restore --topic three --as restored --replication-factor 2");

        // then
        assertThat(target.minIsr("restored")).isEqualTo("1");
        assertThat(target.minIsr("copied")).isEqualTo("1");
        assertThat(target.minIsr("chosen")).isEqualTo("2");
        source.run("configs set topic copied segment.ms=123456");
        eventually()
                .until(() ->
                        target.clients.run("configs describe topic copied").contains("123456"));
        assertThat(target.minIsr("copied")).isEqualTo("1");
    }

    /// Returns when no fetch is in flight: only a paused session reports a lag of the topic
    /// `probe`.
    private static void pause(Cluster source, LinkNode target) {
        target.run("link pause old");
        eventually()
                .until(() -> {
                    source.produce("probe", "key", "value");
                    return target.run("link status old").contains(" behind");
                });
    }

    @Test
    void aCompactedCopyFailsIfTheSourceHasAnotherBatchAtItsLastOffset() throws Exception {
        // given
        var source = new Cluster("source", Map.of());
        source.create(
                "table",
                Map.of("cleanup.policy", "compact", "unclean.leader.election.enable", "true"),
                2,
                1);
        source.create("probe", Map.of(), 3);
        var target = singleNode();
        source.produce("table", "kept", "first");
        source.nodes.stop(1);
        source.produce("table", "other", "only on node 2");
        source.replaceLeader("table", 2, 1);
        source.produce("table", "changed", "only on node 1");
        target.linkFrom(source.clients);
        target.awaitRecords("table", "0=first", "1=only on node 1");
        pause(source, target);
        source.replaceLeader("table", 1, 2);
        source.produce("table", "changed", "new");

        // when
        target.run("link resume old");

        // then
        target.awaitStatus("failed", "truncated below offset 2");
    }
}
