package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.metadata.PartitionImage;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with two log directories each, of which the second is lost.
@Tag(Tier.FULL)
class LostDiskTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    @TempDir Path root;

    private final InProcessNodes nodes = new InProcessNodes();
    private long restoreAfterMs = 3_600_000;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Path disk(int node, int number) {
        return root.resolve(node + "-" + number);
    }

    private Map<String, String> settings(int node) {
        var settings = new HashMap<>(nodes.joinSettings(node, 3));
        settings.put("node.id", Integer.toString(node));
        settings.put("num.io.threads", "2");
        settings.put("min.insync.replicas", "1");
        settings.put("balancer.interval.ms", "1000");
        settings.put("balancer.restore.after.ms", Long.toString(restoreAfterMs));
        return DataFixture.settings(settings, disk(node, 1), disk(node, 2));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90)).until(condition);
    }

    private PartitionImage partition(int seenBy) {
        return nodes.node(seenBy).image().partition(TOPIC, 0);
    }

    /// Creates a pinned partition with a record, whose replica on node 1 is on the second disk.
    private void startWith(Integer... replicas) throws Exception {
        nodes.startAll(3, this::settings);
        eventually(() -> nodes.areReady(3));
        createTopic(nodes.node(1), new NewTopic(TOPIC, Map.of(0, List.of(replicas))));
        produce(nodes.node(1), TOPIC, 0, "first");
        try (var admin = DataFixture.admin(nodes.node(1))) {
            admin.alterReplicaLogDirs(
                            Map.of(new TopicPartitionReplica(TOPIC, 0, 1), disk(1, 2).toString()))
                    .all()
                    .get();
        }
        eventually(() ->
                Files.exists(disk(1, 2).resolve("orders-0"))
                        && nodes.node(1).storage().mover().moves().isEmpty());
    }

    /// Leaves a copy on node 2 and the last known leader on node 1, whose disk is then replaced.
    private void replaceTheDiskOfTheLastLeader() throws Exception {
        startWith(1, 2);
        nodes.stop(2);
        eventually(() -> partition(1).isr().equals(List.of(1)));
        nodes.stop(1);
        DataFixture.remove(disk(1, 2));
        nodes.start(1, settings(1));
        eventually(() -> nodes.node(1).image().node(1).eligible());
    }

    @Test
    void anOutOfSyncCopyReplacesTheMissingLogOnlyInAnUncleanElection() throws Exception {
        replaceTheDiskOfTheLastLeader();
        nodes.start(2, settings(2));
        eventually(() ->
                partition(1).awaitsMissingLog()
                        && partition(1).comparison().hasAnswered(2)
                        && nodes.node(1).image().node(2).eligible());
        int leaderMeanwhile = partition(1).leader();

        nodes.commands().run("partitions elect orders --unclean");

        assertThat(leaderMeanwhile).isEqualTo(PartitionImage.NO_LEADER);
        eventually(() -> partition(1).isr().size() == 2);
        assertThat(consume(nodes.node(1), TOPIC, 0)).containsExactly("first");
    }

    @Test
    void anOperatorCanAcceptTheLossInsteadOfWaiting() throws Exception {
        replaceTheDiskOfTheLastLeader();

        try (var admin = DataFixture.admin(nodes.node(1))) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.of(PARTITION)).all().get();
        }

        eventually(() -> partition(1).leader() == 1);
    }

    @Test
    void theReplicaOfAFailedDiskIsRestoredOnAnotherNode() throws Exception {
        restoreAfterMs = 2_000;
        startWith(1, 2);

        Files.move(disk(1, 2), root.resolve("away"));

        eventually(() ->
                Set.copyOf(partition(2).isr()).equals(Set.of(2, 3)) && !partition(2).reassigning());
        assertThat(DataFixture.records(disk(3, 1)) + DataFixture.records(disk(3, 2)))
                .contains("first");
    }

    @Test
    void theReplicaIsRestoredOnTheNodesOtherDiskAndTheOldCopyDoesNotReplaceIt() throws Exception {
        // given
        restoreAfterMs = 2_000;
        startWith(1, 2, 3);

        // when
        Files.move(disk(1, 2), root.resolve("away"));
        eventually(() ->
                Files.exists(disk(1, 1).resolve("orders-0")) && partition(1).isr().size() == 3);
        produce(nodes.node(2), TOPIC, 0, "second");
        Files.move(root.resolve("away"), disk(1, 2));
        eventually(() -> nodes.node(1).storage().directories().getLast().isOnline());
        nodes.stop(1);
        var reordered = settings(1);
        reordered.put("metadata.log.dir", disk(1, 1).toString());
        reordered.put("log.dirs", disk(1, 2) + "," + disk(1, 1));
        nodes.start(1, reordered);

        // then
        assertThat(DataFixture.records(disk(1, 1).resolve("orders-0"))).contains("first", "second");
        assertThat(DataFixture.strays(disk(1, 2))).containsExactly("orders-0");
    }

    @Test
    void aNodeWithTheLastCopyInTheTrashIsNeitherDrainedNorRemoved() throws Exception {
        // given
        startWith(1);
        var bootstrap = " -b 127.0.0.1:" + nodes.node(2).listeners().getFirst().port();
        CommandResult.of("configs set brokers topic.trash.retention.ms=3600000" + bootstrap)
                .assertSuccess();
        DataFixture.delete(nodes.node(2), TOPIC);

        // when
        var drain = CommandResult.of("nodes drain 1" + bootstrap);
        nodes.stop(1);
        var removal = CommandResult.of("nodes remove 1" + bootstrap);
        nodes.start(1, settings(1));

        // then
        assertThat(removal.text()).contains("in the trash");
        assertThat(drain.text()).contains("orders-0: it is in the trash");
        CommandResult.of("topics undelete orders" + bootstrap).assertSuccess();
        eventually(() -> partition(2) != null && !partition(2).replicas().contains(1));
        assertThat(consume(nodes.node(2), TOPIC, 0)).containsExactly("first");
    }
}
