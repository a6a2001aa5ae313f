package io.moldau.chaos.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.cli.CommandResult;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau restore` with damaged backups, wrong options and nodes that stop.
@Tag(Tier.FULL)
class RestoreFailureIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int RECORDS = 30;

    @TempDir static Path directory;
    private static String key;
    private static BrokerProcess old;
    private static String oldClusterId;
    private static final List<String> BACKUPS = new ArrayList<>();

    @TempDir Path store;

    @BeforeAll
    static void backUpOneNodeTwice() throws Exception {
        key = StoreFiles.writeKey(directory.resolve("key"));
        var input =
                Files.write(
                        directory.resolve("input"),
                        IntStream.range(0, RECORDS).mapToObj(i -> i + ":" + i).toList());
        old =
                AcceptanceSupport.startBroker(
                        "restore-source",
                        "remote.storage.url="
                                + Files.createDirectory(directory.resolve("store")).toUri(),
                        "backup.key.file=" + key);
        try {
            run(old, "topics create orders -p 3");
            run(old, "produce orders -K : -i " + input);
            for (int i = 0; i < 2; i++) {
                var created = run(old, "backup create --format json");
                BACKUPS.add(field(created, "id"));
                oldClusterId = field(created, "clusterId");
            }
        } finally {
            old.close();
        }
    }

    @BeforeEach
    void copyTheStore() throws IOException {
        LiveFiles.copy(directory.resolve("store"), store);
    }

    private static String field(String json, String name) {
        return Pattern.compile("\"" + name + "\":\"(.*?)\"")
                .matcher(json)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static String run(BrokerProcess node, String line) {
        return CommandResult.of(line + " -b " + node.bootstrap()).assertSuccess();
    }

    private List<String> options(String... more) {
        return Stream.concat(
                        Stream.of("--from", store.toUri().toString(), "--key-file", key),
                        Stream.of(more))
                .toList();
    }

    private Path piece() throws IOException {
        return LiveFiles.list(store).stream()
                .filter(file -> file.toString().endsWith(".records"))
                .findFirst()
                .orElseThrow();
    }

    private static void assertExits(BrokerProcess node, int status, String... texts) {
        await().atMost(TIMEOUT).until(() -> !node.isAlive());
        assertThat(node.logText()).contains(texts).doesNotContain(" serving");
        assertThat(node.exitStatus()).isEqualTo(status);
    }

    private static void assertRejected(List<String> options, int status, String... texts) {
        try (var node = BrokerProcess.of(AcceptanceSupport.launch("restore-rejected"))) {
            node.launchRestore(options, Map.of());
            assertExits(node, status, texts);
            assertThat(node.data()).doesNotExist();
        }
    }

    private static void assertHasAllRecords(BrokerProcess node) {
        assertThat(run(node, "consume orders -e").lines().map(Integer::valueOf))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, RECORDS).boxed().toList());
    }

    @Test
    void wrongKeyIsNamedBeforeADirectoryIsCreated() throws IOException {
        assertRejected(
                List.of(
                        "--from",
                        store.toUri().toString(),
                        "--key-file",
                        StoreFiles.writeKey(directory.resolve("other"))),
                1,
                "The key is wrong");
    }

    @Test
    void missingObjectIsNamedBeforeADirectoryIsCreated() throws IOException {
        var piece = piece();
        Files.delete(piece);

        assertRejected(options(), 1, piece.getFileName() + " is missing");
    }

    @Test
    void idOfTheOldClusterIsRejected() {
        assertRejected(
                options("--override", "moldau.cluster.id=" + oldClusterId),
                3,
                "has the ID of the backup's cluster");
    }

    @Test
    void dryRunCreatesNoDirectory() {
        assertRejected(options("--dry-run"), 0, BACKUPS.getLast(), "Nothing was changed");
    }

    @Test
    void directoriesOfAClusterWithTopicsAreLeftUnchanged() throws IOException {
        var before = StoreFiles.fingerprints(old.data());

        old.launchRestore(options(), Map.of());

        assertExits(old, 5, "has topics, groups, transactions or schemas of its own");
        assertThat(StoreFiles.fingerprints(old.data())).isEqualTo(before);
    }

    @Test
    void changedByteStopsEveryNodeWithoutATopicUntilItIsRepaired() throws IOException {
        // given
        var piece = piece();
        byte[] intact = Files.readAllBytes(piece);
        byte[] changed = intact.clone();
        changed[changed.length - 2] ^= 1;
        Files.write(piece, changed);

        try (var cluster = AcceptanceSupport.cluster("restore-changed", 3)) {
            // when
            cluster.nodes().forEach(node -> node.launchRestore(options(), Map.of()));

            // then
            cluster.nodes()
                    .forEach(node ->
                            assertExits(
                                    node,
                                    1,
                                    "The restore has failed",
                                    piece.getFileName().toString()));
            for (var node : cluster.nodes()) {
                Files.delete(node.data().resolve("restore.pending"));
            }
            cluster.start();
            assertThat(run(cluster.node(1), "topics list")).doesNotContain("orders");
            cluster.kill();

            Files.write(piece, intact);
            cluster.restore(options().toArray(String[]::new));
            assertHasAllRecords(cluster.node(1));
            assertThat(run(cluster.node(1), "cluster health")).doesNotContain("stray");
            cluster.kill();
        }
    }

    @Test
    void restoreThatWasKilledBeforeItBeganDoesNotStartEmpty() {
        try (var node = BrokerProcess.of(AcceptanceSupport.launch("restore-interrupted"))) {
            node.launchRestore(options("--brokers", "2"), Map.of());
            await().atMost(TIMEOUT).until(() -> node.logText().contains("1 of 2 are running"));
            node.kill();

            node.launch();

            await().atMost(TIMEOUT)
                    .until(() -> !node.isAlive() || node.logText().contains(" serving"));
            assertThat(node.logText()).doesNotContain(" serving");
            assertExits(node, 5, "has not finished", "restore.pending");
            node.launchRestore(options(), Map.of());
            node.awaitServing();
            node.kill();
            node.start();
            assertHasAllRecords(node);
        }
    }

    @Test
    void newNodeJoinsARestoredClusterWhoseBackupIsGone() throws IOException {
        try (var cluster = AcceptanceSupport.cluster("restore-joined", 2)) {
            cluster.restore(options().toArray(String[]::new));
            AcceptanceSupport.cleanDirectory(store.resolve(oldClusterId));
            var node = cluster.addNode();

            node.launchRestore(options(), Map.of());

            node.awaitServing();
            assertHasAllRecords(node);
            cluster.kill();
        }
    }

    @Test
    void aclsNeedAnAuthorizerAndADamagedTopicCanBeLeftOut(@TempDir Path other) throws IOException {
        try (var source =
                AcceptanceSupport.startBroker(
                        "restore-secured",
                        "remote.storage.url=" + other.toUri(),
                        "backup.key.file=" + key,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS")) {
            run(source, "acls allow --principal kim --operation Read --topic orders");
            run(source, "topics create lost -p 1");
            run(source, "produce lost -i " + directory.resolve("input"));
            run(source, "backup create");
            var lost =
                    LiveFiles.list(other).stream()
                            .filter(file -> file.toString().endsWith(".records"))
                            .toList();
            run(source, "topics create orders -p 1");
            run(source, "produce orders -K : -i " + directory.resolve("input"));
            run(source, "backup create");
            source.kill();
            Files.delete(lost.getFirst());
        }
        var options =
                new ArrayList<>(List.of("--from", other.toUri().toString(), "--key-file", key));
        assertRejected(options, 1, "--skip-range lost-0:0-29", "--skip-topic lost");
        options.addAll(List.of("--skip-topic", "lost"));
        assertRejected(options, 1, "would not enforce them", "--allow-unenforced-acls");
        options.add("--allow-unenforced-acls");

        try (var node = BrokerProcess.of(AcceptanceSupport.launch("restore-skipped"))) {
            node.launchRestore(options, Map.of());
            node.awaitServing();

            assertHasAllRecords(node);
            assertThat(run(node, "topics list")).doesNotContain("lost");
        }
    }

    @Test
    void wrongOptionsStopEveryNode() {
        try (var cluster = AcceptanceSupport.cluster("restore-options", 2)) {
            cluster.node(1).launchRestore(options("--backup", BACKUPS.getFirst()), Map.of());
            cluster.node(2).launchRestore(options("--backup", BACKUPS.getLast()), Map.of());
            cluster.nodes()
                    .forEach(
                            node -> assertExits(node, 1, "The nodes were given different backups"));

            cluster.nodes()
                    .forEach(node ->
                            node.launchRestore(options("--replication-factor", "3"), Map.of()));
            cluster.nodes().forEach(node -> assertExits(node, 1, "cannot be placed on 3 brokers"));
        }
    }

    @Test
    void refusesClientsUntilTheEndAndContinuesAfterKills() throws Exception {
        try (var cluster = AcceptanceSupport.cluster("restore-killed", 3)) {
            // given node 3 has no key, so that it downloads nothing
            cluster.node(1).launchRestore(options(), Map.of());
            cluster.node(2).launchRestore(options(), Map.of());
            cluster.node(3).launch();
            await().atMost(TIMEOUT)
                    .until(() ->
                            CommandResult.of("backup list -b " + cluster.node(2).bootstrap())
                                    .text()
                                    .contains(", waiting for node 3."));
            for (int id = 1; id <= 3; id++) {
                assertRefusesClients(cluster, id);
            }

            // when
            for (var node : List.of(cluster.node(1), cluster.node(3))) {
                node.kill();
                node.launchRestore(options(), Map.of());
            }
            cluster.nodes().forEach(BrokerProcess::awaitServing);

            // then
            assertHasAllRecords(cluster.node(3));
            assertThat(get(cluster, 2, "/readyz")).startsWith("200 ");
            cluster.kill();
        }
    }

    @Test
    void startContinuesARestoreThatHasBegun() {
        try (var cluster = AcceptanceSupport.cluster("restore-continued", 2)) {
            // given node 2 has no key, so that it downloads nothing
            var first = cluster.node(1);
            first.addArguments("--override", "backup.key.file=" + key);
            first.launchRestore(options(), Map.of());
            cluster.node(2).launch();
            await().atMost(TIMEOUT)
                    .until(() ->
                            CommandResult.of("backup list -b " + first.bootstrap())
                                    .text()
                                    .contains(", waiting for node 2."));
            cluster.kill();

            // when
            first.launch();
            cluster.node(2).launchRestore(options(), Map.of());

            // then
            cluster.nodes().forEach(BrokerProcess::awaitServing);
            assertHasAllRecords(first);
            cluster.kill();
        }
    }

    private static void assertRefusesClients(ClusterProcess cluster, int id) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        get(cluster, id, "/readyz")
                                .startsWith("503 The cluster is being restored"));
        assertThat(
                        CommandResult.of("topics create early -b " + cluster.node(id).bootstrap())
                                .text())
                .contains("the cluster is starting or being restored");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(get(cluster, id, "/api/v1/topics"))
                                .startsWith("503 ")
                                .contains("being restored"));
    }

    private static String get(ClusterProcess cluster, int id, String path) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var response =
                    client.send(
                            HttpRequest.newBuilder(cluster.adminUri(id).resolve(path)).build(),
                            HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }
}
