package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.partition.RestartFiles;
import io.moldau.broker.partition.SyncedTopicsFile;
import io.moldau.cli.CommandResult;
import io.moldau.env.Disk;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three real nodes with synced topics lose power together. Node 3 does not return.
class SyncedPowerCutTest {
    private static final Map<Integer, List<Integer>> LED_BY_EACH_NODE =
            Map.of(0, List.of(3, 1, 2), 1, List.of(1, 2, 3), 2, List.of(2, 3, 1));

    @TempDir Path root;
    private InProcessNodes nodes;
    private boolean hasSecondDirectory;

    private Path logs(int id) {
        return root.resolve("logs" + id);
    }

    private List<Path> logDirs(int id) {
        return hasSecondDirectory
                ? List.of(logs(id), root.resolve("second" + id))
                : List.of(logs(id));
    }

    private void startCluster(Map<String, String> settings) {
        nodes = TestNodes.threeWithLogDirs(root, settings, this::logDirs);
        await().atMost(TIMEOUT).until(() -> nodes.areReady(3));
    }

    @AfterEach
    void stopCluster() {
        nodes.close();
    }

    private void create(NewTopic topic) throws Exception {
        createTopic(nodes.node(1), topic);
        produce(nodes.node(1), topic.name(), 0, "acknowledged");
    }

    private SyncedTopics syncedTopics(int id) {
        var files =
                new RestartFiles(Disk.system(), nodes.node(id).config().quorumDir(), Runnable::run);
        return SyncedTopicsFile.read(files, logDirs(id).size());
    }

    private boolean isSynced(int id, String topic) {
        return syncedTopics(id).contains(nodes.node(1).image().topic(topic).id());
    }

    private void awaitSynced(String topic, boolean expected) {
        await().atMost(TIMEOUT)
                .until(() -> IntStream.of(1, 2, 3).allMatch(id -> isSynced(id, topic) == expected));
    }

    private void cutPower() throws IOException {
        onAll(nodes::kill, 1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            Files.delete(root.resolve("metadata" + id).resolve("boot.id"));
            Files.deleteIfExists(logs(id).resolve(".kafka_cleanshutdown"));
        }
    }

    private void startTwoNodes() {
        onAll(nodes::start, 1, 2);
    }

    private static void onAll(IntConsumer action, int... ids) {
        IntStream.of(ids)
                .mapToObj(id ->
                        CompletableFuture.runAsync(
                                () -> action.accept(id), task -> Thread.ofPlatform().start(task)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private List<PartitionImage> partitions(String topic) {
        return nodes.node(1).image().topic(topic).partitions();
    }

    private void assertServedWithoutWarning(String... topics) {
        for (var topic : topics) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(partitions(topic))
                                    .allMatch(each -> each.leader() == 1 || each.leader() == 2));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(nodes.clients().readValues(topic, 0))
                                    .containsExactly("acknowledged"));
        }
        assertThat(CommandResult.of("cluster health -b " + nodes.commands().bootstrap()).text())
                .contains("fenced-nodes")
                .doesNotContain("lost-records");
    }

    @Test
    void allPartitionsGetLeadersWithoutAWarning() throws Exception {
        startCluster(Map.of("unclean.recovery.timeout.ms", "200"));
        create(new NewTopic("orders", LED_BY_EACH_NODE));
        awaitSynced("orders", true);
        cutPower();
        for (int id = 1; id <= 2; id++) { // A new log is listed only after its directory is synced.
            DataFixture.remove(logs(id).resolve("orders-1"));
            var list = root.resolve("metadata" + id).resolve("quorum/assigned-replicas");
            Files.writeString(list, Files.readString(list).replaceAll("(?m)^\\S+ 1\n", ""));
        }

        startTwoNodes();

        assertServedWithoutWarning("orders");
    }

    /// Node 3 fails first. Otherwise the controller could fence the others as they are killed.
    @Test
    @Tag(Tier.FULL)
    void oneSyncedReplicaSufficesIfACommitNeedsOnlyOne() throws Exception {
        startCluster(Map.of("unclean.recovery.timeout.ms", "200"));
        create(new NewTopic("one", Map.of(0, List.of(1))));
        create(new NewTopic("two", Map.of(0, List.of(3, 1), 1, List.of(2, 3))));
        create(new NewTopic("three", LED_BY_EACH_NODE).configs(Map.of("min.insync.replicas", "1")));
        awaitSynced("three", true);
        nodes.kill(3);
        await().atMost(TIMEOUT).until(() -> nodes.node(1).image().node(3).fenced());
        cutPower();

        startTwoNodes();

        assertServedWithoutWarning("one", "two", "three");
    }

    @Test
    @Tag(Tier.FULL)
    void topicsOfACachingClusterCountOnceTheyAreSynced() throws Exception {
        startCluster(Map.of("unclean.recovery.timeout.ms", "200", "log.write.caching", "true"));
        create(new NewTopic("flushed", LED_BY_EACH_NODE).configs(Map.of("flush.messages", "1")));
        create(new NewTopic("switched", LED_BY_EACH_NODE));
        awaitSynced("flushed", true);
        awaitSynced("switched", false);
        try (var admin = nodes.clients().admin()) {
            var change =
                    new AlterConfigOp(
                            new ConfigEntry("write.caching", "false"), AlterConfigOp.OpType.SET);
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "switched");
            admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
        }
        awaitSynced("switched", true);
        cutPower();

        startTwoNodes();

        assertServedWithoutWarning("flushed", "switched");
    }

    @Test
    @Tag(Tier.FULL)
    void nodesThatStartWithoutOneOfTheirDirectoriesAreNotSynced() throws Exception {
        hasSecondDirectory = true;
        startCluster(Map.of("unclean.recovery.timeout.ms", "0"));
        create(new NewTopic("orders", LED_BY_EACH_NODE));
        awaitSynced("orders", true);
        cutPower();
        assertThat(root.resolve("second1/orders-1")).isDirectory();
        hasSecondDirectory = false;

        startTwoNodes();

        await().atMost(TIMEOUT).until(() -> partitions("orders").get(1).isComparingLogs());
        assertThat(partitions("orders").get(1).syncedReplicas()).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void aTopicThatLeavesTheTrashIsNoLongerListed() throws Exception {
        startCluster(Map.of("topic.trash.retention.ms", "100"));
        create(new NewTopic("cached", LED_BY_EACH_NODE).configs(Map.of("write.caching", "true")));
        await().atMost(TIMEOUT).until(() -> syncedTopics(1).exceptions().size() == 1);

        try (var admin = nodes.clients().admin()) {
            admin.deleteTopics(List.of("cached")).all().get();
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(syncedTopics(1).exceptions()).isEmpty());
    }

    @Test
    @Tag(Tier.FULL)
    void nodesThatHaveLostAWrittenLogAreNotSynced() throws Exception {
        startCluster(Map.of("unclean.recovery.timeout.ms", "0"));
        create(new NewTopic("orders", LED_BY_EACH_NODE));
        awaitSynced("orders", true);
        cutPower();
        for (int id = 1; id <= 2; id++) {
            DataFixture.remove(logs(id).resolve("orders-0"));
        }

        startTwoNodes();

        await().atMost(TIMEOUT).until(() -> partitions("orders").getFirst().isComparingLogs());
        assertThat(partitions("orders").getFirst().syncedReplicas()).isEmpty();
    }
}
