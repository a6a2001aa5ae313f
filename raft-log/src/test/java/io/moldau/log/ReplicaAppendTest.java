package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.TransactionIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a follower's append of several batches, which share a write.
class ReplicaAppendTest {
    private static final int LEADER_EPOCH = 1_000;
    private static final long START_MS = 1_700_000_000_000L;

    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({
        "segment.bytes, 30000",
        "segment.ms, 100",
        "segment.index.bytes, 48",
        "index.interval.bytes, 0"
    })
    void writesTheSameFilesAsSingleAppends(String setting, String value) throws IOException {
        var config = LogConfig.defaults().with(setting, value);
        var batches = batchesWithGapsAndEpochChanges();
        var single = LogFixture.on(root.resolve("single"), config);
        var together = LogFixture.on(root.resolve("together"), config);

        batches.forEach(batch -> append(single, List.of(batch)));
        append(together, batches);
        single.close();
        together.close();

        assertThat(together.files("")).isEqualTo(single.files(""));
        for (var name : single.files("")) {
            assertThat(together.partitionDirectory().resolve(name))
                    .hasBinaryContent(
                            Files.readAllBytes(single.partitionDirectory().resolve(name)));
        }
    }

    @Test
    void keepsOnlyTheBatchesBeforeACorruptOne() {
        var batches = consecutiveBatches(6);
        var corrupt = batches.get(4);
        corrupt.put(corrupt.limit() - 2, (byte) '!');

        try (var fixture = LogFixture.on(root)) {
            var result = append(fixture, batches);

            assertThat(result).isInstanceOf(AppendResult.Rejected.class);
            assertThat(fixture.values(0)).hasSize(4);
        }
    }

    @Test
    void aFullDiskLeavesNoBatchThatOnlyRecoveryFinds() {
        var disk = new SimDisk(1).mount(Path.of("/data"));
        var batches = consecutiveBatches(6);
        int batchBytes = batches.getFirst().remaining();
        try (var fixture = new LogFixture(Path.of("/data"), disk, LogConfig.defaults())) {
            append(fixture, batches.subList(0, 1));
            disk.setFreeBytes(3L * batchBytes + batchBytes / 2);

            assertThatThrownBy(() -> append(fixture, batches.subList(1, 6)))
                    .isInstanceOf(UncheckedIOException.class);
            long endAfterFailure = fixture.log.logEndOffset();
            disk.resetFreeBytes();
            fixture.reopenAfterKill();

            assertThat(endAfterFailure).isEqualTo(4);
            assertThat(fixture.log.logEndOffset()).isEqualTo(4);
        }
    }

    @Test
    void anUnwritableTransactionIndexLosesNoAbortAndDuplicatesNoBatch() throws IOException {
        int transactions = 150; // More than the index keeps in memory.
        var batches = abortedTransactions(transactions);
        try (var fixture = LogFixture.on(root)) {
            append(fixture, batches.subList(0, 1));
            var index = fixture.partitionDirectory().resolve("00000000000000000000.txnindex");
            Files.createSymbolicLink(index, root.resolve("missing/file"));
            assertThatThrownBy(() -> append(fixture, batches.subList(1, batches.size())))
                    .isInstanceOf(UncheckedIOException.class);

            Files.delete(index);
            append(fixture, batches.subList((int) fixture.log.logEndOffset(), batches.size()));

            assertThat(index.resolveSibling("00000000000000000000.log"))
                    .hasSize(batches.stream().mapToInt(ByteBuffer::remaining).sum());
            assertThat(TransactionIndex.decode(ByteBuffer.wrap(Files.readAllBytes(index))))
                    .hasValueSatisfying(aborted -> assertThat(aborted).hasSize(transactions));
        }
    }

    private static List<ByteBuffer> abortedTransactions(int count) {
        var batches = new ArrayList<ByteBuffer>();
        for (int producer = 0; producer < count; producer++) {
            var records = TestBatches.batch().producer(producer, 0, 0).transactional();
            batches.add(records.at(batches.size(), 0).timestamps(START_MS).record("value").build());
            var marker = new TxnEndMarker(producer, (short) 0, 0, false).toBatch(START_MS);
            BatchLayout.putOffsetAndEpoch(marker, marker.position(), batches.size(), 0);
            batches.add(marker);
        }
        return batches;
    }

    private static AppendResult append(LogFixture fixture, List<ByteBuffer> batches) {
        var all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> all.put(batch.duplicate()));
        return fixture.log.append(all.flip(), AppendMode.REPLICA, LEADER_EPOCH, START_MS);
    }

    private static List<ByteBuffer> consecutiveBatches(int count) {
        var batches = new ArrayList<ByteBuffer>();
        for (int offset = 0; offset < count; offset++) {
            batches.add(TestBatches.batch().at(offset, 0).record("value").build());
        }
        return batches;
    }

    private static List<ByteBuffer> batchesWithGapsAndEpochChanges() {
        var random = new Random(1);
        var batches = new ArrayList<ByteBuffer>();
        long offset = 0;
        for (int i = 0; i < 600; i++) {
            int records = random.nextInt(1, 20);
            batches.add(
                    TestBatches.batch()
                            .at(offset, i / 250)
                            .timestamps(START_MS + i + random.nextInt(10))
                            .records(records)
                            .build());
            offset += records + (i % 170 == 169 ? 5 : 0);
        }
        return batches;
    }
}
