package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.security.TestUsers;
import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees of backups on one node: commands, problems, metrics and the audit log.
@Tag(Tier.FULL)
class BackupCommandsTest {
    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();
    private Path store;
    private Path key;

    /// Rejects the names that start with `bad`.
    public static final class NamePolicy implements CreateTopicPolicy {
        @Override
        public void validate(RequestMetadata topic) {
            if (topic.topic().startsWith("bad")) {
                throw new PolicyViolationException("The name is bad.");
            }
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void createStoreAndKey() throws IOException {
        store = Files.createDirectory(directory.resolve("store"));
        key = Files.writeString(directory.resolve("key"), "a".repeat(32));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Map<String, String> settings(String... overrides) {
        var settings = new HashMap<String, String>();
        settings.put("log.dir", directory.resolve("data").toString());
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("remote.storage.url", store.toUri().toString());
        settings.put("remote.storage.deletion.recheck.ms", "0");
        settings.put("backup.key.file", key.toString());
        Stream.of(overrides)
                .map(each -> each.split("=", 2))
                .forEach(each -> settings.put(each[0], each[1]));
        return settings;
    }

    /// Produces the records 0 to 4 of `orders`, an hour apart, and returns the time of the last.
    private long startWithRecords(String... overrides) throws Exception {
        nodes.start(1, settings(overrides));
        run("topics create orders -p 1").assertSuccess();
        long lastMs = System.currentTimeMillis();
        try (var clients = TieredClients.of(nodes.node(1));
                var producer = clients.producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                producer.send(
                                TieredClients.record(
                                        "orders", i, lastMs - TimeUnit.HOURS.toMillis(4 - i)))
                        .get();
            }
        }
        return lastMs;
    }

    private CommandResult run(String line) {
        return CommandResult.of(
                line + " -b 127.0.0.1:" + nodes.node(1).listeners().getFirst().port());
    }

    private CommandResult offline(String line) {
        return CommandResult.of("%s --from %s --key-file %s".formatted(line, store.toUri(), key));
    }

    private String create(String options) {
        run("backup create" + options).assertSuccess();
        return BackupKeys.idOf(nodes.node(1).image().backups().complete().getLast());
    }

    private List<Integer> read(String topic) {
        try (var clients = TieredClients.of(nodes.node(1))) {
            return clients.readAll(topic);
        }
    }

    private String get(String path) throws IOException {
        try (var in =
                URI.create(nodes.node(1).adminUrl().orElseThrow() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private List<Path> pieces() throws IOException {
        return TieredClients.objects(store).stream()
                .filter(file -> file.toString().endsWith(".records"))
                .toList();
    }

    private static void assertFails(CommandResult result, String text) {
        assertThat(result.text()).contains(text);
        assertThat(result.status()).as(result.line()).isNotZero();
    }

    @Test
    void restoresATopicUnderANewNameUpToATimeAndAfterItsDeletion() throws Exception {
        long lastMs = startWithRecords();
        var oldId = nodes.node(1).image().topic("orders").id();
        create("");

        run("backup restore --topic orders --as early --until "
                        + (lastMs - TimeUnit.HOURS.toMillis(2)))
                .assertSuccess();
        run("topics delete orders").assertSuccess();
        run("backup restore --topic orders --topic-config retention.ms=30d --from " + store.toUri())
                .assertSuccess();

        assertThat(read("early")).containsExactly(0, 1, 2);
        assertThat(read("orders")).containsExactly(0, 1, 2, 3, 4);
        assertThat(nodes.node(1).image().topic("orders").id()).isNotEqualTo(oldId);
        assertThat(run("configs describe topic orders").text()).contains("2592000000");
    }

    @Test
    void checksARestoredTopicLikeANewOne() throws Exception {
        startWithRecords(
                "create.topic.policy.class.name=" + NamePolicy.class.getName(), "max.topics=1");
        create("");
        var restore = "backup restore --topic orders ";

        assertFails(run(restore.strip()), "The topic 'orders' exists");
        assertFails(run("backup restore --topic other"), "No backup has the topic 'other'");
        assertFails(run(restore + "--as a/b"), "a/b");
        assertFails(run(restore + "--as __consumer_offsets"), "is reserved");
        assertFails(run(restore + "--as bad"), "The name is bad.");
        assertFails(run(restore + "--as copy --topic-config retention.ms=soon"), "retention.ms");
        assertFails(
                run(restore + "--as copy --topic-config colour=red"), "Unknown topic config name");
        assertFails(run(restore + "--as copy --replication-factor 2"), "cannot be placed on 2");
        assertFails(run(restore + "--as copy --from bucket"), "The URL of --from is invalid");
        assertFails(run(restore + "--as copy"), "max.topics=1");
        assertFails(run(restore + "--as copy --dry-run"), "max.topics=1");
        assertThat(nodes.node(1).image().topics()).hasSize(1);

        run("topics delete orders").assertSuccess();
        assertThat(
                        run(restore
                                        + "--as copy --until -2h --topic-config retention.ms=1h --dry-run")
                                .assertSuccess())
                .contains("deletes them right after the restore", "Would restore copy");
        assertThat(nodes.node(1).image().topics()).isEmpty();
    }

    @Test
    void verifyNamesADamagedObjectAndDeleteFreesIt() throws Exception {
        startWithRecords("audit.log.file=" + directory.resolve("audit.jsonl"));
        var id = create("");
        assertThat(offline("backup describe --format json").assertSuccess())
                .contains("\"endOffset\":5")
                .isEqualTo(run("backup describe " + id + " --format json").text());
        assertThat(offline("backup verify").assertSuccess()).contains("is intact");
        assertFails(CommandResult.of("backup verify"), "Name it with --from");
        var piece = pieces().getFirst();
        byte[] bytes = Files.readAllBytes(piece);
        bytes[100] ^= 1;
        Files.write(piece, bytes);

        assertFails(offline("backup verify " + id), piece.getFileName().toString());
        run("backup delete " + id).assertSuccess();

        assertThat(offline("backup list").assertSuccess()).doesNotContain(id);
        until(() -> pieces().isEmpty());
        until(() ->
                Files.readString(directory.resolve("audit.jsonl"))
                        .matches("(?s).*CreateBackup.*DeleteBackup.*" + id + ".*"));
    }

    @Test
    void objectThatTheStoreHasLostIsUploadedAgainForBothBackups() throws Exception {
        startWithRecords();
        var damaged = create("");
        Files.delete(pieces().getFirst());

        var next = create("");

        assertThat(offline("backup verify " + next).assertSuccess()).contains("is intact");
        until(() -> offline("backup verify " + damaged).status() == 0);
    }

    @Test
    void rehearsalOfARestoreWarnsAboutMissingTopicsAndChecksTheReplicationFactor()
            throws Exception {
        startWithRecords();
        run("topics create other -p 1").assertSuccess();
        var restore =
                "restore --dry-run --data %s --backup %s"
                        .formatted(directory.resolve("new"), create(" --topic orders"));

        assertThat(offline(restore).text())
                .contains("has only 1 of the cluster's 2 topics", "The key is right")
                .doesNotContain("\uFFFD");
        assertThat(offline(restore + " --topic-config retention.ms=1").text())
                .contains("deletes them right after the restore");
        assertFails(offline(restore + " --replication-factor 3"), "at most 1 broker");
    }

    @Test
    void rotatedKeyStillReadsEarlierBackups() throws Exception {
        startWithRecords();
        var first = create("");
        Files.writeString(key, "b".repeat(32) + "\n" + "a".repeat(32));
        var second = create("");
        run("backup describe " + first).assertSuccess();

        Files.writeString(key, "b".repeat(32));

        run("backup describe " + second).assertSuccess();
        assertFails(run("backup describe " + first), "The key is wrong");
    }

    @Test
    void createShowsItsRetriesAndFailsWhenItIsCancelled() throws Exception {
        startWithRecords();
        assertFails(run("backup cancel"), "nothing to cancel");
        Files.move(store, directory.resolve("unmounted"));
        var creation =
                CompletableFuture.supplyAsync(
                        () -> run("backup create"), Thread::startVirtualThread);
        until(() -> nodes.node(1).image().backups().state().getRequest().getFailures() >= 2);
        assertThat(run("backup list").text())
                .contains("A backup is in progress", "The last attempt of a backup failed");
        assertFails(run("backup create --no-wait"), "Another backup is in progress");

        run("backup cancel").assertSuccess();

        assertFails(creation.join(), "The backup was given up. An operator cancelled the backup.");
        assertThat(creation.join().text()).contains("Attempt 1 has failed and is repeated");
    }

    @Test
    void scheduleIsMonitored() throws Exception {
        startWithRecords();
        assertThat(run("cluster health").text()).contains("There is no complete backup.");
        assertFails(run("configs set brokers backup.topics=("), "Not a regular expression");
        run("configs set brokers backup.interval.ms=1h backup.topics=none").assertSuccess();
        assertThat(run("cluster health").text()).contains("backup.topics matches no topic");
        run("configs set brokers backup.topics=ord.*").assertSuccess();
        until(() ->
                run("cluster health")
                        .text()
                        .matches(
                                "The cluster is healthy.\nThe last complete backup began .* ago.\n"));
        assertThat(get("/api/v1/cluster")).containsPattern("\"lastBackupMs\": ?\\d");

        Files.delete(key);
        nodes.clockOffsetMs().set(TimeUnit.HOURS.toMillis(3));

        until(() -> run("cluster health").text().contains("failing-backups"));
        assertThat(run("cluster health").assertSuccess())
                .contains("overdue-backups", "The last complete backup began 3 h ago");
        var strict = run("cluster health --strict");
        assertThat(strict.text()).startsWith("The cluster is degraded.");
        assertThat(strict.status()).isEqualTo(9);
        assertThat(get("/metrics"))
                .containsPattern("moldau_backup_overdue 1")
                .containsPattern("moldau_backup_age_seconds 108\\d\\d");
    }

    @Test
    void lowerRetentionNeedsAConfirmationIfItDeletesABackup() throws Exception {
        startWithRecords();
        run("configs set brokers backup.retention.ms=1d backup.interval.ms=1s").assertSuccess();
        until(() ->
                get("/api/v1/cluster/configs/preview?changes=backup.retention.ms%3D7")
                        .contains("up to"));

        assertFails(
                run("configs set brokers backup.retention.ms=7"),
                "deletes scheduled backups older than 7 ms");
    }

    @Test
    void scheduleIsOverdueIfNoBrokerHasAStore() throws Exception {
        var settings = settings();
        settings.keySet().removeAll(List.of("remote.storage.url", "backup.key.file"));
        nodes.start(1, settings);
        run("topics create orders -p 1").assertSuccess();
        assertThat(get("/metrics")).doesNotContain("moldau_backup_");

        run("configs set brokers backup.interval.ms=1h").assertSuccess();

        until(() -> get("/metrics").contains("moldau_backup_overdue 1"));
    }

    @Test
    void newClusterWithTheOldIdLeavesTheOldBackupsIntact() throws Exception {
        startWithRecords("moldau.cluster.id=east");
        var id = create("");
        nodes.kill(1);
        startWithRecords("moldau.cluster.id=east", "log.dir=" + directory.resolve("empty"));

        var creation = run("backup create");

        assertThat(offline("backup verify " + id).text()).contains("is intact");
        assertFails(creation, "The store has the backup " + id);
    }

    /// Java clients do not retry after an authentication error.
    @Test
    void userWhoIsNotRestoredYetGetsNoAuthenticationError() {
        var restore =
                new RestoreOptions(
                        store.toUri().toString(),
                        new BackupSelector(null, null, null),
                        0,
                        Map.of(),
                        1,
                        RestoreChoices.NONE);
        try (var node =
                        InProcessNodes.startNode(
                                settings(
                                        "listeners=SASL_PLAINTEXT://127.0.0.1:0",
                                        "sasl.enabled.mechanisms=SCRAM-SHA-256"),
                                List.of(TestUsers.scram("admin", "secret")),
                                Clock.system(),
                                StartOptions.of(() -> {}, restore));
                var admin =
                        TestClients.of("127.0.0.1:" + node.listeners().getFirst().port())
                                .with(
                                        Map.of(
                                                "security.protocol",
                                                "SASL_PLAINTEXT",
                                                "sasl.mechanism",
                                                "SCRAM-SHA-256",
                                                "sasl.jaas.config",
                                                ScramLoginModule.class.getName()
                                                        + " required username=alice password=secret;"))
                                .admin()) {
            var topics = admin.listTopics(new ListTopicsOptions().timeoutMs(3_000)).names();

            assertThatThrownBy(topics::get).hasCauseInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void nodeWithoutTheSettingsSaysWhichToSet() {
        nodes.start(1, settings("remote.storage.url=", "backup.key.file="));

        assertFails(run("backup create"), "Set remote.storage.url and backup.key.file");
        assertThat(run("cluster health").text()).doesNotContain("backup");
    }

    @Test
    void startAndCheckRejectAnUnusableKeyAndAScheduleWithoutAKey() throws IOException {
        Files.writeString(key, "short");

        assertThatThrownBy(() -> InProcessNodes.startNode(settings()))
                .hasMessageContaining("at least 32 characters");
        assertFails(
                CommandResult.of(
                        "check --data %s --override backup.interval.ms=1h"
                                .formatted(directory.resolve("data"))),
                "need remote.storage.url and backup.key.file");
        assertThat(directory.resolve("data")).doesNotExist();
    }
}
