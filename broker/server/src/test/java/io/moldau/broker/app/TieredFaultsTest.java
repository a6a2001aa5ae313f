package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.record;
import static io.moldau.broker.app.TieredClients.until;
import static org.apache.kafka.common.config.ConfigResource.Type.BROKER;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a tiered partition keeps working after damage, and with an unusual history.
@Tag(Tier.FULL)
class TieredFaultsTest {
    private static final String NAME = "orders";

    @TempDir Path directory;
    private BrokerNode node;
    private TieredClients clients;

    @BeforeEach
    void start() throws IOException {
        var settings = new HashMap<>(TieredClients.settings(directory.resolve("store")));
        settings.put("remote.storage.deletion.recheck.ms", "600000");
        settings.put("log.retention.check.interval.ms", "100");
        settings.put("log.cleaner.backoff.ms", "50");
        settings = new HashMap<>(DataFixture.settings(settings, directory.resolve("data")));
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        node = InProcessNodes.startNode(settings);
        clients = TieredClients.of(node);
    }

    @AfterEach
    void stop() {
        clients.close();
        node.close();
    }

    private void create(String... settings) throws Exception {
        clients.create(NAME, List.of(node.nodeId()), settings);
    }

    private List<Path> segments() throws IOException {
        return TieredClients.segments(directory.resolve("store"), node, NAME);
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private String run(String line) {
        return CommandResult.of(line + " -b " + clients.bootstrap()).text();
    }

    private void deleteRecords(long offset) throws Exception {
        clients.admin()
                .deleteRecords(
                        Map.of(new TopicPartition(NAME, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    @Test
    void timestampsInTheFutureStopNeitherRollsNorUploadsNorTheLocalRetention() throws Exception {
        create("local.retention.bytes=-2", "local.retention.ms=500", "remote.copy.lag.ms=500");

        try (var producer = clients.producer(Map.of("linger.ms", 0))) {
            for (int i = 0; i < 25; i++) {
                long aheadMs = i % 10 == 0 ? 3_000_000 : 0;
                producer.send(record(NAME, i, System.currentTimeMillis() + aheadMs)).get();
            }
        }

        clients.awaitLocalStart(NAME, 25);
        assertThat(clients.readAll(NAME)).isEqualTo(numbers(0, 25));
    }

    @Test
    void lostNewestObjectsStopNeitherUploadsNorDeleteRecords() throws Exception {
        create();
        clients.produce(NAME, 0, 45);
        clients.awaitLocalStart(NAME, 40);
        var objects = segments();
        stop();
        Files.delete(objects.get(2));
        Files.delete(objects.get(3));
        start();

        clients.produce(NAME, 45, 55);

        clients.awaitLocalStart(NAME, 50);
        deleteRecords(15);
        assertThat(run("consume orders -o beginning -c 5 -f %o,")).contains("15,16,17,18,19,");
        deleteRecords(25);
        deleteRecords(40);
        assertThat(clients.readAll(NAME)).isEqualTo(numbers(40, 55));
    }

    @Test
    void corruptBatchesOfTheOnlyReplicaAreSkippedOnceTheirLossIsAccepted() throws Exception {
        create("remote.storage.enable=false");
        clients.produce(NAME, 0, 45);
        stop();
        // The records 13 and 29, of which the second is the last of its segment.
        for (var place : Map.of(10, 350_000, 20, 950_000).entrySet()) {
            var file =
                    directory.resolve(
                            "data/orders-0/000000000000000000%s.log".formatted(place.getKey()));
            byte[] bytes = Files.readAllBytes(file);
            bytes[place.getValue()] ^= 1;
            Files.write(file, bytes);
        }
        // The length of record 35's batch, which also hides where the next one starts.
        var last = directory.resolve("data/orders-0/00000000000000000030.log");
        byte[] bytes = Files.readAllBytes(last);
        bytes[bytes.length / 2 + 8] ^= 0x40;
        Files.write(last, bytes);
        start();

        clients.alter(TOPIC, NAME, "remote.storage.enable=true");
        until(() -> run("topics describe orders").contains("unclean.leader.election.enable=true"));
        clients.alter(TOPIC, NAME, "unclean.leader.election.enable=true");

        clients.awaitLocalStart(NAME, 40);
        assertThat(clients.readAll(NAME))
                .isEqualTo(
                        numbers(0, 45).stream()
                                .filter(i -> i != 13 && i != 29 && i != 35)
                                .toList());
        until(() -> run("topics describe orders").contains("3 offsets from 13 to 35"));
    }

    @Test
    void formerlyCompactedRecordsAreCommittedTogether() throws Exception {
        create("remote.storage.enable=false", "cleanup.policy=compact");
        clients.produce(NAME, 0, 35);
        until(() -> run("topics explain orders").contains("already compacted"));
        clients.alter(BROKER, "", "remote.log.manager.copy.max.bytes.per.second=1");

        clients.alter(TOPIC, NAME, "cleanup.policy=delete", "remote.storage.enable=true");

        assertCommittedTogetherUpTo(35);
        assertThat(clients.readAll(NAME)).isEqualTo(numbers(0, 35));
    }

    /// The rate limit must stop the uploads after the first object.
    private void assertCommittedTogetherUpTo(long endOffset) throws Exception {
        until(() -> {
            var generation = "/%s/0/".formatted(remoteLog().getGeneration());
            return segments().stream().anyMatch(file -> file.toString().contains(generation));
        });
        run("topics describe orders");
        clients.alter(TOPIC, NAME, "flush.ms=123456789");
        assertThat(remoteLog().hasNewest()).as("a part is committed").isFalse();
        clients.alter(BROKER, "", "remote.log.manager.copy.max.bytes.per.second=1000000000");
        until(() -> remoteLog().hasNewest());
        assertThat(remoteLog().getEndOffset()).isEqualTo(endOffset);
    }

    @Test
    void enablingAgainCommitsTheStartAtOnceAndTheLocalRecordsTogether() throws Exception {
        create();
        clients.produce(NAME, 0, 25);
        clients.awaitLocalStart(NAME, 20);
        clients.alter(
                TOPIC, NAME, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        clients.produce(NAME, 25, 55);
        clients.alter(BROKER, "", "remote.log.manager.copy.max.bytes.per.second=1");

        clients.alter(
                TOPIC,
                NAME,
                "remote.storage.enable=true",
                "local.retention.bytes=-2",
                "remote.log.copy.disable=true");

        until(() -> remoteLog().getStartOffset() == 20);
        clients.alter(TOPIC, NAME, "remote.log.copy.disable=false");
        assertCommittedTogetherUpTo(50);
        assertThat(clients.offset(NAME, OffsetSpec.earliest())).isEqualTo(20);
    }

    private TieredLog remoteLog() {
        return node.image().tieredLogs().log(node.image().topic(NAME).id(), 0);
    }

    @Test
    void backlogIsUploadedInParallelExceptForItsLastObject() throws Exception {
        create("local.retention.bytes=-2", "remote.log.copy.disable=true", "flush.messages=1");
        clients.produce(NAME, 0, 85);

        clients.alter(TOPIC, NAME, "remote.log.copy.disable=false", "local.retention.bytes=1");

        clients.awaitLocalStart(NAME, 80);
        var pending = new ArrayList<Integer>();
        for (var object : segments()) {
            byte[] bytes = Files.readAllBytes(object);
            int trailerAt = bytes.length - 16;
            int indexBytes = ByteBuffer.wrap(bytes).getInt(trailerAt);
            pending.add(
                    SegmentIndex.parseFrom(
                                    ByteBuffer.wrap(bytes, trailerAt - indexBytes, indexBytes))
                            .getPendingPredecessors());
        }
        assertThat(pending).hasSize(8).contains(1).endsWith(0).allMatch(count -> count < 4);
        assertThat(clients.readAll(NAME)).isEqualTo(numbers(0, 85));
    }
}
