package io.moldau.broker.backup.restore;

import static io.moldau.broker.backup.create.BackupFixture.EPOCH;
import static io.moldau.broker.backup.create.BackupFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.create.BackupFixture;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.PreparedSegment;
import io.moldau.broker.tiering.format.SegmentWriter;
import io.moldau.broker.tiering.offline.LogDownload;
import io.moldau.broker.tiering.offline.StoredLog;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.TestLogs;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction is uploaded and aborted. If the log then loses the marker, it continues at the end
/// of the tiered records, and the producer's next marker is a commit.
class LostAbortMarkerTest {
    private static final long PRODUCER = 1;

    @TempDir Path root;
    private final ChunkBuffers buffers = new ChunkBuffers(BackupFixture.PIECE_BYTES);
    private BackupFixture fixture;
    private PartitionLog source;
    private TieredLog tier =
            TieredLog.newBuilder().setTopicId(BackupFixture.TOPIC_ID.toString()).build();

    @BeforeEach
    void open() throws IOException {
        fixture = new BackupFixture(root);
        source = fixture.log(LogConfig.defaults());
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void writeHistory(boolean losesMarker) throws IOException {
        appendPlain();
        appendInTransaction(0, "aborted");
        source.roll();
        endTransaction(1, false);
        uploadClosedSegment();
        if (losesMarker) {
            source.truncateFullyAndStartAt(tier.getEndOffset());
            appendPlain();
        }
        appendInTransaction(1, "committed");
        endTransaction(2, true);
    }

    private void appendPlain() {
        append(source, TestBatches.batch().record(Clock.system().wallMs(), "k", "plain"));
    }

    private void appendInTransaction(int epoch, String value) {
        append(
                source,
                TestBatches.batch()
                        .producer(PRODUCER, epoch, 0)
                        .transactional()
                        .record(Clock.system().wallMs(), "k", value));
    }

    private void endTransaction(int epoch, boolean isCommit) {
        var marker = new TxnEndMarker(PRODUCER, (short) epoch, 0, isCommit);
        source.appendMarker(marker, EPOCH, Clock.system().wallMs());
    }

    private void uploadClosedSegment() throws IOException {
        TestLogs.flush(source);
        var upload =
                new LogTiering(source)
                        .nextUpload(
                                tier.getEndOffset(), source.logEndOffset(), LogTiering.WITHOUT_LAG);
        try {
            var writer = new SegmentWriter(fixture.store.segments(), buffers, 1 << 20);
            var header = new PreparedSegment.Header("orders", EPOCH, tier.getNextNumber(), 0);
            var prepared = writer.prepare(tier, null, header, upload);
            writer.put(tier, prepared, upload);
            tier = TieredLogs.append(tier, prepared.commit());
        } finally {
            upload.records().release();
        }
    }

    private void uploadTheRest() throws IOException {
        source.roll();
        uploadClosedSegment();
    }

    private static void assertOmitsOnlyWithoutMarker(List<String> values, boolean losesMarker) {
        assertThat(values).contains("0=plain", "3=committed");
        assertThat(values.contains("1=aborted")).as("%s", values).isEqualTo(!losesMarker);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRestoreOmitsTheAbortedRecordsIfTheirMarkerIsLost(boolean losesMarker, boolean isAllTiered)
            throws IOException {
        writeHistory(losesMarker);
        if (isAllTiered) {
            uploadTheRest();
        }
        source.advanceLogStart(tier.getEndOffset());
        var backup = fixture.upload(source, null).toBuilder().setStartOffset(0).setTier(tier);
        var restore =
                new LogRestore(
                        new LogObjects(
                                fixture.store,
                                fixture.store.segments(),
                                "orders",
                                backup.build(),
                                List.of()),
                        buffers,
                        new LogRestore.Options(
                                RestoredPartition.getDefaultInstance(), 0, true, 0, true));
        var log = fixture.log(LogConfig.defaults());

        while (restore.step(log) >= 0) {
            assertThat(log.logEndOffset()).isPositive();
        }
        restore.finish(log);

        assertOmitsOnlyWithoutMarker(BackupFixture.values(log), losesMarker);
        assertThat(log.logEndOffset()).isEqualTo(source.logEndOffset());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDownloadOmitsTheAbortedRecordsIfTheirMarkerIsLost(
            boolean losesMarker, @TempDir Path target) throws IOException {
        writeHistory(losesMarker);
        uploadTheRest();

        var stored = new StoredLog("east", "orders", tier, null);
        LogDownload.run(fixture.store.store(), stored, tier, target, _ -> {});

        var values = new ArrayList<String>();
        try (var files = Files.newDirectoryStream(target, "*.log")) {
            for (var file : files) {
                values.addAll(TestBatches.values(ByteBuffer.wrap(Files.readAllBytes(file))));
            }
        }
        assertOmitsOnlyWithoutMarker(values, losesMarker);
    }
}
