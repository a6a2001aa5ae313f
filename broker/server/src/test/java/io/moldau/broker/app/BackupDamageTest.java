package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BrokerKeys;
import io.moldau.cli.CommandResult;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup is called complete only if it can be restored, and deleted only if it is gone.
@Tag(Tier.FULL)
class BackupDamageTest {
    private static final String OLD_KEY = "a".repeat(32) + "\n";
    private static final String NEW_KEY = "b".repeat(32) + "\n";

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();
    private Path store;
    private TieredClients clients;

    @AfterEach
    void stop() {
        clients.close();
        nodes.close();
    }

    private void start(int count, String... overrides) throws IOException {
        store = directory.resolve("store");
        var common = new HashMap<>(TieredClients.settings(store));
        Stream.of(overrides)
                .map(each -> each.split("=", 2))
                .forEach(each -> common.put(each[0], each[1]));
        for (int number = 1; number <= count; number++) {
            Files.writeString(key(number), OLD_KEY);
        }
        nodes.startAll(
                count,
                number -> {
                    var settings = new HashMap<>(common);
                    settings.putAll(count == 1 ? Map.of() : nodes.joinSettings(number, count));
                    settings.put("node.id", Integer.toString(number));
                    settings.put("log.dir", directory.resolve("data" + number).toString());
                    settings.put("backup.key.file", key(number).toString());
                    return settings;
                });
        until(() -> nodes.node(1).image().featureLevel() == FeatureLevel.NEWEST);
        until(() -> BrokerKeys.brokers(nodes.node(1).image()).size() == count);
        clients = TieredClients.of(nodes.node(1));
    }

