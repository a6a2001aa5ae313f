package io.moldau.chaos.store;

import static io.moldau.chaos.store.NumberedTopic.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the mistakes that an operator can make with a store, and a move between two servers.
@Tag(Tier.FULL)
class StoreOwnershipIT {
    private static final String[] FAST = {
        "remote.log.manager.task.interval.ms=100",
        "remote.storage.sweep.interval.ms=200",
        "log.retention.check.interval.ms=100"
    };

    @TempDir Path directory;
    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (var each : started.reversed()) {
            each.close();
        }
    }

    private static String[] overrides(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toArray(String[]::new);
    }

    private Map<String, String> fileStore(String name) {
        var root = directory.resolve(name);
        assertThat(root.toFile().mkdir()).isTrue();
        return Map.of(StoreConfig.URL, root.toUri().toString());
    }

    private Map<String, String> bucket(S3Server server) {
        started.add(server);
        return server.start().settings("cluster");
    }

    private ClusterProcess startCluster(String name, IntFunction<Map<String, String>> settings) {
        var cluster =
                AcceptanceSupport.cluster(
                        name,
                        3,
                        (id, launch) ->
                                launch.withOverrides(FAST)
                                        .withOverrides(overrides(settings.apply(id))));
        started.add(cluster::kill);
        cluster.start();
        new NumberedTopic(cluster.bootstrap()).create(3);
        return cluster;
    }

    private BrokerProcess node(String name, Map<String, String> store) {
        var node =
                BrokerProcess.of(
                        AcceptanceSupport.launch(name)
                                .withOverrides(FAST)
                                .withOverrides(overrides(store)));
        started.add(node);
        return node;
    }

    private static void restart(BrokerProcess node, Map<String, String> settings) {
        node.stop();
        for (var override : overrides(settings)) {
            node.addArguments("--override", override);
        }
        node.start();
    }

    private static CommandResult run(String command, String bootstrap) {
        return CommandResult.of(command + " -b " + bootstrap);
    }

    private static void awaitProblem(String bootstrap, String text) {
        await().atMost(TIMEOUT)
                .until(
                        () -> run("cluster health", bootstrap),
                        result -> result.status() != 0 && result.text().contains(text));
    }

    private static ObjectStore open(Map<String, String> settings) {
        return ObjectStores.open(StoreConfig.of(settings, Map.of()), new StoreStats());
    }

    private static List<String> segments(Map<String, String> settings) throws IOException {
        var keys = new ArrayList<String>();
        try (var store = open(settings)) {
            store.forEach("", object -> keys.add(object.key()));
        }
        return keys.stream().filter(key -> key.endsWith(".segment")).toList();
    }

    /// Overwrites no file, like a tool that copies a bucket.
    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                if (!Files.exists(target)) {
                    Files.copy(file, target);
                }
            }
        }
    }

    @Test
    void replicasKeepTheRecordsThatAreInAnotherNodesDirectory() throws Exception {
        var cluster = startCluster("unshared-store", id -> fileStore("store-" + id));
        var topic = new NumberedTopic(cluster.bootstrap());
        topic.produce(0, 5);
        int owner =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        IntStream.rangeClosed(1, 3)
                                                .filter(id ->
                                                        !cluster.node(id)
                                                                .logText()
                                                                .contains(
                                                                        "same remote.storage.url"))
                                                .toArray(),
                                ids -> ids.length == 1)[0];
        var replicas = IntStream.range(0, 3).mapToObj(i -> (owner + i - 1) % 3 + 1).toList();
        try (var admin = TestClients.of(cluster.bootstrap()).admin()) {
            var partition = new TopicPartition(NumberedTopic.NAME, 0);
            admin.alterPartitionReassignments(
                            Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                    .all()
                    .get();
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions().get();
        }
        topic.produce(5, 105);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 100);
        // The followers have the leader's start offset when they have acknowledged this.
        topic.produce(105, 106);

        cluster.node(owner).kill();

        topic.assertRecords(106);
    }

    @Test
    void nothingIsUploadedToACopyOfTheStoreUntilItIsComplete() throws Exception {
        var original = fileStore("original");
        var copy = fileStore("copy");
        var cluster = startCluster("copied-store", _ -> original);
        var topic = new NumberedTopic(cluster.bootstrap());
        topic.produce(0, 25);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 20);
        copy(directory.resolve("original"), directory.resolve("copy"));

        topic.produce(25, 45);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 40);
        for (int id = 3; id >= 1; id--) {
            restart(cluster.node(id), copy);
            topic.produce(105 - 20 * id, 125 - 20 * id);
            awaitProblem(cluster.bootstrap(), "lacks this cluster's claim");
        }

        assertThat(segments(copy)).hasSize(2);
        copy(directory.resolve("original"), directory.resolve("copy"));
        topic.awaitOffset(OffsetSpec.earliestLocal(), 100);
        topic.assertRecords(105);
    }

    @ParameterizedTest
    @CsvSource({"file, true", "file, false", "s3, true", "s3, false"})
    void clusterFromSnapshotsDeletesNoObjectOfTheOriginal(String kind, boolean isCloneFirst)
            throws Exception {
        var store =
                kind.equals("s3") ? bucket(S3Servers.s3Proxy("cloned-store")) : fileStore("store");
        var original = node("cloned-original", store);
        var clone = node("cloned-clone", store);
        var topic = new NumberedTopic(original.bootstrap());
        original.start();
        topic.create(1);
        topic.produce(0, 25);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 20);
        original.stop();
        copy(original.data(), clone.data());
        original.start();
        topic.produce(25, 75);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 70);
        var objects = segments(store);
        if (isCloneFirst) {
            original.stop();
        }

        // After the second start, its leader epoch is above those of the original's uploads.
        clone.start();
        restart(clone, Map.of());
        await().atMost(TIMEOUT)
                .until(() ->
                        run("cluster health", clone.bootstrap()).text().contains("remote take-over")
                                || !segments(store).containsAll(objects));
        assertThat(segments(store)).isEqualTo(objects);
        run("topics trim orders --before 20 --execute", clone.bootstrap()).assertSuccess();
        if (isCloneFirst) {
            original.start();
        }

        awaitProblem(original.bootstrap(), "no object is deleted");
        topic.produce(75, 85);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 80);
        topic.assertRecords(85);
        run("topics trim orders --before 10 --execute", original.bootstrap()).assertSuccess();
        assertThat(run("remote take-over --yes", original.bootstrap()).text())
                .contains("still runs");
        assertThat(run("remote take-over --yes --accept-loss", clone.bootstrap()).text())
                .contains("still runs");
        assertThat(run("remote status", original.bootstrap()).text()).contains("contested");
        assertThat(segments(store)).containsAll(objects);
        clone.stop();
        run("remote take-over --yes", original.bootstrap()).assertSuccess();
        await().atMost(TIMEOUT).until(() -> !segments(store).contains(objects.getFirst()));
        run("cluster health", original.bootstrap()).assertSuccess();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moveUnderLoadKeepsEveryRecordAndBackup(boolean isToSeaweed) throws Exception {
        var servers = List.of(S3Servers.minio("move-minio"), S3Servers.seaweed("move-seaweed"));
        var from = servers.get(isToSeaweed ? 0 : 1);
        var settings = new HashMap<>(bucket(from));
        bucket(servers.get(isToSeaweed ? 1 : 0))
                .forEach((name, value) ->
                        settings.put(
                                name.replace("remote.storage.", "remote.storage.next."), value));
        settings.put(
                "backup.key.file",
                Files.writeString(directory.resolve("key"), "k".repeat(32)).toString());
        var cluster = startCluster("moved-store", _ -> settings);
        var topic = new NumberedTopic(cluster.bootstrap());
        topic.produce(0, 505);
        topic.awaitOffset(OffsetSpec.earliestLocal(), 500);
        run("backup create", cluster.bootstrap()).assertSuccess();

        var move = CompletableFuture.supplyAsync(() -> run("remote move", cluster.bootstrap()));
        int moved = topic.produce(505, _ -> !move.isDone());

        System.out.println(
                "%s records were written during the move. %s"
                        .formatted(moved - 505, move.join().assertSuccess()));
        from.stop();
        topic.produce(moved, moved + 50);
        topic.awaitOffset(OffsetSpec.earliestLocal(), moved + 40);
        cluster.kill();
        cluster.start();
        topic.assertRecords(moved + 50);
        assertThat(
                        run("backup restore --topic orders --as restored", cluster.bootstrap())
                                .assertSuccess())
                .contains("restored");
    }
}
