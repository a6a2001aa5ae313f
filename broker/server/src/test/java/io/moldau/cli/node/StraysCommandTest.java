package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.StrayLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StraysCommandTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    @TempDir Path data;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private List<Path> strays;

    @BeforeEach
    void setTwoOfThreePartitionsAside() {
        try (var directory = LogDirectory.open(data, Clock.system(), 8)) {
            for (int i = 0; i < 3; i++) {
                var log =
                        directory.openLog(
                                new TopicPartition("orders", i), TOPIC_ID, LogConfig.defaults());
                if (i < 2) {
                    directory.markAsStray(log, "a test");
                }
            }
        }
        strays = StrayLog.in(Disk.system(), data).stream().map(StrayLog::path).toList();
    }

    private int run(String... args) {
        var stream = TestCommands.printingTo(out);
        int status =
                Main.run(
                        new CliSession(InputStream.nullInputStream(), stream, stream, false), args);
        stream.flush();
        return status;
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void listsTheStraysOfTheConfiguredDirectories() throws IOException {
        var config = Files.writeString(data.resolve("server.properties"), "log.dirs=" + data);

        assertThat(run("strays", "list", "--config", config.toString())).isZero();

        assertThat(output())
                .contains(strays.get(0).toString(), strays.get(1).toString(), TOPIC_ID.toString())
                .doesNotContain("orders-2");
    }

    private static SimpleRecord record(String value) {
        return new SimpleRecord(System.currentTimeMillis(), value.getBytes(StandardCharsets.UTF_8));
    }

    private static MemoryRecords transactional(long offset, long producerId, String value) {
        return MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, producerId, (short) 0, 0, 9, record(value));
    }

    private static MemoryRecords marker(long offset, long producerId, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 0, 9, producerId, (short) 0, new EndTransactionMarker(type, 0));
    }

    @Test
    void replaysTheCommittedRecordsAndReportsATornEnd(@TempDir Path nodeData) throws IOException {
        var segment = strays.getFirst().resolve("00000000000000000000.log");
        var batches =
                List.of(
                        MemoryRecords.withRecords(Compression.gzip().build(), record("plain")),
                        transactional(1, 7, "aborted"),
                        transactional(2, 8, "committed"),
                        marker(3, 7, ControlRecordType.ABORT),
                        marker(4, 8, ControlRecordType.COMMIT));
        var bytes = new ByteArrayOutputStream();
        batches.forEach(batch -> bytes.writeBytes(Utils.toArray(batch.buffer())));
        Files.write(segment, bytes.toByteArray());

        try (var node = TestNodes.standalone(nodeData)) {
            node.commands().run("topics create recovered --partitions 1");
            assertThat(
                            node.commands()
                                    .run("strays replay %s recovered".formatted(strays.getFirst())))
                    .containsExactly("Produced 2 records to recovered.");
            assertThat(node.commands().run("consume recovered --offset beginning --exit"))
                    .containsExactly("plain", "committed");

            bytes.writeBytes(new byte[30]);
            Files.write(segment, bytes.toByteArray());
            assertThat(
                            run(
                                    "strays",
                                    "replay",
                                    strays.getFirst().toString(),
                                    "recovered",
                                    "-b",
                                    node.bootstrap()))
                    .isEqualTo(1);
        }
        assertThat(output()).contains("Produced 2 records", segment.toString());
        assertThat(segment).hasBinaryContent(bytes.toByteArray());
    }

    @Test
    void replaysNothingIfRetentionWouldDeleteARecordAtOnce(@TempDir Path nodeData)
            throws IOException {
        var old = new SimpleRecord(1_000, "old".getBytes(StandardCharsets.UTF_8));
        Files.write(
                strays.getFirst().resolve("00000000000000000000.log"),
                Utils.toArray(
                        MemoryRecords.withRecords(Compression.NONE, record("new"), old).buffer()));

        try (var node = TestNodes.standalone(nodeData)) {
            node.commands().run("topics create recovered --partitions 1");
            var replay = "strays replay %s recovered".formatted(strays.getFirst());

            var refused = CommandResult.of(replay + " -b " + node.bootstrap());

            assertThat(refused.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(refused.text()).contains("retention.ms", "No record was sent");
            node.commands().run(replay + " --new-timestamps");
            assertThat(node.commands().run("consume recovered --exit -f %T\\n"))
                    .hasSize(2)
                    .doesNotContain("1000");
        }
    }

    private void writeSegment(MemoryRecords... batches) throws IOException {
        var bytes = new ByteArrayOutputStream();
        List.of(batches).forEach(batch -> bytes.writeBytes(Utils.toArray(batch.buffer())));
        Files.write(strays.getFirst().resolve("00000000000000000000.log"), bytes.toByteArray());
    }

    private CommandResult replay(String topic, String bootstrap) {
        return CommandResult.of(
                "strays replay %s %s -b %s".formatted(strays.getFirst(), topic, bootstrap));
    }

    @Test
    void failsAfterSkippingRecordsWithoutAMarker(@TempDir Path nodeData) throws IOException {
        writeSegment(
                MemoryRecords.withRecords(Compression.NONE, record("plain")),
                transactional(1, 8, "open"));

        try (var node = TestNodes.standalone(nodeData)) {
            node.commands().run("topics create recovered --partitions 1");

            var result = replay("recovered", node.bootstrap());

            assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(result.text()).contains("Produced 1 record", "Skipped 1 record");
            assertThat(node.commands().run("consume recovered --exit")).containsExactly("plain");
        }
    }

    @Test
    void replaysNothingToAMissingTopicOrOneThatRejectsARecord(@TempDir Path nodeData)
            throws IOException {
        var keyed = new SimpleRecord(System.currentTimeMillis(), new byte[1], new byte[1]);
        writeSegment(MemoryRecords.withRecords(Compression.NONE, keyed, record("keyless")));

        try (var node = TestNodes.standalone(nodeData)) {
            node.commands().run("topics create table -p 1 -c cleanup.policy=compact");

            var mistyped = replay("tabel", node.bootstrap());
            var compacted = replay("table", node.bootstrap());

            assertThat(mistyped.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(String.join(" ", node.commands().run("topics list")))
                    .doesNotContain("tabel");
            assertThat(compacted.status()).isEqualTo(ExitStatus.FAILURE);
            assertThat(compacted.text()).contains("Offset 1", "no key", "No record was sent");
        }
    }

    @Test
    void listsAsJson() {
        assertThat(run("strays", "list", "--data", data.toString(), "--format", "json")).isZero();

        assertThat(output().replace(" ", ""))
                .startsWith("[")
                .contains("\"partition\":\"orders-1\"", "\"sizeBytes\":");
    }

    @Test
    void removesOnlyTheNamedStrayWhileTheNodeRuns() {
        try (var directory = LogDirectory.open(data, Clock.system(), 8)) {
            assertThat(directory.strayCount()).isEqualTo(2);

            assertThat(run("strays", "remove", "-d", data.toString(), strays.get(0).toString()))
                    .isZero();

            directory.pruneRemovedStrays();
            assertThat(directory.strayCount()).isEqualTo(1);
        }
        assertThat(strays.get(0)).doesNotExist();
        assertThat(strays.get(1)).exists();
    }

    @Test
    void removesAllStraysButNoPartition() {
        assertThat(run("strays", "remove", "-d", data.toString(), "--all")).isZero();

        assertThat(strays).hasSize(2).noneMatch(Files::exists);
        assertThat(data.resolve("orders-2")).exists();
    }

    @Test
    void removesNothingIfOneNameIsNotAStray() {
        assertThat(
                        run(
                                "strays",
                                "remove",
                                "-d",
                                data.toString(),
                                strays.get(0).toString(),
                                "orders-2"))
                .isEqualTo(1);
        assertThat(run("strays", "remove", "-d", data.toString())).isEqualTo(ExitStatus.USAGE);

        assertThat(strays).hasSize(2).allMatch(Files::exists);
        assertThat(data.resolve("orders-2")).exists();
    }
}
