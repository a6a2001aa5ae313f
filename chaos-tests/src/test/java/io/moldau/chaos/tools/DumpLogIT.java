package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.directory.LogDirectory;
import io.moldau.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that `kafka-dump-log` reads every type of file in a partition directory, so that users
/// can take their data back to Kafka.
@Tag(Tier.FULL)
class DumpLogIT {
    private static final long NOW = System.currentTimeMillis();
    private static final int EPOCH = 2;
    private static final long FIRST_PRODUCER_ID = 7;
    private static final long SECOND_PRODUCER_ID = 8;

    @TempDir Path root;
    private int recordCount;

    @Test
    void kafkaDumpLogReadsEveryFileType() throws Exception {
        // given
        try (var directory = LogDirectory.open(root, Clock.system(), 16)) {
            fill(
                    directory.openLog(
                            new TopicPartition("orders", 0),
                            Uuid.randomUuid(),
                            LogConfig.defaults()
                                    .with("segment.bytes", "2000")
                                    .with("index.interval.bytes", "200")));
        }

        // when
        var dumped = dump();

        // then
        assertThat(dumped)
                .contains("endTxnMarker: ABORT coordinatorEpoch: 4")
                .contains("headerKeys: [decided] endTxnMarker: COMMIT coordinatorEpoch: 4")
                .contains("payload: value 0")
                .contains("producerId: 7 firstOffset: ")
                .contains("producerId: 8 producerEpoch: 1")
                .doesNotContainIgnoringCase("mismatch")
                .doesNotContain("Exception")
                .doesNotContain("is invalid")
                .doesNotContain("Found timestamp");
        for (var suffix : List.of(".log", ".index", ".timeindex", ".snapshot", ".txnindex")) {
            assertThat(dumped.lines().filter(line -> line.startsWith("Dumping")))
                    .anyMatch(line -> line.endsWith(suffix));
        }
    }

    private void fill(PartitionLog log) {
        for (int round = 0; round < 8; round++) {
            appendTransactional(log, FIRST_PRODUCER_ID, 0, 3 * round, 3);
            appendNonTransactional(log, 5);
            appendTransactional(log, SECOND_PRODUCER_ID, round, 0, 2);
            appendMarker(log, FIRST_PRODUCER_ID, 0, round % 2 == 0);
            // KIP-890: the marker bumps the epoch.
            appendMarker(log, SECOND_PRODUCER_ID, round + 1, true);
        }
        appendTransactional(log, SECOND_PRODUCER_ID, 8, 0, 1);
    }

    private void appendNonTransactional(PartitionLog log, int count) {
        var batch = MemoryRecords.withRecords(Compression.gzip().build(), records(count));
        log.append(batch.buffer(), AppendMode.CLIENT, EPOCH, NOW);
    }

    private void appendTransactional(
            PartitionLog log, long producerId, int epoch, int sequence, int count) {
        var batch =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, (short) epoch, sequence, records(count));
        var result = log.append(batch.buffer(), AppendMode.TRANSACTION, EPOCH, NOW);
        assertThat(result).isInstanceOf(AppendResult.Appended.class);
    }

    private static void appendMarker(PartitionLog log, long producerId, int epoch, boolean commit) {
        var marker = new TxnEndMarker(producerId, (short) epoch, 4, commit, commit ? NOW : 0);
        log.appendMarker(marker, EPOCH, NOW);
    }

    private SimpleRecord[] records(int count) {
        var records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            var value = ("value " + recordCount++).getBytes(StandardCharsets.UTF_8);
            records[i] = new SimpleRecord(NOW, new byte[] {'k'}, value);
        }
        return records;
    }

    private String dump() throws Exception {
        var files = new ArrayList<Path>();
        try (var all = Files.list(root.resolve("orders-0"))) {
            all.filter(file -> Character.isDigit(file.getFileName().toString().charAt(0)))
                    .sorted()
                    .forEach(files::add);
        }
        var names = files.stream().map(Path::toString).collect(Collectors.joining(","));
        var result =
                new KafkaTools("4.3.1")
                        .run("kafka-dump-log", List.of("--files", names, "--print-data-log"), "");
        assertThat(result.exitStatus()).isZero();
        return result.output() + result.errors();
    }
}