    private Path key(int number) {
        return directory.resolve("key" + number);
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " -b " + clients.bootstrap());
    }

    private CommandResult verify(String id) {
        return CommandResult.of(
                "backup verify %s --from %s --key-file %s".formatted(id, store.toUri(), key(1)));
    }

    private String create() {
        assertThat(run("backup create --format json").assertSuccess())
                .contains("\"state\":\"complete\"");
        return latest();
    }

    private String latest() {
        return BackupKeys.idOf(nodes.node(1).image().backups().published().getLast());
    }

    private void createLocal(String topic, int node, int records) throws Exception {
        clients.create(
                topic, List.of(node), "remote.storage.enable=false", "local.retention.bytes=-2");
        clients.produce(topic, 0, records);
    }

    /// Returns the three objects, which have the records 0 to 29 of 35.
    private List<Path> createTiered(String topic, String... overrides) throws Exception {
        clients.create(topic, List.of(1), overrides);
        clients.produce(topic, 0, 35);
        until(() -> clients.offset(topic, OffsetSpec.latestTiered()) == 29);
        return TieredClients.segments(store, nodes.node(1), topic);
    }

    private List<Path> objects(String part) throws IOException {
        return TieredClients.objects(store).stream()
                .filter(file -> file.toString().contains(part))
                .toList();
    }

    private static void corrupt(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[100] ^= 1;
        Files.write(file, bytes);
    }

    private void trim(String topic, long offset) throws Exception {
        clients.admin()
                .deleteRecords(
                        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private List<Integer> restore(String topic, String id) {
        run("backup restore --topic %s --as copy --backup %s".formatted(topic, id)).assertSuccess();
        return clients.readAll("copy");
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private void awaitHealth(String text) {
        until(() -> run("cluster health").text().contains(text));
    }

    private void awaitNoFailure() {
        until(() -> run("cluster health --strict").status() == 0);
    }

    @Test
    void lostTieredObjectIsAGapUntilItIsPutBack() throws Exception {
        start(1);
        createLocal("orders", 1, 3);
        var lost = createTiered("archive").get(1);
        clients.awaitLocalStart("archive", 30);
        var earlier = create();
        Files.move(lost, directory.resolve("lost"));

        var creation = run("backup create");

        assertThat(creation.text()).contains("is incomplete", "archive-0, offsets 10 to 19");
        assertThat(creation.status()).isEqualTo(1);
        assertThat(restore("orders", latest())).isEqualTo(range(0, 3));
        awaitHealth("damaged-backups");
        assertThat(run("cluster health").assertSuccess())
                .contains("incomplete-backups", "There is no complete backup");
        assertThat(run("backup list").text())
                .containsPattern(earlier + " +damaged")
                .containsPattern(latest() + " +incomplete");
        assertThat(run("backup describe " + earlier).text())
                .contains("archive-0, offsets 10 to 19");

        Files.move(directory.resolve("lost"), lost);
        create();

        awaitNoFailure();
    }

    @Test
    void lostTieredObjectIsBackedUpFromTheDisk() throws Exception {
        start(1);
        Files.delete(createTiered("archive", "local.retention.bytes=-2").get(1));

        var id = create();

        verify(id).assertSuccess();
        assertThat(restore("archive", id)).isEqualTo(range(0, 35));
    }

    @Test
    void corruptObjectsAndALostManifestAreWrittenAgain() throws Exception {
        start(1);
        createLocal("orders", 1, 3);
        var id = create();
        corrupt(objects(".records").getFirst());
        Files.delete(objects("/manifests/").getFirst());

        run("configs set brokers backup.verify.interval.ms=1s").assertSuccess();

        until(() -> verify(id).status() == 0);
        awaitNoFailure();
    }

    @Test
    void corruptTieredObjectIsFoundAndNotReused() throws Exception {
        start(1, "backup.verify.interval.ms=1000");
        var segments = createTiered("archive", "local.retention.bytes=-2");
        var damaged = create();

        corrupt(segments.getFirst());

        awaitHealth("damaged-backups");
        assertThat(run("backup list").text()).containsPattern(damaged + " +damaged");
        verify(create()).assertSuccess();
        run("backup delete " + damaged).assertSuccess();
        awaitNoFailure();
    }

    @Test
    void corruptTieredObjectFailsARestoreUnlessTheCheckIsSkipped() throws Exception {
        start(1);
        var segments = createTiered("archive");
        var restore = "backup restore --topic archive --as copy --backup " + create();
        corrupt(segments.getFirst());

        var checked = run(restore);

        assertThat(checked.status()).isNotZero();
        assertThat(checked.text()).contains("is corrupt", "--skip-range");
        run(restore + " --skip-tiered-check").assertSuccess();
    }

    @Test
    void deletedRecordsLeaveTheStoreWithTheLastBackupThatHasThem() throws Exception {
        start(1);
        createLocal("orders", 1, 0);
        try (var producer = clients.producer(Map.of("linger.ms", 60_000))) {
            for (int i = 0; i < 9; i++) {
                var value = (i < 4 ? "secret" : "public").getBytes(ISO_8859_1);
                var _ = producer.send(new ProducerRecord<>("orders", i, value));
                if (i % 3 == 2) {
                    producer.flush();
                }
            }
        }
        var old = create();
        trim("orders", 4);
        create();
        assertThat(run("backup create --format json").text()).contains("\"uploadedBytes\":0");

        var deletion = run("backup delete --format json " + old).assertSuccess();

        for (var object : objects("/backups/")) {
            assertThat(Files.readString(object, ISO_8859_1))
                    .as(object.toString())
                    .doesNotContain("secret");
        }
        assertThat(deletion).contains("\"reclaimed\":true");
        assertThat(restore("orders", latest())).isEqualTo(range(4, 9));
    }

    @Test
    void deletedTieredRecordsLeaveTheStoreWithTheLastBackupThatHasThem() throws Exception {
        start(1);
        var segments = createTiered("archive");
        var old = create();
        trim("archive", 20);
        create();
        var topic = nodes.node(1).image().topic("archive").id();
        until(() -> nodes.node(1).image().tieredLogs().log(topic, 0).getDeletedOffset() == 20);

        run("backup delete " + old).assertSuccess();

        until(() -> objects(".segment").equals(segments.subList(2, 3)));
    }

    @Test
    void deletedTopicKeepsOnlyTheObjectsThatABackupHas() throws Exception {
        start(1);
        createTiered("archive");
        var first = create();
        clients.produce("archive", 35, 45);
        clients.awaitLocalStart("archive", 40);
        var second = create();
        clients.produce("archive", 45, 55);
        clients.awaitLocalStart("archive", 50);
        var segments = objects(".segment");

        run("topics delete archive").assertSuccess();
        until(() -> objects(".segment").equals(segments.subList(0, 4)));
        run("backup delete " + second).assertSuccess();

        until(() -> objects(".segment").equals(segments.subList(0, 3)));
        verify(first).assertSuccess();
        run("backup delete " + first).assertSuccess();
        until(() -> objects(".segment").isEmpty());
    }

    @Test
    void restoredTopicIsBackedUpWhileItsObjectsAreCopied() throws Exception {
        start(1);
        var segments = createTiered("archive");
        var first = create();
        corrupt(segments.getFirst()); // The copy fails until this is undone.
        run("backup restore --topic archive --as inherited --skip-tiered-check --backup " + first)
                .assertSuccess();

        until(() -> !nodes.node(1).image().backups().corruptKeys().isEmpty());
        var flawed = run("backup create --topic inherited");
        assertThat(flawed.status()).as(flawed.text()).isEqualTo(1);
        // A directory in the place of the next object now makes the copy fail.
        var key = nodes.node(1).image().backups().corruptKeys().iterator().next();
        var obstacle =
                Files.createDirectories(
                        store.resolve(key).resolveSibling(segments.get(1).getFileName()));
        corrupt(segments.getFirst());
        until(() -> nodes.node(1).image().backups().corruptKeys().isEmpty());

        run("backup create --topic inherited").assertSuccess();
        var second = latest();

        trim("inherited", 20);
        run("backup restore --topic inherited --as copy --skip-tiered-check --backup " + second)
                .assertSuccess();
        Files.delete(obstacle);
        assertThat(clients.readAll("copy")).isEqualTo(range(0, 35));
        until(() -> nodes.node(1).image().backups().state().getInheritancesCount() == 0);
        for (var segment : segments) {
            Files.delete(segment);
        }
        verify(second).assertSuccess();
        assertThat(CommandResult.of("remote list inherited --url " + store.toUri()).assertSuccess())
                .doesNotContain("archive");
    }

    @Test
    void differentKeysAreReportedAndRotationIsNot() throws Exception {
        start(2);
        createLocal("orders", 1, 1);
        Files.writeString(key(1), NEW_KEY + OLD_KEY);

        var creation = run("backup create");

        assertThat(creation.text()).contains("Node 2 lacks the key");
        assertThat(creation.status()).isEqualTo(1);
        assertThat(objects("/manifests/")).isEmpty();
        awaitHealth("backup-keys");

        Files.writeString(key(2), OLD_KEY + NEW_KEY);

        create();
        awaitNoFailure();
    }

    @Test
    void partitionWithoutALeaderIsAGap() throws Exception {
        start(3);
        createLocal("orders", 1, 3);
        createLocal("stranded", 3, 3);
        nodes.stop(3);

        var creation = run("backup create");

        assertThat(creation.text())
                .contains("is incomplete", "stranded-0, all offsets", "no leader");
        assertThat(creation.status()).isEqualTo(1);
        assertThat(verify(latest()).status()).isEqualTo(1);
        assertThat(run("backup restore --topic orders --as copy --dry-run").text())
                .contains("Would restore");
    }
}
