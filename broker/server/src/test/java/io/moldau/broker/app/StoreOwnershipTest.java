package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the commands of `moldau remote` on a node whose disks or store are copied, moved or lost.
class StoreOwnershipTest {
    @TempDir Path directory;
    private Path store;
    private Path data;
    private BrokerNode node;
    private TieredClients clients;

    @BeforeEach
    void fillTopic() throws Exception {
        store = directory.resolve("store");
        data = directory.resolve("data");
        Files.writeString(directory.resolve("key"), "a".repeat(32));
        start(store);
        clients.create("orders", List.of(node.nodeId()));
        clients.produce("orders", 0, 25);
        clients.awaitLocalStart("orders", 20);
    }

    private Map<String, String> settings(Path storeRoot, Path logDir, String... overrides)
            throws IOException {
        var settings = new HashMap<>(TieredClients.settings(storeRoot));
        settings.put("remote.storage.sweep.interval.ms", "100");
        settings.put("log.retention.check.interval.ms", "100");
        settings.put("backup.key.file", directory.resolve("key").toString());
        for (var override : overrides) {
            settings.put(override.split("=", 2)[0], override.split("=", 2)[1]);
        }
        return DataFixture.settings(settings, logDir);
    }

    private void start(Path storeRoot, String... overrides) throws IOException {
        node = InProcessNodes.startNode(settings(storeRoot, data, overrides));
        clients = TieredClients.of(node);
    }

    @AfterEach
    void stop() {
        clients.close();
        node.close();
    }

    private CommandResult run(String command) {
        return CommandResult.of(command + " -b " + clients.bootstrap());
    }

