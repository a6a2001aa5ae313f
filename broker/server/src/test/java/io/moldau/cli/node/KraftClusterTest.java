package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.admin.ClusterState;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters that are described only by Kafka's KRaft settings.
class KraftClusterTest {
    private static final String COMBINED = "broker,controller";

    @TempDir private Path directory;
    private KraftNodes nodes;

    @BeforeEach
    void createNodes() {
        nodes = new KraftNodes(directory);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void combinedNodesFormOneClusterInWhichABrokerNeverReplacesAVoter() throws Exception {
        var replaceAtOnce = "quorum.voter.replace.after.ms=0";
        for (int id = 1; id <= 3; id++) {
            nodes.configure(id, COMBINED, nodes.voters(1, 2, 3), replaceAtOnce);
        }
        nodes.configure(4, "broker", nodes.voters(1, 2, 3));
        nodes.start(4, 3, 2, 1);

        try (var admin = admin(4)) {
            eventually(() -> assertThat(brokers(admin)).containsExactly(1, 2, 3, 4));
            assertThat(nodes.node(2).clusterSummary().address().orElseThrow())
                    .hasToString(nodes.controllerAddress(2));
            assertThat(run("nodes add 4", 4)).contains("process.roles=broker and cannot vote");

            nodes.stop(3);
            await().during(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> voters(admin).equals(List.of(1, 2, 3)));

            // With the controller role, the same node does replace the voter.
            nodes.stop(4);
            nodes.configure(4, COMBINED, nodes.bootstrapServers(1, 2));
            nodes.start(4);
            eventually(() -> assertThat(voters(admin)).containsExactly(1, 2, 4));
        }
    }

    @Test
    void controllersHoldNoPartitionsAndFailOver() throws Exception {
        for (int id = 1; id <= 3; id++) {
            // Each list names a different subset.
            nodes.configure(
                    id, "controller", nodes.bootstrapServers(id, id % 3 + 1), "log.retention.ms=1");
        }
        nodes.configure(4, "broker", nodes.bootstrapServers(1), "min.insync.replicas=2");
        nodes.configure(5, "broker", nodes.bootstrapServers(2, 3), "min.insync.replicas=2");
        nodes.start(1, 2, 3, 4, 5);

        try (var admin = admin(4)) {
            eventually(() -> assertThat(brokers(admin)).containsExactly(4, 5));
            assertThat(voters(admin)).containsExactly(1, 2, 3);
            assertThat(nodes.node(1).listeners()).isEmpty();
            admin.createTopics(List.of(new NewTopic("before", 4, (short) 2))).all().get();
            assertThat(replicas(admin, "before")).containsOnly(4, 5);
            assertThat(setting(admin, "before", "min.insync.replicas")).isEqualTo("2");
            assertThat(setting(admin, "before", "retention.ms")).isEqualTo("604800000");
            for (boolean validateOnly : List.of(false, true)) {
                var tooWide = List.of(new NewTopic("wide", 1, (short) 3));
                var options = new CreateTopicsOptions().validateOnly(validateOnly);
                assertThatThrownBy(() -> admin.createTopics(tooWide, options).all().get())
                        .hasCauseInstanceOf(InvalidReplicationFactorException.class);
            }
            eventually(() -> admin.listConsumerGroupOffsets("group").all().get());
            assertThat(replicas(admin, "__consumer_offsets")).hasSize(4).containsOnly(4, 5);
            eventually(() -> assertThat(status(1, "/readyz")).isEqualTo(200));
            eventually(() -> assertThat(status(1, "/safe-to-stop")).isEqualTo(200));
            eventually(() ->
                    assertThat(run("cluster upgrade status", 4))
                            .contains("There is nothing to finalize"));

            int leader = quorum(admin).leaderId();
            int other = leader % 3 + 1;
            assertThat(run("cluster info --format json", 4))
                    .containsPattern("\"controller\": ?" + leader);
            nodes.kill(leader);

            eventually(
                    () -> assertThat(quorum(admin).leaderId()).isIn(1, 2, 3).isNotEqualTo(leader));
            eventually(() -> assertThat(status(other, "/safe-to-stop")).isNotEqualTo(200));
            admin.createTopics(List.of(new NewTopic("after", 2, (short) 2))).all().get();
            assertThat(brokers(admin)).containsExactly(4, 5);
            eventually(() ->
                    assertThat(ClusterState.describe(admin).allNodes())
                            .map(Node::isFenced)
                            .isEqualTo(
                                    IntStream.rangeClosed(1, 5)
                                            .mapToObj(id -> id == leader)
                                            .toList()));

            nodes.start(leader);
            eventually(() -> assertThat(status(other, "/safe-to-stop")).isEqualTo(200));
            assertThat(voters(admin)).containsExactly(1, 2, 3);
        }
    }

    @Test
    void oneControllerRemainsTheOnlyVoterAcrossRestarts() throws Exception {
        nodes.configure(1, "controller", nodes.voters(1));
        for (int id = 2; id <= 4; id++) {
            nodes.configure(id, "broker", nodes.voters(1));
        }
        nodes.start(1, 2, 3, 4);

        try (var admin = admin(2)) {
            eventually(() -> assertThat(brokers(admin)).containsExactly(2, 3, 4));
            nodes.stop(4);
            nodes.stop(1);
            nodes.start(1, 4);

            eventually(
                    () -> admin.createTopics(List.of(new NewTopic("t", 3, (short) 3))).all().get());
            assertThat(replicas(admin, "t")).containsOnly(2, 3, 4);
            assertThat(voters(admin)).containsExactly(1);
            var session =
                    new CliSession(InputStream.nullInputStream(), System.out, System.err, false);
            assertThat(new StartupBanner(nodes.node(1).config(), nodes.node(1)).text(session))
                    .contains("this node is a voter (controller only)")
                    .doesNotContain("moldau produce");
        }
    }

    @Test
    void nodesThatBootstrappedAloneStaySeparateAndKeepTheirTopics() throws Exception {
        for (int id = 1; id <= 2; id++) {
            nodes.configure(id, COMBINED);
            nodes.start(id);
            try (var admin = admin(id)) {
                var topic = new NewTopic("of-" + id, Optional.empty(), Optional.empty());
                admin.createTopics(List.of(topic)).all().get();
            }
            nodes.stop(id);
        }
        nodes.configure(1, COMBINED, nodes.voters(1, 3));
        nodes.configure(2, "broker", nodes.voters(1, 3));

        nodes.start(1, 2);

        for (int id = 1; id <= 2; id++) {
            try (var admin = admin(id)) {
                assertThat(brokers(admin)).containsExactly(id);
                assertThat(admin.listTopics().names().get()).containsExactly("of-" + id);
            }
        }
    }

    @Test
    void aNodeWithReplicasCannotBecomeControllerOnly() throws Exception {
        nodes.configure(1, COMBINED, nodes.voters(1));
        nodes.start(1);
        try (var admin = admin(1)) {
            admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
        }
        nodes.stop(1);
        nodes.configure(1, "controller", nodes.voters(1));

        assertThatThrownBy(() -> nodes.start(1)).hasMessageContaining("node 1 holds 2 replicas");
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }

    private Admin admin(int id) {
        return TestClients.of(nodes.clientAddress(id)).admin();
    }

    private static List<Integer> brokers(Admin admin) throws Exception {
        var options = new DescribeClusterOptions().includeFencedBrokers(true);
        return admin.describeCluster(options).nodes().get().stream()
                .map(Node::id)
                .sorted()
                .toList();
    }

    private static QuorumInfo quorum(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get();
    }

    private static List<Integer> voters(Admin admin) throws Exception {
        return quorum(admin).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    private static List<Integer> replicas(Admin admin, String topic) throws Exception {
        return admin
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .stream()
                .flatMap(partition -> partition.replicas().stream())
                .map(Node::id)
                .toList();
    }

    private static String setting(Admin admin, String topic, String name) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value();
    }

    private int status(int id, String path) throws Exception {
        var url = URI.create("http://" + nodes.adminAddress(id) + path).toURL();
        var connection = (HttpURLConnection) url.openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    /// Standard output and standard error of a command.
    private String run(String line, int id) {
        var out = new ByteArrayOutputStream();
        var printing = TestCommands.printingTo(out);
        var session = new CliSession(InputStream.nullInputStream(), printing, printing, false);
        var _ = Main.run(session, (line + " -b " + nodes.clientAddress(id)).split(" ", -1));
        printing.flush();
        return out.toString(StandardCharsets.UTF_8);
    }
}
