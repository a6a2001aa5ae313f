package io.moldau.broker.backup.restore;

import static io.moldau.broker.backup.create.BackupFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.moldau.broker.backup.create.BackupFixture;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.directory.StagedLog;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.proto.backup.CommittedTransaction;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRestoreTest {
    private static final TopicPartition NAME = new TopicPartition("restored", 0);
    private static final long CUT_MS = 5_000;

    @TempDir Path root;
    private BackupFixture fixture;
    private PartitionLog source;

    @BeforeEach
    void open() throws IOException {
        fixture = new BackupFixture(root);
        source = fixture.log(BackupFixture.compacted());
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// Stages the log, kills the process, and opens the log from the trash.
    private PartitionLog restore(LogBackup backup, long untilMs, boolean keepsProducers)
            throws IOException {
        return restore(backup, RestoredPartition.newBuilder(), untilMs, keepsProducers);
    }

    private PartitionLog restore(
            LogBackup backup, RestoredPartition.Builder plan, long untilMs, boolean keepsProducers)
            throws IOException {
        var directory = fixture.directory("target");
        var staged = new StagedLog(directory, NAME, BackupFixture.TOPIC_ID, LogConfig.defaults());
        var restore =
                new LogRestore(
                        new LogObjects(
                                fixture.store,
                                fixture.store.segments(),
                                NAME.topic(),
                                backup,
                                plan.getSkippedList()),
                        new ChunkBuffers(BackupFixture.PIECE_BYTES),
                        new LogRestore.Options(plan.build(), untilMs, true, CUT_MS, true));
        while (restore.step(staged.log()) >= 0) {
            assertThat(directory.trash().entries()).isEmpty();
        }
        restore.finish(staged.log());
        staged.complete(1, keepsProducers);
        directory.abandon();
        return fixture.directory("target")
                .openLog(NAME, BackupFixture.TOPIC_ID, LogConfig.defaults());
    }

    private static TestBatches batchOf(long producerId) {
        return TestBatches.batch()
                .producer(producerId, 0, 0)
                .record(Clock.system().wallMs(), "k", "v");
    }

    private static List<Long> abortedProducers(PartitionLog log) {
        var read = log.read(0, log.logEndOffset(), 1 << 20, true);
        read.slice().release();
        return log.transactions().abortedIn(read, log.logEndOffset()).stream()
                .map(AbortedTransaction::producerId)
                .toList();
    }

    /// A leader sends this offset to its followers with every update.
    @Test
    void theExpiredOffsetOfCompactionIsKept() throws IOException {
        append(source, 30, 30);
        var backup = fixture.upload(source, null).toBuilder().setExpiredOffset(12);

        var log = restore(backup.build(), 0, false);

        assertThat(log.cleaning().expiredUpTo()).isEqualTo(12);
    }

    @Test
    void theRecordsKeepTheirOffsetsAndAreCommitted() throws IOException {
        append(source, 300, 300);
        source.advanceLogStart(42);

        var log = restore(fixture.upload(source, null), 0, true);

        assertThat(BackupFixture.values(log)).hasSize(258).isEqualTo(BackupFixture.values(source));
        assertThat(log.logStartOffset()).isEqualTo(42);
        assertThat(log.highWatermark()).isEqualTo(300);
    }

    @Test
    void aCompactedLogKeepsItsGapsAndItsEnd() throws IOException {
        append(source, 100, 5);
        BackupFixture.compact(source);

        var log =
                restore(
                        fixture.upload(source, null).toBuilder().setEndOffset(120).build(),
                        0,
                        true);

        assertThat(BackupFixture.values(log)).hasSize(5).isEqualTo(BackupFixture.values(source));
        assertThat(log.logEndOffset()).isEqualTo(120);
    }

    @Test
    void onlyTheTransactionsThatWereCommittedAtTheCutAreCommitted() throws IOException {
        append(source, batchOf(1).transactional());
        append(source, batchOf(2).transactional());
        append(source, batchOf(3).transactional());
        var backup =
                fixture.upload(source, null).toBuilder()
                        .addCommitted(
                                CommittedTransaction.newBuilder()
                                        .setProducerId(2)
                                        .setMarkerEpoch(1))
                        .addCommitted(
                                CommittedTransaction.newBuilder()
                                        .setProducerId(3)
                                        .setProducerEpoch(7));

        var log = restore(backup.build(), 0, true);

        assertThat(log.lastStableOffset(log.highWatermark())).isEqualTo(6);
        assertThat(abortedProducers(log)).containsExactly(1L, 3L);
    }

    @Test
    void aTimeLimitEndsTheLogAndAbortsWhatIsOpenThen() throws IOException {
        append(
                source,
                TestBatches.batch().producer(1, 0, 0).transactional().record(1_000, "k", "v"));
        append(source, 300, 300);
        var backup =
                fixture.upload(source, null).toBuilder()
                        .addCommitted(CommittedTransaction.newBuilder().setProducerId(1));

        var log = restore(backup.build(), 1_150, true);

        assertThat(BackupFixture.values(log)).contains("150=v150").doesNotContain("151=v151");
        assertThat(log.logEndOffset()).isEqualTo(152);
        assertThat(abortedProducers(log)).containsExactly(1L);
    }

    @Test
    void aSkippedRangeKeepsTheLaterOffsetsAndAbortsWhatWasOpenBeforeIt() throws IOException {
        append(source, batchOf(1).transactional());
        append(source, 300, 300);
        source.appendMarker(new TxnEndMarker(1, (short) 0, 0, true), BackupFixture.EPOCH, CUT_MS);
        var backup = fixture.upload(source, null);
        var lost = backup.getPieces(1);
        Files.delete(root.resolve("store").resolve(fixture.store.keys().piece(backup, lost)));
        var range = LogObjects.range(lost.getStartOffset(), lost.getEndOffset());

        var log = restore(backup, RestoredPartition.newBuilder().addSkipped(range), 0, true);

        assertThat(BackupFixture.values(log))
                .contains("1=v1", "%1$s=v%1$s".formatted(lost.getEndOffset()), "300=v300")
                .doesNotContain("%1$s=v%1$s".formatted(lost.getEndOffset() - 1));
        assertThat(log.logEndOffset()).isEqualTo(302);
        assertThat(abortedProducers(log)).containsExactly(1L);
    }

    @Test
    void aTornCommitBecomesAnAbort() throws IOException {
        for (long producerId = 1; producerId <= 3; producerId++) {
            append(source, batchOf(producerId).transactional());
            source.appendMarker(
                    new TxnEndMarker(producerId, (short) 1, 0, true), BackupFixture.EPOCH, CUT_MS);
        }
        var plan = RestoredPartition.newBuilder().addAbortedOffsets(3).setEndOffset(6);

        var log = restore(fixture.upload(source, null), plan, 1, true);

        assertThat(log.logEndOffset()).isEqualTo(6);
        assertThat(abortedProducers(log)).containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 2", "false, 2"})
    void producersAreKeptForAClusterAndForgottenForATopic(boolean isCluster, long startOffset)
            throws IOException {
        append(source, batchOf(1));
        append(source, batchOf(2));
        var producers =
                new LogTiering(source).producerStateBelow(startOffset, Clock.system().wallMs());
        source.advanceLogStart(startOffset);
        var backup =
                fixture.upload(source, null).toBuilder()
                        .setProducers(ByteString.copyFrom(producers));

        var log = restore(backup.build(), 0, isCluster);

        assertThat(log.activeProducers()).hasSize(isCluster ? 2 : 0);
    }

    @Test
    void aChangedByteIsNamed() throws IOException {
        append(source, 10, 10);
        var backup = fixture.upload(source, null);
        var key = fixture.store.keys().piece(backup, backup.getPieces(0));
        var file = root.resolve("store").resolve(key);
        byte[] bytes = Files.readAllBytes(file);
        bytes[7] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> restore(backup, 0, true))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining(key + " does not match its checksum");
    }

    @Test
    void theRemedyForAMissingTieredSegmentDeletesNoRecords() {
        var segment = RemoteSegment.newBuilder().setEndOffset(10).setIndexBytes(10).build();
        var tier = TieredLog.newBuilder().setTopicId(BackupFixture.TOPIC_ID.toString()).build();

        assertThatThrownBy(() -> fixture.store.segments().index(tier, segment))
                .matches(BackupException::isPermanent)
                .hasMessageEndingWith("or use another backup.")
                .hasMessageNotContaining("DeleteRecords");
    }
}
