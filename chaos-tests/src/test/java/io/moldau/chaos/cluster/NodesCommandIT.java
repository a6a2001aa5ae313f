package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `moldau nodes` on a cluster of three voters and one observer.
@Tag(Tier.FULL)
class NodesCommandIT {
    private static final int NODES = 4;
    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ClusterProcess cluster;
    private ClusterView view;
    private int recordCount;

    /// Starts the cluster and fills a topic on nodes 1, 2 and 3.
    @BeforeEach
    void startCluster() {
        cluster = AcceptanceSupport.startCluster("nodes", NODES);
        view = new ClusterView(cluster.bootstrap());
        view.awaitNodes(NODES);
        awaitVoters(3);
        view.create(
                new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1)))
                        .configs(Map.of("min.insync.replicas", "2")));
        try (var producers = new IdempotentProducers(cluster.bootstrap(), TOPIC, 2)) {
            producers.start(1);
            producers.burst(40_000);
            await().atMost(TIMEOUT).until(() -> producers.acknowledgedCount() > 200);
        }
        recordCount = readRecordCount();
    }

    @AfterEach
    void stop() {
        view.close();
        cluster.close();
    }

    private int readRecordCount() {
        return ProducedRecordReader.readBack(cluster.bootstrap(), TOPIC, 2).size();
    }

    private List<Integer> voters() {
        return TestClients.get(view.admin().describeMetadataQuorum().quorumInfo()).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    private void awaitVoters(int count) {
        await(count + " voters")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> voters().size() == count);
    }

    private CliInvocation runNodes(String... arguments) {
        var line = new ArrayList<>(List.of("nodes"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("-b", cluster.node(1).bootstrap()));
        return CliInvocation.run(line.toArray(String[]::new));
    }

    /// Returns the columns of each row of `moldau nodes list`, keyed by node ID.
    private Map<Integer, List<String>> listNodes() {
        var listed = runNodes("list");
        assertThat(listed.exitStatus()).as(listed.output()).isZero();
        return listed.output()
                .lines()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> words.getFirst().matches("\\d+"))
                .collect(
                        Collectors.toMap(
                                words -> Integer.valueOf(words.getFirst()), words -> words));
    }

    @Test
    void drainedNodeIsStoppedAndRemoved() {
        // given
        assertThat(listNodes()).hasSize(NODES);
        var removeWithReplicas = runNodes("remove", "3");
        assertThat(removeWithReplicas.exitStatus()).isOne();
        assertThat(removeWithReplicas.output()).contains("Node 3 holds 2 replicas");

        // when
        var drained = runNodes("drain", "3");
        var removeWhileRunning = runNodes("remove", "3");
        assertThat(cluster.node(3).stop()).isZero();
        view.awaitNodes(NODES - 1);
        var removed = runNodes("remove", "3");

        // then
        assertThat(drained.output()).contains("Node 3 no longer holds replicas; 2 were moved.");
        assertThat(drained.exitStatus()).isZero();
        assertThat(removeWhileRunning.output()).contains("Node 3 is running");
        assertThat(removed.output()).contains("Node 3 was removed.");
        assertThat(removed.exitStatus()).isZero();
        assertThat(listNodes()).containsOnlyKeys(1, 2, 4);
        await("another voter")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(voters()).containsExactly(1, 2, 4));
        view.awaitFullIsr(TOPIC);
        assertThat(readRecordCount()).isEqualTo(recordCount);
    }

    @Test
    void aDeadNodeIsReplacedByAnother() {
        // given
        cluster.node(2).kill();
        view.awaitNodes(NODES - 1);

        // when
        var replaced = runNodes("replace", "2", "4");

        // then
        assertThat(replaced.output())
                .contains("Node 4 has taken over 2 replicas from node 2, which was removed.");
        assertThat(replaced.exitStatus()).isZero();
        assertThat(listNodes()).containsOnlyKeys(1, 3, 4);
        assertThat(voters()).containsExactly(1, 3, 4);
        view.awaitFullIsr(TOPIC);
        assertThat(readRecordCount()).isEqualTo(recordCount);
    }

    @Test
    void aRunningNodeThatIsReplacedByAVoterLosesItsVote() {
        runNodes("add", String.valueOf(observerId()));

        var replaced = runNodes("replace", "2", "4");

        assertThat(replaced.output()).contains("stop the old node and remove it");
        awaitVoters(List.of(1, 3, 4));
    }

    @Test
    void aRemovalThatEndangersTheQuorumIsRejected() {
        // given
        runNodes("add", String.valueOf(observerId()));
        runNodes("drain", "2");
        cluster.node(3).kill();
        view.awaitNodes(NODES - 1);

        // when
        var whileAVoterIsDown = runNodes("remove", "2");
        List.of(3, 4, 2).forEach(this::removeVoter);
        var onlyVoter = runNodes("remove", "1", "--force");

        // then
        assertThat(whileAVoterIsDown.output()).contains("would lose its majority if it stopped");
        assertThat(onlyVoter.output()).contains("Node 1 is the only voter: make another");
        assertThat(view.partitions(TOPIC).getFirst().replicas()).anyMatch(node -> node.id() == 1);
    }

    @Test
    void aRunningNodeThatIsRemovedStops() {
        var removed = runNodes("remove", "3", "--force");

        assertThat(removed.output()).contains("Node 3 was removed.");
        await().atMost(TIMEOUT).until(() -> !cluster.node(3).isAlive());
        assertThat(cluster.node(3).logText()).contains("no longer a member");
        assertThat(listNodes()).containsOnlyKeys(1, 2, 4);
    }

    @Test
    void observerIsPromotedToVoter() {
        // when
        var added = runNodes("add", String.valueOf(observerId()));
        var addExistingVoter = runNodes("add", "1");

        // then
        assertThat(added.output()).contains("is now a voter.");
        assertThat(added.exitStatus()).isZero();
        assertThat(voters()).containsExactly(1, 2, 3, 4);
        assertThat(addExistingVoter.output()).contains("Node 1 is already a voter.");
        assertThat(addExistingVoter.exitStatus()).isOne();
    }

    /// Works as on Kafka, except that the node's own configuration needs no controller listener.
    @Test
    void kafkaMetadataQuorumToolChangesTheVoters() throws Exception {
        // given
        var tools = new KafkaTools("4.3.1");
        int observer = observerId();
        var node = cluster.node(observer);
        var settings =
                Files.writeString(
                        AcceptanceSupport.workDirectory().resolve("node.properties"),
                        """
                        node.id=%s
                        process.roles=controller
                        log.dirs=%s
                        controller.listener.names=CONTROLLER
                        listeners=CONTROLLER://%s
                        """
                                .formatted(observer, node.data(), node.bootstrap()));

        // when
        var added =
                tools.run(
                        "kafka-metadata-quorum",
                        List.of(
                                "--bootstrap-server",
                                cluster.bootstrap(),
                                "--command-config",
                                settings.toString(),
                                "add-controller"),
                        "");
        var votersAfterAdd = voters();
        var status =
                tools.run(
                        "kafka-metadata-quorum",
                        List.of("--bootstrap-server", cluster.bootstrap(), "describe", "--status"),
                        "");
        var removed =
                tools.run(
                        "kafka-metadata-quorum",
                        List.of(
                                "--bootstrap-server",
                                cluster.bootstrap(),
                                "remove-controller",
                                "--controller-id",
                                "" + observer,
                                "--controller-directory-id",
                                directoryIdOf(observer)),
                        "");

        // then
        assertThat(added.output() + added.errors()).contains("Added controller " + observer);
        assertThat(added.exitStatus()).isZero();
        assertThat(votersAfterAdd).containsExactly(1, 2, 3, 4);
        assertThat(status.output()).containsPattern("CurrentVoters: .*\"id\": 4");
        assertThat(removed.output() + removed.errors()).contains("Removed");
        assertThat(removed.exitStatus()).isZero();
        assertThat(voters()).hasSize(3).doesNotContain(observer);
    }

    /// The controller maintains three voters, but does not promote a node that an operator removed
    /// from the voter set.
    @Test
    void removedVoterIsNotPromotedAgain() {
        // given
        var initialVoters = voters();
        int removedVoter = initialVoters.get(1);
        int observer = observerId();
        var remainingVoters = initialVoters.stream().filter(id -> id != removedVoter).toList();

        // when
        removeVoter(removedVoter);
        awaitVoters(Stream.concat(remainingVoters.stream(), Stream.of(observer)).sorted().toList());
        removeVoter(observer);

        // then
        await("two voters for longer than the controller takes to promote a third")
                .atMost(TIMEOUT)
                .during(Duration.ofSeconds(3))
                .until(() -> voters().equals(remainingVoters));
        assertThat(runNodes("add", String.valueOf(removedVoter)).exitStatus()).isZero();
        assertThat(voters()).isEqualTo(initialVoters);
    }

    private void awaitVoters(List<Integer> expected) {
        await("voters " + expected)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> voters().equals(expected));
    }

    private void removeVoter(int id) {
        TestClients.get(view.admin().removeRaftVoter(id, Uuid.fromString(directoryIdOf(id))).all());
    }

    private String directoryIdOf(int id) {
        return TestClients.get(view.admin().describeMetadataQuorum().quorumInfo()).voters().stream()
                .filter(voter -> voter.replicaId() == id)
                .map(voter -> voter.replicaDirectoryId().toString())
                .findFirst()
                .orElseThrow();
    }

    private int observerId() {
        return listNodes().entrySet().stream()
                .filter(row -> row.getValue().contains("observer"))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }
}
