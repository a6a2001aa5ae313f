package io.moldau.broker.backup.restore;

import static io.moldau.broker.backup.create.BackupFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.create.BackupFixture;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.restore.TransactionSplit.Marker;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.CommittedTransaction;
import io.moldau.proto.backup.LogBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A backup without recorded times stands for one of an earlier release.
class TopicContentTest {
    private long begunMs = 100_000;

    @TempDir Path root;
    private BackupFixture fixture;
    private PartitionLog left;
    private PartitionLog right;

    @BeforeEach
    void open() throws IOException {
        fixture = new BackupFixture(root);
        left = fixture.log(LogConfig.defaults());
        right = fixture.log(LogConfig.defaults());
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private LogBackup.Builder upload(PartitionLog log, boolean hasTimes) throws IOException {
        var backup = fixture.upload(log, null, log == left ? 0 : 1).toBuilder();
        return hasTimes ? backup : backup.clearFirstTimestampMs().clearMaxTimestampsMs();
    }

    private TopicContent until(long untilMs, LogBackup.Builder... logs) throws IOException {
        var reader = new PartReader(untilMs);
        var spans = new ArrayList<LogSpan>();
        for (var log : logs) {
            var objects =
                    new LogObjects(
                            fixture.store,
                            fixture.store.segments(),
                            "orders",
                            log.build(),
                            List.of());
            spans.add(LogSpan.of(objects, reader, begunMs));
        }
        var manifest = Backup.newBuilder().setBegunMs(begunMs).build();
        return new TopicContent(
                new StoredBackup(fixture.store, manifest, new MetadataState(), new TreeMap<>()),
                new TopicImage(BackupFixture.TOPIC_ID, "orders", List.of()),
                spans);
    }

    private static void write(PartitionLog log, int sequence, long timeMs) {
        append(
                log,
                TestBatches.batch()
                        .producer(1, 0, sequence)
                        .transactional()
                        .record(timeMs, "k", "v"));
    }

    private static void commit(PartitionLog log, int epoch, long timeMs) {
        log.appendMarker(new TxnEndMarker(1, (short) epoch, 0, true), BackupFixture.EPOCH, timeMs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFirstRecordAndTheEndAreFoundWithAndWithoutRecordedTimes(boolean hasTimes)
            throws IOException {
        append(left, 500, 500);
        left.advanceLogStart(42);
        var backup = upload(left, hasTimes);

        assertThat(until(0, backup).firstTimeMs()).isEqualTo(1_042);
        assertThat(until(1_041, backup).hasRecords()).isFalse();
        assertThat(until(1_042, backup).hasRecords()).isTrue();
        assertThat(until(1_400, backup).spans().getFirst().endOffset()).isEqualTo(401);
    }

    @Test
    void theNextBackupKeepsTheTimesOfThePiecesThatItShares() throws IOException {
        append(left, 500, 500);
        var first = fixture.upload(left, null);
        append(left, 10, 10);

        var next = fixture.upload(left, first);

        assertThat(next.getPiecesList())
                .hasSizeGreaterThan(2)
                .allSatisfy(piece ->
                        assertThat(next.getMaxTimestampsMsMap())
                                .containsEntry(piece.getEndOffset(), 999 + piece.getEndOffset()));
    }

    @ParameterizedTest
    @CsvSource({"0, 30000, true", "1, 30000, false", "0, 40000, false"})
    void aMatchOfMarkersThatCanFailIsReported(int markerEpoch, long untilMs, boolean isUncertain)
            throws IOException {
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, markerEpoch, 10_010);
        commit(right, markerEpoch, 40_000);

        var content = until(untilMs, upload(left, true), upload(right, true));

        assertThat(content.mayMissTornCommits(untilMs)).isEqualTo(isUncertain);
    }

    @Test
    void aTransactionThatIsOlderThanTheSearchIsReported() throws IOException {
        begunMs = 1_000_000;
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, 1, 10_010);
        commit(right, 1, 400_000);

        assertThat(
                        until(350_000, upload(left, true), upload(right, true))
                                .mayMissTornCommits(350_000))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCommitThatTheLimitSeparatesFromAnotherIsTorn(int markerEpoch) throws IOException {
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, markerEpoch, 10_010);
        commit(right, markerEpoch, 40_000);

        for (boolean hasTimes : List.of(true, false)) {
            var content = until(30_000, upload(left, hasTimes), upload(right, hasTimes));

            assertThat(content.tornCommits(30_000))
                    .extracting(Marker::partition)
                    .containsExactly(0);
        }
        assertThat(until(40_000, upload(left, true), upload(right, true)).tornCommits(40_000))
                .isEmpty();
    }

    @Test
    void aCommitWhoseOtherMarkerTheBackupLacksIsTorn() throws IOException {
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, 0, 10_010);
        var pending =
                upload(right, true)
                        .addCommitted(CommittedTransaction.newBuilder().setProducerId(1));

        assertThat(until(30_000, upload(left, true), pending).tornCommits(30_000))
                .extracting(Marker::partition)
                .containsExactly(0);
    }

    @Test
    void aMarkerOfTheTimeIncludesTheRecordsWithLaterTimestampsBeforeIt() throws IOException {
        write(left, 0, 90_000);
        commit(left, 0, 10_010);
        write(left, 1, 50_000);
        commit(left, 0, 50_010);

        assertThat(until(30_000, upload(left, true)).spans().getFirst().endOffset()).isEqualTo(2);
    }
}
