package io.moldau.chaos.cluster;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.StoredCluster;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The replication defaults, and what `cluster health` says about topics with fewer replicas.
@Tag(Tier.FULL)
class ReplicationDefaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern REMEDY = Pattern.compile("Run 'moldau (topics alter [^']+)'");

    @TempDir Path directory;

    @Test
    void aNewTopicOfANewClusterSurvivesTheLossOfItsLeader() throws Exception {
        try (var cluster = AcceptanceSupport.cluster("defaults-new", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            // given: the first records are sent as soon as any node serves
            cluster.nodes().forEach(node -> node.launch());
            produce(cluster, "auto");
            cluster.nodes().forEach(node -> node.awaitServing());
            view.awaitFullIsr("auto");
            int leader = view.leader("auto", 0);
            int other = leader % 3 + 1;
            view.create(new NewTopic("one", Map.of(0, List.of(other))));
            view.create(new NewTopic("two", Map.of(0, List.of(leader, other))));

            // when
            cluster.node(leader).kill();

            // then
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> view.isr("two", 0).size() == 1);
            assertThat(view.leader("auto", 0)).isPositive();
            assertThat(produce(cluster, "auto")).isEqualTo(1);
            assertThat(produce(cluster, "one")).isZero();
            assertThat(produce(cluster, "two")).isZero();
            assertDefaults(view, "while-down", 3, 2);
            cluster.kill();
        }
    }

    @Test
    void theDefaultFollowsAClusterThatShrinks() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("defaults-shrinks", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            run(cluster, "cluster health --wait 120");
            await().atMost(TIMEOUT).untilAsserted(() -> run(cluster, "nodes drain 3"));
            assertDefaults(view, "drained", 2, 1);

            cluster.node(3).stop();
            run(cluster, "nodes remove 3");

            assertDefaults(view, "removed", 2, 1);
            assertThat(produce(cluster, "removed")).isZero();
            cluster.kill();
        }
    }

    @Test
    void aSingleNodeThatHasGrownGetsThreeReplicasAndNamesItsTopics() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("defaults-grown", 1);
                var view = new ClusterView(cluster.bootstrap())) {
            produce(cluster, "orders");
            assertThat(run(cluster, "cluster health")).doesNotContain("orders");

            cluster.addNode().start();
            cluster.addNode().start();

            view.awaitNodes(3);
            applyTheRemedy(cluster, view, "orders");
            assertDefaults(view, "later", 3, 2);
            cluster.kill();
        }
    }

    @Test
    void anUpgradedClusterGetsTheDefaultsAndKeepsItsExitStatusAlsoWhenItIsRestored()
            throws Exception {
        // given
        var stored = StoredCluster.unpack("defaults-upgrade", 10);
        try (stored;
                var view = new ClusterView(stored.processes().bootstrap())) {
            var cluster = stored.processes();

            // when
            cluster.start();
            stored.awaitServing(1, 2, 3);
            run(cluster, "cluster health --wait 120");
            view.finalizeUpgrade();

            // then
            applyTheRemedy(cluster, view, "single");
            assertDefaults(view, "upgraded", 3, 2);
            run(cluster, "backup create");
        }
        try (var cluster = stored.emptyNodes("defaults-restored");
                var view = new ClusterView(cluster.bootstrap())) {
            cluster.restore(stored.restoreOptions());

            assertDefaults(view, "restored", 3, 2);
            cluster.kill();
        }
    }

    @Test
    void aRestoredClusterKeepsItsDefaultsAlsoForTopicsWithTwoReplicas() throws Exception {
        var url = Files.createDirectories(directory.resolve("store")).toUri().toString();
        var key = Files.writeString(directory.resolve("key"), UUID.randomUUID() + "\n");
        try (var cluster =
                AcceptanceSupport.startCluster(
                        "defaults-backup",
                        3,
                        "remote.storage.url=" + url,
                        "backup.key.file=" + key)) {
            produce(cluster, "orders");
            await().atMost(TIMEOUT).untilAsserted(() -> run(cluster, "backup create"));
            cluster.kill();
        }
        try (var cluster = AcceptanceSupport.cluster("defaults-backup-restored", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            cluster.restore(
                    "--from", url, "--key-file", key.toString(), "--replication-factor", "2");

            assertDefaults(view, "restored", 3, 2);
            var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            assertThat(
                            get(view.admin().describeConfigs(List.of(orders)).all())
                                    .get(orders)
                                    .get("min.insync.replicas")
                                    .value())
                    .isEqualTo("1");
            cluster.kill();
        }
    }

    /// Runs the command that the warning about `topic` names. The warning changes no exit status.
    private static void applyTheRemedy(ClusterProcess cluster, ClusterView view, String topic) {
        var health = run(cluster, "cluster health --strict --wait 120");
        assertThat(health).contains("The cluster is healthy.", "topics-at-risk", "(" + topic + ")");

        run(cluster, REMEDY.matcher(health).results().findFirst().orElseThrow().group(1));

        view.awaitIsr(topic, 3);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(run(cluster, "cluster health")).doesNotContain(topic));
    }

    /// Creates a topic without a replication factor.
    private static void assertDefaults(ClusterView view, String topic, int replicas, int minIsr) {
        var broker = get(view.admin().describeCluster().nodes()).iterator().next().idString();
        var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var config = get(view.admin().describeConfigs(List.of(resource)).all());
                    assertThat(config.get(resource).get("default.replication.factor").value())
                            .isEqualTo(Integer.toString(replicas));
                });
        var created =
                view.admin()
                        .createTopics(
                                List.of(new NewTopic(topic, Optional.empty(), Optional.empty())));
        assertThat(get(created.replicationFactor(topic))).isEqualTo(replicas);
        assertThat(get(created.config(topic)).get("min.insync.replicas").value())
                .isEqualTo(Integer.toString(minIsr));
    }

    private static String run(ClusterProcess cluster, String line) {
        return CommandResult.of(line + " -b " + cluster.bootstrap()).assertSuccess();
    }

    /// Returns the offset of a record that was sent with `acks=all`.
    private static long produce(ClusterProcess cluster, String topic) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.bootstrap(), "max.block.ms", "240000");
        var serializer = new StringSerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            return producer.send(new ProducerRecord<>(topic, "value")).get().offset();
        }
    }
}