    /// Confirms a takeover after the object has left the store during the prompt, and puts it back.
    private String takeOverWhileAnObjectLeaves(Path object) throws IOException {
        var aside = directory.resolve("aside");
        var answer =
                new FilterInputStream(
                        new ByteArrayInputStream("take-over\n".getBytes(StandardCharsets.UTF_8))) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        Files.move(object, aside);
                        return super.read(bytes, offset, length);
                    }
                };
        var result = CommandResult.of("remote take-over -b " + clients.bootstrap(), answer);
        Files.move(aside, object);
        return result.text();
    }

    private void awaitState(String state) {
        until(() -> run("remote status --format json").text().contains('"' + state + '"'));
    }

    private void assertRecords(String topic, int count) {
        assertThat(clients.readAll(topic)).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    private String next(Path root) throws IOException {
        return "remote.storage.next.url=" + Files.createDirectories(root).toUri();
    }

    private Path copyOfStoppedNode() throws IOException {
        stop();
        DataFixture.copy(data, directory.resolve("copy"));
        start(store);
        return directory.resolve("copy");
    }

    private void returnTo(Path copy) throws IOException {
        stop();
        DataFixture.remove(data);
        Files.move(copy, data);
    }

    private static List<Path> segments(Path root) throws IOException {
        return TieredClients.objects(root).stream()
                .filter(file -> file.toString().endsWith(".segment"))
                .toList();
    }

    @Test
    void movedClusterNeedsNothingOfTheFormerStore() throws Exception {
        var target = directory.resolve("target");
        run("backup create").assertSuccess();
        assertThat(run("remote move").text()).contains("has no remote.storage.next.url");
        stop();
        start(store, next(target));

        assertThat(run("remote move").assertSuccess()).contains("Moved to");

        assertThat(run("remote move").text()).contains("nothing to move");
        DataFixture.remove(store);
        assertThat(
                        run("backup restore --topic orders --as x --dry-run --from "
                                        + store.toUri())
                                .text())
                .contains("does not exist");
        clients.produce("orders", 25, 45);
        clients.awaitLocalStart("orders", 40);
        stop();
        start(target);
        assertRecords("orders", 45);
        run("backup restore --topic orders --as restored").assertSuccess();
        assertRecords("restored", 25);
    }

    @Test
    @Tag(Tier.FULL)
    void moveToTheSameDirectoryUnderAnotherNameIsRefused() throws Exception {
        stop();
        start(
                store,
                "remote.storage.next.url="
                        + Files.createSymbolicLink(directory.resolve("link"), store).toUri());

        var result = run("remote move");

        assertThat(result.status()).isOne();
        assertThat(result.text()).contains("nothing to move");
    }

    @Test
    @Tag(Tier.FULL)
    void copyWithTheClaimsIsNotUsedBeforeAMove() throws Exception {
        var target = directory.resolve("target");
        stop();
        DataFixture.copy(store, target);
        Files.delete(segments(target).getFirst());
        Files.move(store, directory.resolve("unmounted"));
        start(store, next(target));

        awaitState("mismatch");
        assertThat(run("remote move").status()).isOne();
        stop();
        DataFixture.remove(store);
        Files.move(directory.resolve("unmounted"), store);
        start(store, next(target));
        assertThat(run("remote move").assertSuccess()).contains("copied 1 object ");
    }

    @Test
    @Tag(Tier.FULL)
    void olderCopyOfTheDisksKeepsAndAdoptsTheLaterBackups() throws Exception {
        var copy = copyOfStoppedNode();
        clients.produce("orders", 25, 65);
        clients.awaitLocalStart("orders", 60);
        run("backup create").assertSuccess();
        returnTo(copy);
        var objects = segments(store);
        start(store);

        awaitState("superseded");
        assertThat(run("backup create").text()).contains("remote take-over");
        assertThat(run("remote take-over").text())
                .contains("\nThe store has 4 segments", "\nIt adopts 1 backup", "Not confirmed");
        assertThat(takeOverWhileAnObjectLeaves(Collections.max(objects)))
                .contains("The store has changed since it was shown");
        run("remote take-over --yes").assertSuccess();
        clients.produce("orders", 25, 45);
        clients.awaitLocalStart("orders", 40);
        run("backup restore --topic orders --as later").assertSuccess();

        assertRecords("later", 65);
        assertRecords("orders", 45);
        assertThat(segments(store)).containsAll(objects);
    }

    @Test
    @Tag(Tier.FULL)
    void laterBackupWithoutALaterClaimStopsDeletions() throws Exception {
        var copy = copyOfStoppedNode();
        run("backup create").assertSuccess();
        var claims = store.resolve(node.image().clusterId()).resolve("claims");
        returnTo(copy);
        DataFixture.remove(claims);

        start(store);

        awaitState("superseded");
    }

    @Test
    @Tag(Tier.FULL)
    void lostStoreIsReplacedOnlyIfTheLossIsAccepted() throws Exception {
        var empty = directory.resolve("empty");
        run("backup create").assertSuccess();
        stop();
        start(empty);
        awaitState("mismatch");

        assertThat(run("remote take-over --yes").text())
                .contains("orders-0", "lacks 1 backup", "--accept-loss");
        run("remote take-over --yes --accept-loss").assertSuccess();
        run("topics trim orders --before 20 --execute").assertSuccess();
        clients.produce("orders", 25, 45);
        clients.awaitLocalStart("orders", 40);

        assertThat(clients.readAll("orders")).isEqualTo(IntStream.range(20, 45).boxed().toList());
        run("backup create").assertSuccess();
    }

    @Test
    @Tag(Tier.FULL)
    void objectsOfATopicThatARecoveryHasLostAreStrays() throws Exception {
        var copy = copyOfStoppedNode();
        clients.create("later", List.of(node.nodeId()));
        clients.produce("later", 0, 15);
        clients.awaitLocalStart("later", 10);
        var id = node.image().topic("later").id().toString();
        var kept = node.image().topic("orders").id().toString();
        returnTo(copy);
        CommandResult.of("recover --yes --data " + data).assertSuccess();
        start(store);
        awaitState("owned");

        assertThat(run("remote strays").assertSuccess()).contains("later", id).doesNotContain(kept);
        assertThat(run("remote strays --delete=" + kept).status()).isOne();
        run("remote strays --delete=" + id).assertSuccess();

        until(() -> segments(store).size() == 2);
        assertRecords("orders", 25);
    }

    @Test
    void copyIsNotRecoveredWhileTheOriginalUsesTheStore() throws Exception {
        var copy = copyOfStoppedNode();
        var identity = Files.readString(copy.resolve("quorum/quorum.properties"));
        var recover =
                "recover --yes --data %s --override remote.storage.url=%s"
                        .formatted(copy, store.toUri());

        var result = CommandResult.of(recover);

        assertThat(result.text()).contains("still runs and uses the store", "nothing was changed");
        assertThat(result.status()).isOne();
        assertThat(copy.resolve("quorum/quorum.properties")).hasContent(identity);
        awaitState("owned");
        stop();
        CommandResult.of(recover + " --override remote.log.manager.task.interval.ms=1")
                .assertSuccess();
    }

    @Test
    void recoveredCopyLeavesTheStoreToTheRunningOriginal() throws Exception {
        var copy = copyOfStoppedNode();
        // Without the settings of the store, the command cannot ask the original.
        CommandResult.of("recover --yes --data " + copy).assertSuccess();
        var objects = segments(store);
        // The original has the most time to respond if the copy's period is long.
        var settings = settings(store, copy, "remote.log.manager.task.interval.ms=100");

        try (var recovered = InProcessNodes.startNode(settings);
                var other = TieredClients.of(recovered)) {
            var target = " -b " + other.bootstrap();
            until(() ->
                    !CommandResult.of("remote status --format json" + target)
                            .text()
                            .contains("\"checking\""));

            assertThat(CommandResult.of("remote status" + target).text())
                    .contains("superseded", "still runs");
            awaitState("owned");
            clients.produce("orders", 25, 45);
            clients.awaitLocalStart("orders", 40);
            assertThat(segments(store)).containsAll(objects);
            assertRecords("orders", 45);
        }
    }

    /// Fills the topic to offset 75, and keeps the new records on the disk.
    ///
    /// @param isBacklog true to upload them in parallel. Only the newest index then proves which
    ///   object is missing before it.
    private void uploadUpTo70(boolean isBacklog) throws Exception {
        clients.alter(
                ConfigResource.Type.TOPIC,
                "orders",
                "local.retention.bytes=-2",
                "remote.log.copy.disable=" + isBacklog);
        clients.produce("orders", 25, 75);
        clients.alter(ConfigResource.Type.TOPIC, "orders", "remote.log.copy.disable=false");
        until(() -> clients.offset("orders", OffsetSpec.latestTiered()) == 69);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.FULL)
    void lostObjectsAreUploadedAgainBeforeTheirLocalRecordsAreDeleted(boolean isBacklog)
            throws Exception {
        uploadUpTo70(isBacklog);
        run("topics trim orders --before 10 --execute").assertSuccess();
        until(() -> segments(store).size() == 6);
        stop();
        var lost = List.of(segments(store).get(2), segments(store).getLast());
        byte[] bytes = Files.readAllBytes(lost.getFirst());
        for (var file : lost) {
            Files.delete(file);
        }
        start(store);

        clients.alter(ConfigResource.Type.TOPIC, "orders", "local.retention.bytes=1");

        clients.awaitLocalStart("orders", 70);
        assertThat(lost.getFirst()).hasBinaryContent(bytes);
        assertThat(clients.readAll("orders")).isEqualTo(IntStream.range(10, 75).boxed().toList());
    }

    @Test
    @Tag(Tier.FULL)
    void lostObjectsAreUploadedAgainOnceThePredecessorOfTheNewestIsRestored() throws Exception {
        uploadUpTo70(true);
        stop();
        var objects = segments(store);
        Files.delete(objects.get(3));
        Files.move(objects.get(5), directory.resolve("lost"));
        Files.delete(objects.get(6));
        start(store);
        clients.alter(ConfigResource.Type.TOPIC, "orders", "local.retention.bytes=1");
        until(() -> run("cluster health").text().contains("keeps its local records"));

        Files.move(directory.resolve("lost"), objects.get(5));

        clients.awaitLocalStart("orders", 70);
        assertRecords("orders", 75);
    }

    @Test
    @Tag(Tier.FULL)
    void localSegmentStaysWhileItsObjectIsMissing() throws Exception {
        clients.alter(ConfigResource.Type.TOPIC, "orders", "local.retention.bytes=-2");
        clients.produce("orders", 25, 45);
        until(() -> clients.offset("orders", OffsetSpec.latestTiered()) == 39);
        // Without its first records, the object cannot be uploaded again.
        run("topics trim orders --before 35 --execute").assertSuccess();
        var lost = segments(store).getLast();
        Files.move(lost, directory.resolve("lost"));

        clients.alter(ConfigResource.Type.TOPIC, "orders", "local.retention.bytes=1");

        until(() -> run("cluster health").text().contains("keeps its local records"));
        assertThat(clients.readAll("orders")).isEqualTo(IntStream.range(35, 45).boxed().toList());
        Files.createDirectories(lost.getParent());
        Files.move(directory.resolve("lost"), lost);
        clients.awaitLocalStart("orders", 40);
    }

    @Test
    @Tag(Tier.FULL)
    void incompleteBackupCountsAsLostInAnEmptyStore() throws Exception {
        Files.delete(segments(store).getFirst());
        assertThat(run("backup create").status()).isOne();
        stop();
        start(directory.resolve("empty"));

        assertThat(run("remote take-over --dry-run").assertSuccess()).contains("lacks 1 backup");
    }

    @Test
    @Tag(Tier.FULL)
    void moveFailsIfAnotherBrokerCannotUseTheTarget() throws Exception {
        var target = Files.createDirectory(directory.resolve("target"));
        var shared = TieredClients.settings(store);
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(
                    2,
                    id -> {
                        var settings = new HashMap<>(shared);
                        settings.put("node.id", Integer.toString(id));
                        settings.put(
                                "remote.storage.next.url",
                                (id == 1 ? target : directory.resolve("absent"))
                                        .toUri()
                                        .toString());
                        settings.putAll(nodes.joinSettings(id, 2));
                        return DataFixture.settings(settings, directory.resolve("data" + id));
                    });
            try (var other = TieredClients.of(nodes.node(1))) {
                until(() -> other.admin().describeCluster().nodes().get().size() == 2);
                other.create("orders", List.of(1, 2));
                other.produce("orders", 0, 15);
                other.awaitLocalStart("orders", 10);

                var result = CommandResult.of("remote move -b " + other.bootstrap());

                assertThat(result.status()).isOne();
                assertThat(result.text()).contains("absent does not exist");
                other.produce("orders", 15, 25);
                other.awaitLocalStart("orders", 20);
            }
        }
    }

    @Test
    @Tag(Tier.FULL)
    void deletedObjectsDoNotReturnWithAnEarlierCopyInTheTarget() throws Exception {
        var target = directory.resolve("target");
        run("backup create").assertSuccess();
        var id = BackupKeys.idOf(node.image().backups().complete().getFirst());
        stop();
        DataFixture.copy(store, target);
        start(store, next(target), "remote.storage.sweep.interval.ms=31536000000");
        run("backup delete " + id).assertSuccess();
        run("topics trim orders --before 10 --execute").assertSuccess();
        until(() -> segments(store).size() == 1);

        run("remote move").assertSuccess();

        until(() ->
                segments(target).size() == 1
                        && TieredClients.objects(
                                        target.resolve(node.image().clusterId() + "/backups"))
                                .isEmpty());
    }
}
