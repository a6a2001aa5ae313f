package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The producer state of a log that has corrupt records and no other replica.
class CorruptOnlyCopyTest {
    private static final long ANNA = 100;
    private static final long BERT = 200;
    private static final int MAGIC_BYTE = 16;
    private static final int SEQUENCE_BYTE = 56;

    /// Enough batches that the indexes are written and let recovery skip the corrupt one.
    private static final int FILLERS = 150;

    private final SimDisk disk = new SimDisk(1);
    private final LogFixture fixture =
            new LogFixture(
                    Path.of("/sim/log"),
                    disk,
                    LogConfig.defaults().with("index.interval.bytes", "1"));

    @AfterEach
    void end() {
        fixture.directory().abandon();
    }

    private AppendResult send(long producer, int epoch, int sequence) {
        var batch = TestBatches.batch().producer(producer, epoch, sequence).transactional();
        return fixture.log.append(
                batch.timestamps(fixture.clock.wallMs()).records(1).build(),
                AppendMode.TRANSACTION,
                LogFixture.EPOCH,
                fixture.clock.wallMs());
    }

    private AppendResult sendIdempotent(int sequence) {
        return fixture.append(
                TestBatches.batch()
                        .producer(BERT, 0, sequence)
                        .timestamps(fixture.clock.wallMs())
                        .records(1)
                        .build());
    }

    private void end(long producer, int epoch, boolean commits) {
        var _ =
                fixture.log.appendMarker(
                        new TxnEndMarker(producer, (short) epoch, 1, commits),
                        LogFixture.EPOCH,
                        fixture.clock.wallMs());
    }

    private long position() {
        return fixture.log.segments.sizeBytes();
    }

    private void flushWithFillers() {
        for (int i = 0; i < FILLERS; i++) {
            fixture.append(
                    TestBatches.batch().timestamps(fixture.clock.wallMs() + i).records(1).build());
        }
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
    }

    private void restartWithCorruptBatch(long position) {
        flushWithFillers();
        restartWithFlippedByte(position + SEQUENCE_BYTE);
    }

    private void restartWithFlippedByte(long position) {
        fixture.directory().abandon();
        var segment = fixture.partitionDirectory().resolve("00000000000000000000.log");
        disk.flip(segment, position, 0x40);
        fixture.open();
        fixture.log.setOnlyCopy(true);
        assertThat(fixture.log.recoveryLoss().truncated()).isNull();
    }

    private long stableOffset() {
        return fixture.log.lastStableOffset(fixture.log.logEndOffset());
    }

    @Test
    void transactionBeforeTheCorruptBatchStaysOpenAndCanBeAborted() {
        send(ANNA, 0, 0);
        long corrupt = position();
        sendIdempotent(0);
        restartWithCorruptBatch(corrupt);

        long stableOffset = stableOffset();
        end(ANNA, 0, false);

        assertThat(stableOffset).isZero();
        assertThat(fixture.log.transactions().aborted(0, 1))
                .extracting(AbortedTransaction::producerId)
                .containsExactly(ANNA);
    }

    @Test
    void recoveryIndexesAnUnflushedAbortAfterTheCorruptBatch() {
        send(ANNA, 0, 0);
        long corrupt = position();
        sendIdempotent(0);
        flushWithFillers();
        end(ANNA, 0, false);

        restartWithFlippedByte(corrupt + MAGIC_BYTE);

        assertThat(fixture.log.transactions().aborted(0, 1))
                .extracting(AbortedTransaction::producerId)
                .containsExactly(ANNA);
    }

    @Test
    void transactionAfterTheCorruptBatchStaysOpen() {
        sendIdempotent(0);
        send(ANNA, 0, 0);

        restartWithCorruptBatch(0);

        assertThat(stableOffset()).isEqualTo(1);
    }

    @Test
    void transactionThatEndedAfterTheCorruptBatchIsNotOpen() {
        send(ANNA, 0, 0);
        long corrupt = position();
        sendIdempotent(0);
        end(ANNA, 0, true);

        restartWithCorruptBatch(corrupt);

        assertThat(stableOffset()).isEqualTo(fixture.log.logEndOffset());
    }

    @Test
    void nextEpochDoesNotIncludeTheTransactionWhoseMarkerIsCorrupt() {
        send(ANNA, 0, 0);
        long corrupt = position();
        end(ANNA, 1, true);
        send(ANNA, 1, 0);

        restartWithCorruptBatch(corrupt);

        assertThat(stableOffset()).isEqualTo(2);
    }

    @Test
    void retryOfABatchAfterTheCorruptOneIsADuplicate() {
        sendIdempotent(0);
        sendIdempotent(1);

        restartWithCorruptBatch(0);

        assertThat(sendIdempotent(1)).isInstanceOf(Duplicate.class);
    }

    @Test
    void producerContinuesAfterItsCorruptBatch() {
        sendIdempotent(0);
        long corrupt = position();
        sendIdempotent(1);

        restartWithCorruptBatch(corrupt);

        assertThat(sendIdempotent(2)).isInstanceOf(Appended.class);
    }

    @Test
    void transactionContinuesAfterItsCorruptBatchAndAnotherRestart() {
        send(ANNA, 0, 0);
        send(ANNA, 0, 1);
        long corrupt = position();
        send(ANNA, 0, 2);
        restartWithCorruptBatch(corrupt);
        var _ = stableOffset();

        fixture.close();
        fixture.open();
        fixture.log.setOnlyCopy(true);

        assertThat(send(ANNA, 0, 3)).isInstanceOf(Appended.class);
        assertThat(stableOffset()).isZero();
    }
}
