package io.moldau.log.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The journal on a real file system. `JournalHistoriesTest` has the faults.
class JournalTest implements Clock {
    private static final Uuid TOPIC_ID = new Uuid(7, 11);

    @TempDir private Path root;
    private LogDirectory directory;
    private long nowMs = 1_700_000_000_000L;
    private int syncs;
    private boolean canStartThread = true;

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNanos() {
        return nowMs * 1_000_000;
    }

    @BeforeEach
    void start() {
        Assumptions.assumeFalse(Disk.system().isInMemory(root), "tmpfs has no journal");
        directory = LogDirectory.open(root, this, 64);
        directory.journal().enable(this::execute, (_, _) -> syncs++);
    }

    private void execute(Runnable task) {
        if (!canStartThread) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        task.run();
    }

    @AfterEach
    void stop() {
        if (directory != null) {
            directory.close();
        }
    }

    private PartitionLog open(int partition) {
        return directory.openLog(
                new TopicPartition("t", partition), TOPIC_ID, LogConfig.defaults());
    }

    /// Returns a log with one record that was flushed in place.
    private PartitionLog flushedLog(int partition) {
        var log = open(partition);
        append(log, "first");
        var ticket = log.beginFlush();
        ticket.sync();
        log.completeFlush(ticket);
        return log;
    }

    private void append(PartitionLog log, String value) {
        var batch = TestBatches.batch().timestamps(nowMs).record(value).build();
        log.append(batch, AppendMode.CLIENT, 0, nowMs);
    }

