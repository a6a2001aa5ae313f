package io.moldau.broker.backup.restore;

import static io.moldau.broker.backup.create.BackupFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.backup.create.BackupFixture;
import io.moldau.broker.backup.format.BackupException;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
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
        return hasTimes
                ? backup
                : backup.clearFirstTimestampMs().clearMaxTimestampsMs().clearFirstCommitsMs();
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
        commit(log, epoch, 0, timeMs);
    }

    private static void commit(PartitionLog log, int epoch, long decidedMs, long timeMs) {
        log.appendMarker(
                new TxnEndMarker(1, (short) epoch, 0, true, decidedMs),
                BackupFixture.EPOCH,
                timeMs);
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

    @Test
    void markersThatAreHoursApartAreMatched() throws IOException {
        begunMs = 20_000_000;
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, 1, 10_010);
        append(right, 500, 500);
        commit(right, 1, 15_000_000);

        assertThat(until(9_000_000, upload(left, true), upload(right, true)).tornCommits(9_000_000))
                .extracting(Marker::partition)
                .containsExactly(0);
    }

    /// The right marker ends the first or the second transaction of the left partition.
    @Test
    void markersThatCannotBeMatchedAreRejected() throws IOException {
        write(left, 0, 1_000);
        write(right, 0, 1_000);
        commit(left, 0, 10_010);
        write(left, 1, 1_000);
        commit(right, 0, 40_000);
        commit(left, 0, 40_010);
        var content = until(30_000, upload(left, true), upload(right, true));

        assertThatThrownBy(() -> content.tornCommits(30_000))
                .hasMessageContainingAll("offset 1 of orders-0", "offset 1 of orders-1", "--until");
    }

    @Test
    void theDecisionTellsTheTransactionsOfOneEpochApart() throws IOException {
        write(left, 0, 1_000);
        write(right, 0, 1_000);
        commit(left, 0, 10_000, 10_000);
        commit(right, 0, 10_000, 10_005);
        write(left, 1, 1_000);
        write(right, 1, 1_000);
        commit(left, 0, 10_006, 10_006);
        commit(right, 0, 10_006, 40_000);
        write(left, 2, 1_000);
        commit(left, 0, 40_001, 40_001);

        assertThat(until(30_000, upload(left, true), upload(right, true)).tornCommits(30_000))
                .extracting(Marker::partition, Marker::offset)
                .containsExactly(tuple(0, 3L));
    }

    @Test
    void oldMarkersAroundALongPauseAreRestored() throws IOException {
        begunMs = 20_000_000;
        for (var log : List.of(left, right)) {
            write(log, 0, 10_000);
            commit(log, 0, 10_010);
            write(log, 1, 9_000_000);
            commit(log, 0, 9_000_010);
        }

        assertThat(until(30_000, upload(left, false), upload(right, false)).tornCommits(30_000))
                .isEmpty();
    }

    @Test
    void laterPiecesWithoutEarlierCommitsAreNotRead() throws IOException {
        begunMs = 20_000_000;
        append(left, 500, 500);
        write(left, 0, 9_000_000);
        commit(left, 0, 9_000_000, 9_000_000);
        var backup = fixture.upload(left, fixture.upload(left, null));
        var key = fixture.store.keys().piece(backup, backup.getPiecesList().getLast());
        Files.delete(root.resolve("store").resolve(key));

        assertThat(until(1_010, backup.toBuilder(), upload(right, true)).tornCommits(1_010))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 10000", "1, 10000", "1, 0"})
    void aCommitThatTheLimitSeparatesFromAnotherIsTorn(int markerEpoch, long decidedMs)
            throws IOException {
        write(left, 0, 10_000);
        write(right, 0, 10_000);
        commit(left, markerEpoch, decidedMs, 10_010);
        commit(right, markerEpoch, decidedMs, 40_000);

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
        commit(left, 0, 10_005, 10_010);
        var pending =
                upload(right, true)
                        .addCommitted(
                                CommittedTransaction.newBuilder()
                                        .setProducerId(1)
                                        .setDecidedMs(10_005));

        assertThat(until(30_000, upload(left, true), pending).tornCommits(30_000))
                .extracting(Marker::partition)
                .containsExactly(0);
    }

    enum Markers {
        DECIDED,
        DECIDED_WITH_EPOCHS,
        OLD_WITH_EPOCHS,
        OLD,
        SOME_REPLACED
    }

    /// Markers are delayed by up to hours, and records are dated in the past or the future. The
    /// clocks of the coordinator and the leaders differ, by more if the markers have the decision.
    @ParameterizedTest
    @EnumSource
    void eachTransactionIsRestoredEverywhereOrNowhere(Markers kind) throws IOException {
        var random = new Random(kind.name().hashCode());
        var logs = List.of(left, right, fixture.log(LogConfig.defaults()));
        boolean hasEpochs = kind.name().endsWith("EPOCHS");
        boolean isOld = kind.name().startsWith("OLD");
        int skewMs = kind.name().startsWith("DECIDED") ? 600_000 : 20_000;
        long[] clocksMs = random.longs(logs.size(), -skewMs, skewMs).toArray();
        int[] sequences = new int[logs.size()];
        var transactions = new ArrayList<Map<Integer, Long>>();
        var limitsMs = new ArrayList<Long>();
        long nowMs = 10_000_000;
        for (int i = 0; i < 150; i++) {
            long decidedMs = nowMs + 1;
            var offsets = new TreeMap<Integer, Long>();
            for (int partition = 0; partition < logs.size(); partition++) {
                if (random.nextInt(3) > 0) {
                    var log = logs.get(partition);
                    append(
                            log,
                            TestBatches.batch()
                                    .producer(
                                            1,
                                            hasEpochs ? i : 0,
                                            hasEpochs ? 0 : sequences[partition]++)
                                    .transactional()
                                    .record(
                                            decidedMs + random.nextInt(-9_000_000, 1_000_000),
                                            "k",
                                            "v"));
                    long writtenMs =
                            decidedMs + random.nextInt(random.nextInt(8) == 0 ? 9_000_000 : 5);
                    boolean isReplaced = kind == Markers.SOME_REPLACED && random.nextInt(20) == 0;
                    offsets.put(partition, log.logEndOffset());
                    commit(
                            log,
                            hasEpochs ? i + 1 : 0,
                            isOld || isReplaced ? 0 : decidedMs,
                            writtenMs + clocksMs[partition]);
                    limitsMs.add(writtenMs + clocksMs[partition] - random.nextInt(2));
                    nowMs = Math.max(nowMs, writtenMs);
                }
            }
            transactions.add(offsets);
        }
        begunMs = Long.MAX_VALUE / 2;
        var backups = new LogBackup.Builder[logs.size()];
        for (int i = 0; i < backups.length; i++) {
            backups[i] = fixture.upload(logs.get(i), null, i).toBuilder();
        }

        int tornCount = 0;
        int rejections = 0;
        for (int i = 0; i < limitsMs.size(); i += 3) {
            var content = until(limitsMs.get(i), backups);
            try {
                var torn = content.tornCommits(limitsMs.get(i));
                transactions.forEach(offsets -> assertWhole(content, torn, offsets));
                tornCount += torn.size();
            } catch (BackupException _) {
                rejections++;
            }
        }

        assertThat(tornCount > 0).isEqualTo(kind != Markers.OLD);
        assertThat(rejections > 0).isEqualTo(kind == Markers.OLD || kind == Markers.SOME_REPLACED);
    }

    /// Also asserts that a transaction is not aborted if all of its markers are restored.
    ///
    /// @param offsets those of the transaction's markers, by partition
    private static void assertWhole(
            TopicContent content, List<Marker> torn, Map<Integer, Long> offsets) {
        var restored = new TreeMap<>(offsets);
        restored.entrySet()
                .removeIf(
                        each -> each.getValue() >= content.spans().get(each.getKey()).endOffset());
        var committed = new TreeMap<>(restored);
        torn.forEach(marker -> committed.remove(marker.partition(), marker.offset()));
        assertThat(committed).isEqualTo(restored.equals(offsets) ? offsets : Map.of());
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
