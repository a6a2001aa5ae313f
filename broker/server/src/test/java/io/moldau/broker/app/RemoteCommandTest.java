package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.record;
import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.TransactionIndex;
import io.moldau.metadata.tier.KeyPrefixes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `moldau remote` reads the store of a cluster that has stopped.
class RemoteCommandTest {
    @TempDir static Path directory;
    private static Path store;
    private static String clusterId;
    private static Path damaged;
    private static List<Path> numbered;

    @BeforeAll
    static void fillTheStore() throws Exception {
        store = directory.resolve("store");
        try (var node =
                        DataFixture.start(
                                TieredClients.settings(store), directory.resolve("data"));
                var clients = TieredClients.of(node)) {
            clusterId = node.clusterId();
            clients.create("orders", List.of(node.nodeId()), "local.retention.bytes=-2");
            try (var producer = clients.producer(Map.of("transactional.id", "orders"))) {
                producer.initTransactions();
                for (int transaction = 0; transaction < 2; transaction++) {
                    producer.beginTransaction();
                    for (int i = 0; i < 13; i++) {
                        producer.send(record("orders", i, System.currentTimeMillis())).get();
                    }
                    producer.abortTransaction();
                }
            }
            clients.create("damaged", List.of(node.nodeId()));
            clients.produce("damaged", 0, 11);
            clients.awaitLocalStart("damaged", 10);
            clients.admin()
                    .deleteRecords(
                            Map.of(
                                    new TopicPartition("damaged", 0),
                                    RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
            clients.produce("damaged", 11, 21);
            clients.awaitLocalStart("damaged", 20);
            clients.create("numbered", List.of(node.nodeId()));
            clients.produce("numbered", 0, 181);
            clients.awaitLocalStart("numbered", 180);
            numbered = TieredClients.segments(store, node, "numbered");
            until(() -> TieredClients.segments(store, node, "orders").size() == 2);
            damaged = TieredClients.segments(store, node, "damaged").getLast();
            until(() -> Files.readString(newestClaim()).contains(" 0 0 180 numbered\n"));
        }
    }

    private static Path newestClaim() throws IOException {
        var claims = store.resolve(KeyPrefixes.ofClaims(clusterId));
        return claims.resolve(
                names(claims).stream()
                        .filter(name -> name.matches("00\\d+-\\w+"))
                        .toList()
                        .getLast());
    }

    private static CommandResult run(String line) {
        return CommandResult.of("remote %s --url %s".formatted(line, store.toUri()));
    }

    private static List<String> names(Path path) throws IOException {
        try (var files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void listsThePartitionsOfTheStoreInASettingsFile() throws IOException {
        var file =
                Files.writeString(
                        directory.resolve("server.properties"),
                        "remote.storage.url=" + store.toUri());

        var text = CommandResult.of("remote list -c " + file).assertSuccess();

        assertThat(text)
                .containsPattern(clusterId + " +orders +\\S+ +1 +0 +0 +21 +2 ")
                .containsPattern("damaged +\\S+ +2 +0 +3 +20 +2 ");
    }

    @Test
    void downloadsTheBrokersSegmentsWithTheirAbortedTransactionsAndNeverOverwrites(
            @TempDir Path target) throws IOException {
        run("download orders " + target).assertSuccess();

        var partition = target.resolve("orders-0");
        assertThat(names(target)).containsExactly("orders-0");
        assertThat(names(partition))
                .containsExactly(
                        "00000000000000000000.log",
                        "00000000000000000010.log",
                        "00000000000000000010.txnindex",
                        "leader-epoch-checkpoint");
        for (var name : names(partition).subList(0, 2)) {
            assertThat(partition.resolve(name))
                    .hasSameBinaryContentAs(directory.resolve("data/orders-0").resolve(name));
        }
        var index =
                ByteBuffer.wrap(
                        Files.readAllBytes(partition.resolve("00000000000000000010.txnindex")));
        assertThat(TransactionIndex.decode(index).orElseThrow())
                .extracting(AbortedTransaction::firstOffset)
                .containsExactly(0L, 14L);
        assertThat(partition.resolve("leader-epoch-checkpoint")).hasContent("0\n1\n0 0\n");
        assertThat(run("download orders " + target).text())
                .contains("exists, so nothing was downloaded");
    }

    @Test
    void omitsDeletedRecordsAndLeavesNothingOfADamagedPartition(
            @TempDir Path intact, @TempDir Path target) throws IOException {
        run("download damaged " + intact).assertSuccess();
        assertThat(names(intact.resolve("damaged-0"))).startsWith("00000000000000000003.log");
        var bytes = Files.readAllBytes(damaged);
        bytes[500_000] ^= 1;
        Files.write(damaged, bytes);

        var result = run("download damaged " + target);

        assertThat(result.status()).isNotZero();
        assertThat(result.text())
                .contains(
                        "checksum", "10 to 19 of damaged-0", "before offset 20", "--skip-damaged");
        assertThat(names(target)).isEmpty();
    }

    /// The index of the 16th object is the way to the earlier ones.
    @ParameterizedTest
    @CsvSource({"15, 150 to 159", "4, 40 to 49"})
    void reachesTheIntactRecordsWhileAnObjectIsMissing(
            int number, String offsets, @TempDir Path target) throws IOException {
        var removed = Files.move(numbered.get(number), target.resolve("removed"));
        var list = run("list");
        var download = run("download numbered --skip-damaged " + target);
        Files.move(removed, numbered.get(number));

        assertThat(list.status()).isOne();
        assertThat(list.text())
                .contains("numbered-0 is damaged", offsets)
                .containsPattern(clusterId + " +orders ");
        assertThat(download.status()).isOne();
        assertThat(download.text()).contains("numbered-0 lacks the offsets " + offsets);
        assertThat(names(target.resolve("numbered-0")))
                .filteredOn(name -> name.endsWith(".log"))
                .hasSize(17);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, 60, 0 to 9, 1",
        "0, 0, 0, 0 to 9, 0",
        "17, 17, 0, 170 to 179, 1",
        "0, 17, 60, 0 to 179, 1"
    })
    void reportsMissingOldestAndNewestObjects(
            int first, int last, int claimMinutes, String offsets, int status, @TempDir Path target)
            throws IOException {
        Files.setLastModifiedTime(
                newestClaim(),
                FileTime.from(Instant.now().minus(Duration.ofMinutes(claimMinutes))));
        for (int i = first; i <= last; i++) {
            Files.move(numbered.get(i), target.resolve("removed" + i));
        }
        var results =
                List.of(
                        run("list numbered"),
                        run("download numbered " + target.resolve("a")),
                        run("download numbered --skip-damaged " + target.resolve("b")));
        for (int i = first; i <= last; i++) {
            Files.move(target.resolve("removed" + i), numbered.get(i));
        }

        assertThat(results)
                .allSatisfy(result -> {
                    assertThat(result.text())
                            .contains("numbered-0 lacks the offsets " + offsets + ",");
                    assertThat(result.status()).isEqualTo(status);
                });
        assertThat(run("list").assertSuccess()).doesNotContain("lacks");
    }

    @Test
    void pointsToThePrefixIfAStoreHasNoPartitions(@TempDir Path empty) {
        assertThat(CommandResult.of("remote list --url " + empty.toUri()).text())
                .contains("must include the prefix");
    }

    @Test
    void skippingDamageSucceedsForAnIntactPartition(@TempDir Path target) throws IOException {
        run("download orders --skip-damaged " + target).assertSuccess();

        assertThat(names(target.resolve("orders-0"))).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "missing | no objects of a topic missing",
                "orders -p 7 | no objects of partition 7",
                "orders --generation 9 | --generation 1",
                "orders --cluster other | no objects of a topic"
            })
    void explainsASelectionThatMatchesNothing(
            String selection, String message, @TempDir Path target) {
        assertThat(run("download %s %s".formatted(selection, target)).text()).contains(message);
    }
}