    private void appendAndSync(List<PartitionLog> logs, String value) {
        var entries = new ArrayList<JournalEntry>();
        for (var log : logs) {
            append(log, value);
            entries.add(log.journaling().nextEntry(false));
        }
        directory.journal().submit(entries, () -> {});
        for (int i = 0; i < logs.size(); i++) {
            logs.get(i).journaling().complete(entries.get(i));
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (var all = Files.walk(root)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static void truncate(Path file, long size) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    private void corruptFrame(int number) throws IOException {
        try (var channel =
                FileChannel.open(files(".journal").getFirst(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(8), (long) number * JournalFormat.BLOCK_BYTES + 24L);
        }
    }

    /// Leaves a killed directory whose log has lost the two records that are in the journal.
    private void loseTwoJournaledRecords() throws IOException {
        var log = flushedLog(0);
        long flushedBytes = log.sizeBytes();
        appendAndSync(List.of(log), "second");
        appendAndSync(List.of(log), "third");
        directory.abandon();
        truncate(files(".log").getFirst(), flushedBytes);
    }

    @Test
    void oneSyncServesManyLogs() {
        var logs = IntStream.range(0, 20).mapToObj(this::flushedLog).toList();

        appendAndSync(logs, "second");

        assertThat(syncs).isOne();
        assertThat(logs).allMatch(log -> log.durableEndOffset() == 2 && log.recoveryPoint() == 1);
    }

    @Test
    void onlyAFlushOfTheLogMakesUpForAFailedEntry() {
        // given
        var log = flushedLog(0);
        appendAndSync(List.of(log), "second");
        var earlier = log.beginFlush();
        append(log, "third");
        log.journaling().nextEntry(true).fail();

        // when
        earlier.sync();
        log.completeFlush(earlier);

        // then
        assertThat(log.durableEndOffset()).isEqualTo(2);
        assertThat(log.journaling().hasSubmittedAll()).isFalse();
    }

    @Test
    void aLargeAppendIsLeftToAFlushInPlace() {
        var log = flushedLog(0);

        append(log, "x".repeat(JournalLimits.DEFAULTS.entryBytesMax()));

        assertThat(log.journaling().nextEntry(false)).isNull();
    }

    @Test
    void theNextStartRestoresTheSegmentAndDeletesTheJournal() throws IOException {
        loseTwoJournaledRecords();

        start();

        assertThat(open(0).durableEndOffset()).isEqualTo(3);
        assertThat(directory.journal().wasIntact()).isTrue();
        assertThat(files(".journal")).isEmpty();
    }

    @Test
    void anInvalidLastFrameIsATornWrite() throws IOException {
        loseTwoJournaledRecords();
        corruptFrame(1);

        start();

        assertThat(open(0).logEndOffset()).isEqualTo(2);
        assertThat(directory.journal().wasIntact()).isTrue();
    }

    @Test
    void anInvalidFrameBeforeAValidOneIsCorruption() throws IOException {
        loseTwoJournaledRecords();
        corruptFrame(0);

        start();

        assertThat(open(0).logEndOffset()).isOne();
        assertThat(directory.journal().wasIntact()).isFalse();
    }

    @Test
    void corruptionIsReportedAtEachStartUntilItIsHandled() throws IOException {
        loseTwoJournaledRecords();
        corruptFrame(0);
        start();
        directory.abandon();

        start();
        boolean wasIntact = directory.journal().wasIntact();
        directory.journal().onLossHandled();
        directory.abandon();
        start();

        assertThat(wasIntact).isFalse();
        assertThat(directory.journal().wasIntact()).isTrue();
    }

    @Test
    void aReplayDoesNotWriteThroughAHardLink(@TempDir Path other) throws IOException {
        loseTwoJournaledRecords();
        var link = Files.createLink(other.resolve("copy"), files(".log").getFirst());
        long size = Files.size(link);

        start();

        assertThat(open(0).logEndOffset()).isEqualTo(3);
        assertThat(link).hasSize(size);
    }

    @Test
    void aCleanShutdownLeavesOnlyTheSegments() throws IOException {
        appendAndSync(List.of(flushedLog(0)), "second");

        directory.close();

        assertThat(files(".journal")).isEmpty();
        assertThat(files(".journaled")).isEmpty();
        start();
        assertThat(directory.cleanShutdown()).isTrue();
        assertThat(open(0).logEndOffset()).isEqualTo(2);
    }

    @Test
    void theCopyOfARecordIsRemovedAfterTheAgeLimit() throws IOException {
        var log = flushedLog(0);
        appendAndSync(List.of(log), "a secret");
        assertThat(journalText()).contains("a secret");

        nowMs += JournalLimits.DEFAULTS.ageMsMax() + 1;
        directory.maintainJournal();
        appendAndSync(List.of(log), "later");

        assertThat(journalText()).doesNotContain("a secret").contains("later");
    }

    @Test
    void anAbandonedLogThatIsNeverOpenedAgainDoesNotKeepItsCopies() throws IOException {
        var log = flushedLog(0);
        appendAndSync(List.of(log), "a secret");
        directory.abandonLog(log);
        directory.maintainJournal();

        nowMs += JournalLimits.DEFAULTS.ageMsMax() + 1;
        directory.maintainJournal();

        assertThat(journalText()).doesNotContain("a secret");
    }

    @Test
    void theRecoveryPointOfAQuietLogBecomesOld() {
        var log = flushedLog(0);
        appendAndSync(List.of(log), "second");
        assertThat(log.hasOldRecoveryPoint()).isFalse();

        nowMs += JournalLimits.DEFAULTS.ageMsMax();

        assertThat(log.hasOldRecoveryPoint()).isTrue();
    }

    @Test
    void entriesAreWrittenAfterTheThreadHasFailedToStart() {
        var log = flushedLog(0);
        appendAndSync(List.of(log), "second");
        canStartThread = false;
        assertThatThrownBy(() -> appendAndSync(List.of(log), "third"))
                .isInstanceOf(OutOfMemoryError.class);
        canStartThread = true;

        directory.maintainJournal();

        assertThat(syncs).isEqualTo(2);
    }

    private String journalText() throws IOException {
        var text = new StringBuilder();
        for (var file : files(".journal")) {
            text.append(Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", ""));
        }
        return text.toString();
    }
}
