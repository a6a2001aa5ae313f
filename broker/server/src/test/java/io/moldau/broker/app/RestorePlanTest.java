package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a restore finds out before it begins. The tests share one node, and have their own topics.
@Tag(Tier.FULL)
class RestorePlanTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    @TempDir static Path directory;
    private static final InProcessNodes NODES = new InProcessNodes();
    private static TieredClients clients;
    private static Path store;
    private static Path key;

    @BeforeAll
    static void start() throws IOException {
        store = directory.resolve("store");
        key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        var settings = new HashMap<>(TieredClients.settings(store));
        settings.put("log.dir", directory.resolve("data").toString());
        settings.put("backup.key.file", key.toString());
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        settings.put("transaction.state.log.num.partitions", "1");
        NODES.start(1, settings);
        clients = TieredClients.of(NODES.node(1));
    }

    @AfterAll
    static void stop() {
        clients.close();
        NODES.close();
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b " + clients.bootstrap());
    }

    private static CommandResult rehearse(String options) {
        return CommandResult.of(
                "restore --dry-run --data %s --from %s --key-file %s %s"
                        .formatted(directory.resolve("new"), store.toUri(), key, options));
    }

    private static String backUp(String... topics) {
        run("backup create --topic " + String.join(" --topic ", topics)).assertSuccess();
        return BackupKeys.idOf(NODES.node(1).image().backups().byNumber().lastEntry().getValue());
    }

    /// Writes one record for each time, numbered from `first`.
    private static void produce(String topic, int first, long... timesMs) throws Exception {
        try (var producer = clients.producer(Map.of())) {
            for (int i = 0; i < timesMs.length; i++) {
                producer.send(TieredClients.record(topic, first + i, timesMs[i])).get();
            }
        }
    }

    /// Returns a time that is after everything before the call, and before everything after it.
    private static long moment() {
        long before = System.currentTimeMillis();
        until(() -> System.currentTimeMillis() > before + 20);
        long moment = System.currentTimeMillis();
        until(() -> System.currentTimeMillis() > moment + 20);
        return moment;
    }

    private static String assertRejected(CommandResult result, String... texts) {
        assertThat(result.status()).as(result.text()).isEqualTo(1);
        assertThat(result.text()).contains(texts);
        return result.text();
    }

    private static String skipFlagsIn(String message) {
        return Pattern.compile("--skip-range \\S+:\\d+-\\d+")
                .matcher(message)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining(" "));
    }

    private static Map<String, String> configsOf(String topic) {
        return NODES.node(1).image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    private static List<Path> piecesOf(String topic) throws IOException {
        var id = NODES.node(1).image().topic(topic).id().toString();
        return TieredClients.objects(store).stream()
                .filter(file -> file.toString().contains(id))
                .filter(file -> file.toString().endsWith(".records"))
                .toList();
    }

    private static List<Integer> numbers(int... bounds) {
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < bounds.length; i += 2) {
            IntStream.range(bounds[i], bounds[i + 1]).forEach(numbers::add);
        }
        return numbers;
    }

    @Test
    void recordsThatAreAboutToExpireAreRestoredOnlyWithAChoice() throws Exception {
        long nowMs = System.currentTimeMillis();
        run("topics create aging -p 1 -c retention.ms=10h").assertSuccess();
        produce("aging", 0, nowMs - 10 * HOUR_MS + HOUR_MS / 2, nowMs);
        var id = backUp("aging");
        var restore = "backup restore --topic aging --as ";

        assertRejected(run(restore + "aged"), "would delete restored records", "--expired keep");
        assertRejected(rehearse("--backup " + id), "would delete restored records", "aging");
        assertThat(rehearse("--expired delete --backup " + id).assertSuccess())
                .contains("Warning: The oldest records of aging");
        run(restore + "kept --expired keep").assertSuccess();

        assertThat(NODES.node(1).image().topic("aged")).isNull();
        assertThat(configsOf("kept")).containsEntry("retention.ms", "-1");
        assertThat(clients.readAll("kept")).containsExactly(0, 1);
        assertThat(run(restore + "aged --expired delete --dry-run").assertSuccess())
                .contains("Warning: The oldest records of aged");
        assertThat(rehearse("--expired keep --backup " + id).assertSuccess())
                .contains("aging gets retention.ms=-1");
    }

    @Test
    void clusterWithATopicThatHasExpiredIsRestoredOnlyWithAChoice() throws Exception {
        run("topics create expired -p 1 -c retention.ms=10h").assertSuccess();
        produce("expired", 0, System.currentTimeMillis() - 11 * HOUR_MS);
        var id = backUp("expired");

        assertRejected(rehearse("--backup " + id), "would delete restored records", "expired");
    }

    @Test
    void recordsAboveTheSizeLimitAreRestoredOnlyWithAChoice() throws Exception {
        run("topics create large -p 1 -c retention.bytes=150000").assertSuccess();
        clients.produce("large", 0, 3);
        var id = backUp("large");
        var restore = "backup restore --topic large --as larger";

        assertRejected(run(restore), "would delete restored records", "retention.bytes");
        assertRejected(rehearse("--backup " + id), "retention.bytes", "--expired keep");
        run(restore + " --expired keep").assertSuccess();

        assertThat(configsOf("larger")).containsEntry("retention.bytes", "-1");
    }

    @Test
    void tieredRecordsCountForRetention() throws Exception {
        long nowMs = System.currentTimeMillis();
        clients.create("cold", List.of(1), "retention.ms=" + 10 * HOUR_MS);
        produce("cold", 0, IntStream.range(0, 10).mapToLong(_ -> nowMs - 9 * HOUR_MS).toArray());
        clients.produce("cold", 10, 12);
        clients.awaitLocalStart("cold", 10);
        backUp("cold");

        assertRejected(
                run("backup restore --topic cold --as colder"), "would delete restored records");
    }

    @Test
    void aTimeSelectsTheTopicIdThatHadRecordsThen() throws Exception {
        run("topics create reborn -p 1").assertSuccess();
        var oldId = NODES.node(1).image().topic("reborn").id().toString();
        clients.produce("reborn", 0, 3);
        var first = backUp("reborn");
        long beforeDeletion = moment();
        run("topics delete reborn").assertSuccess();
        run("topics create reborn -p 1").assertSuccess();
        var empty = backUp("reborn");
        var restore = "backup restore --topic reborn --as ";

        var restored = run(restore + "old --format json --until " + beforeDeletion).assertSuccess();

        assertThat(clients.readAll("old")).containsExactly(0, 1, 2);
        assertThat(restored).contains(first, oldId, "later records");
        assertRejected(run(restore + "latest"), "--backup " + first, "--backup " + empty);
        assertRejected(run(restore + "early --until -1h"), "no records up to");
        assertRejected(
                run(restore + "named --backup %s --until %s".formatted(empty, beforeDeletion)),
                "no records up to");
    }

    @Test
    void aTimeSelectsTheBackupThatStillHasItsRecords() throws Exception {
        long startMs = System.currentTimeMillis() - 9 * HOUR_MS;
        run("topics create trimmed -p 1").assertSuccess();
        produce("trimmed", 0, startMs, startMs + 1);
        backUp("trimmed");
        produce("trimmed", 2, startMs + 2, startMs + 3, startMs + 4);
        backUp("trimmed");
        clients.admin()
                .deleteRecords(
                        Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        backUp("trimmed");

        run("backup restore --topic trimmed --as whole --until " + (startMs + 3)).assertSuccess();

        assertThat(clients.readAll("whole")).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aRecordFromTheFutureTearsNoTransaction() throws Exception {
        run("topics create ledger -p 2").assertSuccess();
        long untilMs;
        try (var producer = clients.producer(Map.of("transactional.id", "clerk"))) {
            producer.initTransactions();
            producer.beginTransaction();
            long futureMs = System.currentTimeMillis() + HOUR_MS / 2;
            producer.send(new ProducerRecord<>("ledger", 0, futureMs, 0, new byte[0])).get();
            producer.send(new ProducerRecord<>("ledger", 1, 1, new byte[0])).get();
            producer.commitTransaction();
            until(() -> clients.offset("ledger", OffsetSpec.latest()) == 2);
            backUp("ledger");
            untilMs = moment();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", 0, 2, new byte[0])).get();
            producer.commitTransaction();
        }

        run("backup restore --topic ledger --as audited --backup %s --until %s"
                        .formatted(backUp("ledger"), untilMs))
                .assertSuccess();

        assertThat(clients.readAll("audited")).containsExactly(0);
    }

    @Test
    void aLostPieceIsLeftOutByName() throws Exception {
        run("topics create holed -p 1").assertSuccess();
        run("topics create sound -p 1").assertSuccess();
        var id = "";
        for (int i = 0; i < 3; i++) {
            clients.produce("holed", 2 * i, 2 * i + 2);
            id = backUp("holed", "sound");
        }
        Files.delete(piecesOf("holed").get(1));
        var restore = "backup restore --topic holed --as mended ";

        assertRejected(run(restore.strip()), "is damaged", "--skip-range holed-0:2-3");
        assertRejected(run(restore + "--skip-range holed-0:2-4"), "whole objects");
        assertRejected(run(restore + "--skip-range holed-1:2-3"), "holed-1");
        run(restore + "--skip-range holed-0:2-3").assertSuccess();

        clients.produce("mended", 6, 7);
        assertThat(clients.readAll("mended")).containsExactly(0, 1, 4, 5, 6);
        assertThat(clients.offset("mended", OffsetSpec.latest())).isEqualTo(7);
        assertRejected(
                rehearse("--backup " + id), "--skip-range holed-0:2-3", "--skip-topic holed");
        assertThat(rehearse("--skip-topic holed --backup " + id).assertSuccess())
                .contains("holed is left out");
        assertRejected(rehearse("--skip-topic typo --backup " + id), "typo");
    }

    @Test
    void partitionsWhoseDescriptionIsLostAreLeftOutByName() throws Exception {
        run("topics create vague -p 1").assertSuccess();
        clients.produce("vague", 0, 1);
        var id = backUp("vague");
        var backup = NODES.node(1).image().backups().byNumber().lastEntry().getValue();
        Files.delete(
                store.resolve(
                        new BackupKeys(backup.getClusterId()).of(backup.getLogs(0).getKey())));
        var restore = "backup restore --topic vague --as blank --backup " + id;

        assertRejected(rehearse("--backup " + id), "is missing", "--skip-topic vague");
        assertRejected(run(restore), "--skip-range vague-0:0-end");
        rehearse("--skip-topic vague --backup " + id).assertSuccess();

        assertThat(run(restore + " --skip-range vague-0:0-end").assertSuccess())
                .contains("vague-0 is restored without records");
        assertThat(clients.readAll("blank")).isEmpty();
    }

    @Test
    void aChangedPieceIsLeftOutAfterTheFailureHasNamedIt() throws Exception {
        run("topics create changed -p 1").assertSuccess();
        for (int i = 0; i < 2; i++) {
            clients.produce("changed", i, i + 1);
            backUp("changed");
        }
        var piece = piecesOf("changed").getLast();
        byte[] bytes = Files.readAllBytes(piece);
        bytes[100] ^= 1;
        Files.write(piece, bytes);
        var restore = "backup restore --topic changed --as unchanged";

        var message = assertRejected(run(restore), "The restore has failed", "--skip-range");
        run(restore + " " + skipFlagsIn(message)).assertSuccess();

        assertThat(clients.readAll("unchanged")).containsExactly(0);
        until(() ->
                Files.readString(directory.resolve("audit.jsonl"))
                        .matches("(?s).*RESTORE_ENDED[^\n]*FAILED[^\n]*\"unchanged\".*"));
    }

    @Test
    void lostTieredSegmentsAreLeftOutByName() throws Exception {
        clients.create("archive", List.of(1));
        clients.produce("archive", 0, 45);
        clients.awaitLocalStart("archive", 40);
        var restore =
                "backup restore --topic archive --backup %s --as ".formatted(backUp("archive"));
        var segments = TieredClients.segments(store, NODES.node(1), "archive");

        Files.delete(segments.get(0));
        var first = skipFlagsIn(assertRejected(run(restore + "tail"), "archive-0:0-9"));
        run(restore + "tail " + first).assertSuccess();
        assertThat(clients.readAll("tail")).isEqualTo(numbers(10, 45));
        assertThat(clients.offset("tail", OffsetSpec.earliestLocal())).isEqualTo(40);
        until(() -> NODES.node(1).image().backups().state().getInheritancesCount() == 0);

        Files.delete(segments.get(2));
        var both = skipFlagsIn(assertRejected(run(restore + "parts"), "archive-0:20-29"));
        run(restore + "parts " + both).assertSuccess();
        clients.awaitLocalStart("parts", 30);
        assertThat(clients.readAll("parts")).isEqualTo(numbers(10, 20, 30, 45));
    }

    @Test
    void theAuditLogHasTheSourceAndTheOutcome() throws Exception {
        run("topics create traced -p 1").assertSuccess();
        clients.produce("traced", 0, 1);
        var id = backUp("traced");

        run("backup restore --topic traced --as tracked --topic-config retention.ms=86400123")
                .assertSuccess();

        var audit = directory.resolve("audit.jsonl");
        until(() -> Files.readString(audit).contains("RestoreTopicFromBackup"));
        until(() ->
                Files.readString(audit).matches("(?s).*RestoreTopicFromBackup[^\n]*86400123.*"));
        until(() -> Files.readString(audit).contains("tracked"));
        assertThat(Files.readAllLines(audit))
                .filteredOn(line -> line.contains("\"tracked\""))
                .allSatisfy(line -> assertThat(line).contains(id, NODES.node(1).clusterId()));
        until(() ->
                Files.readString(audit)
                        .matches("(?s).*RESTORE_ENDED[^\n]*SUCCESS[^\n]*\"tracked\".*"));
    }
}
