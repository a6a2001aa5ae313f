package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node returns from an older copy of its directory while no node that has caught up is running.
@Tag(Tier.FULL)
class RestoredNodeIT {
    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private ClusterProcess cluster;

    @AfterEach
    void stopCluster() {
        cluster.kill();
    }

    @Test
    void stopsBeforeItVotesWithANodeThatHasSeenItRunSince() throws Exception {
        cluster = AcceptanceSupport.startCluster("restored-node", 3);
        var restored = cluster.node(3);
        restored.stop();
        var copy = copyOf(restored);
        restored.start();
        createTopic("seen", 2, 3);
        cluster.node(2).stop();
        createTopic(TOPIC, 1, 3);
        cluster.kill();
        restore(restored, copy);

        launchWithoutMajority(3);
        restored.kill();
        launchWithoutMajority(3);
        cluster.node(2).launch();

        assertStopsAsOlderCopy(restored, "has run with generation");
        cluster.node(1).start();
        cluster.node(2).awaitServing();
        Utils.delete(restored.data().resolve("quorum").toFile());
        Files.delete(restored.data().resolve("meta.properties"));
        restored.start();
        assertHasItsRecord();
    }

    @Test
    void stopsIfTheCopyIsFromTheSameRun() throws Exception {
        cluster = AcceptanceSupport.startCluster("restored-running-node", 3);
        var restored = cluster.node(3);
        createTopic("before", 2, 3);
        restored.pause();
        var copy = copyOf(restored);
        restored.resume();
        createTopic("seen", 2, 3);
        createTopic("seen-later", 2, 3);
        cluster.node(2).stop();
        createTopic(TOPIC, 1, 3);
        cluster.kill();
        restore(restored, copy);

        launchWithoutMajority(3);
        cluster.node(2).launch();

        assertStopsAsOlderCopy(restored, "its log ends before offset");
    }

    /// The only voter needs nobody to register, so its generation passes the one that was lost.
    @Test
    void theOnlyVoterStopsHoweverOftenItHasRestarted() throws Exception {
        cluster =
                AcceptanceSupport.cluster(
                        "restored-voter",
                        2,
                        (id, launch) ->
                                id == 2 ? launch.withOverrides("process.roles=broker") : launch);
        cluster.start();
        var restored = cluster.node(1);
        restored.stop();
        var copy = copyOf(restored);
        restored.start();
        createTopic(TOPIC, 2);
        cluster.node(2).stop();
        restored.kill();
        restore(restored, copy);
        restored.start();
        awaitReadiness(1, "");
        restored.stop();
        restored.start();
        awaitReadiness(1, "");

        cluster.node(2).launch();

        await("node 1 stops").atMost(TIMEOUT).until(() -> !restored.isAlive());
        assertThat(restored.logText()).contains("is an older copy", "from another copy");
        assertThat(cluster.node(2).isAlive()).isTrue();
        assertThat(cluster.node(2).data().resolve(TOPIC + "-0")).isDirectory();
    }

    private void assertStopsAsOlderCopy(BrokerProcess node, String evidence) {
        await().atMost(TIMEOUT).until(() -> !node.isAlive() || node.logText().contains(" serving"));
        assertThat(node.isAlive()).as("the restored node has formed a majority").isFalse();
        assertThat(node.exitStatus()).isEqualTo(5);
        assertThat(node.logText()).contains("is an older copy", evidence);
    }

    /// Returns when the node's quorum runs, so that it has asked the others in vain.
    private void launchWithoutMajority(int id) {
        cluster.node(id).launch();
        awaitReadiness(id, "no majority");
    }

    /// @param problem empty to wait until the node is ready
    private void awaitReadiness(int id, String problem) {
        var request = HttpRequest.newBuilder(cluster.adminUri(id).resolve("/readyz")).build();
        try (var http = HttpClient.newHttpClient()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> http.send(request, BodyHandlers.ofString()),
                            response ->
                                    problem.isEmpty()
                                            ? response.statusCode() == 200
                                            : response.body().contains(problem));
        }
    }

    /// Creates a partition and writes one record to it. With `min.insync.replicas=1`, the default
    /// for two replicas, the restored node could be the only eligible one, and the partition would
    /// then need an unclean election.
    private void createTopic(String topic, Integer... replicas) throws Exception {
        var bootstrap = cluster.node(1).bootstrap();
        for (int id : replicas) {
            awaitReadiness(id, "");
        }
        try (var view = new ClusterView(bootstrap);
                var producer = TestClients.of(bootstrap).producer()) {
            view.create(
                    new NewTopic(topic, Map.of(0, List.of(replicas)))
                            .configs(Map.of("min.insync.replicas", "2")));
            view.awaitFullIsr(topic);
            producer.send(new ProducerRecord<>(topic, "record")).get();
        }
    }

    private void assertHasItsRecord() {
        try (var view = new ClusterView(cluster.bootstrap())) {
            view.awaitFullIsr(TOPIC);
            var partition = new TopicPartition(TOPIC, 0);
            var end = view.admin().listOffsets(Map.of(partition, OffsetSpec.latest()));
            assertThat(TestClients.get(end.partitionResult(partition)).offset()).isEqualTo(1);
        }
    }

    private static Path copyOf(BrokerProcess node) throws IOException {
        var copy = node.data().resolveSibling("copy");
        try (var files = Files.walk(node.data())) {
            for (var file : files.toList()) {
                var target = copy.resolve(node.data().relativize(file));
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return copy;
    }

    private static void restore(BrokerProcess node, Path copy) throws IOException {
        Utils.delete(node.data().toFile());
        Files.move(copy, node.data());
    }
}
