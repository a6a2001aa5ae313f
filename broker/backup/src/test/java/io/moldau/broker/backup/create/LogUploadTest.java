package io.moldau.broker.backup.create;

import static io.moldau.broker.backup.create.BackupFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.LogCut;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TestBatches;
import io.moldau.proto.backup.LogBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogUploadTest {
    private static final int UNIQUE = Integer.MAX_VALUE;

    @TempDir Path root;
    private BackupFixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new BackupFixture(root);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private PartitionLog log(int batches, int batchesPerSegment) {
        var log = fixture.log(LogConfig.defaults());
        for (int i = 0; i < batches; i += batchesPerSegment) {
            log.roll();
            append(log, Math.min(batchesPerSegment, batches - i), UNIQUE);
        }
        return log;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 70})
    void aSecondBackupUploadsOnlyNewBytesWhereverTheReplicaHasRolled(int batchesPerSegment)
            throws IOException {
        var first = log(300, 100);
        var base = fixture.upload(first, null);
        var second = log(320, batchesPerSegment);

        var backup = fixture.upload(second, base);

        assertThat(fixture.uploadedBytes).isEqualTo(second.sizeBytes() - first.sizeBytes());
        assertThat(fixture.values(backup)).isEqualTo(BackupFixture.values(second));
    }

    @Test
    void aLogWithOtherRecordsSharesNothing() throws IOException {
        var base = fixture.upload(log(300, 100), null);
        var other = fixture.log(LogConfig.defaults());
        append(other, 300, 7);

        var backup = fixture.upload(other, base);

        assertThat(fixture.uploadedBytes).isEqualTo(other.sizeBytes());
        assertThat(fixture.values(backup)).isEqualTo(BackupFixture.values(other));
    }

    @Test
    void afterCompactionOnlyTheChangedPiecesAreUploaded() throws IOException {
        var log = fixture.log(BackupFixture.compacted());
        append(log, 50, 5);
        append(log, 500, UNIQUE);
        var base = fixture.upload(log, null);
        BackupFixture.compact(log);

        var backup = fixture.upload(log, base);

        assertThat(fixture.uploadedBytes).isBetween(1L, (long) BackupFixture.PIECE_BYTES);
        assertThat(fixture.values(backup)).hasSize(505).isEqualTo(BackupFixture.values(log));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsBelowTheStartOffsetAreNotShared(boolean isWithinBatch) throws IOException {
        var log = log(10, 100);
        append(log, TestBatches.batch().record(1, "k", "deleted").record(1, "k", "kept"));
        append(log, 300, UNIQUE);
        var base = fixture.upload(log, null);
        int start = isWithinBatch ? 11 : 12;
        var expected = BackupFixture.values(log).subList(start, 312);
        log.advanceLogStart(start);

        var backup = fixture.upload(log, base);

        assertThat(fixture.uploadedBytes).isBetween(1L, (long) BackupFixture.PIECE_BYTES);
        assertThat(fixture.values(backup)).isEqualTo(expected);
        assertThat(fixture.upload(log, backup)).isEqualTo(backup);
    }

    @Test
    void smallPiecesAtTheEndAreMerged() throws IOException {
        var log = log(100, 100);
        LogBackup backup = null;

        for (int i = 0; i < 10; i++) {
            append(log, 1, UNIQUE);
            backup = fixture.upload(log, backup);
        }

        assertThat(backup.getPiecesCount()).isEqualTo(2);
        assertThat(fixture.values(backup)).isEqualTo(BackupFixture.values(log));
    }

    @Test
    void aRetryReusesThePiecesOfTheFailedAttempt() throws IOException {
        var log = log(300, 100);
        fixture.upload(log, null);

        var backup = fixture.upload(LogCut.of(log, 0), null, 0);

        assertThat(fixture.uploadedBytes).isZero();
        assertThat(fixture.values(backup)).isEqualTo(BackupFixture.values(log));
    }

    /// The positions are in the base offset, the length, the leader epoch and the record.
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 66})
    void corruptRecordsAreRejected(int position) throws IOException {
        var cut = LogCut.of(log(20, 10), 0);
        var segment = root.resolve("node0/orders-0/00000000000000000010.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[position] ^= 1;
        Files.write(segment, bytes);

        assertThatThrownBy(() -> fixture.upload(cut, null, 0))
                .isInstanceOf(LogUpload.LocalFailure.class)
                .hasMessageContaining("offset 10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention", "DeleteRecords", "compaction"})
    void recordsThatAreRemovedAfterTheCutAreUploaded(String cause) throws IOException {
        var log =
                fixture.log(
                        cause.equals("compaction")
                                ? BackupFixture.compacted()
                                : LogConfig.defaults().with("retention.bytes", "1"));
        append(log, 100, 5);
        log.roll();
        append(log, 10, 5);
        var expected = BackupFixture.values(log);
        var cut = LogCut.of(log, 0);
        switch (cause) {
            case "retention" -> log.applyRetention(Clock.system().wallMs(), log.logEndOffset());
            case "DeleteRecords" -> log.advanceLogStart(105);
            default -> BackupFixture.compact(log);
        }
        fixture.sweep();

        var backup = fixture.upload(cut, null, 0);

        assertThat(BackupFixture.values(log)).hasSizeLessThanOrEqualTo(10);
        assertThat(fixture.values(backup)).isEqualTo(expected);
    }
}
