package io.moldau.chaos.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class LogContentCacheTest {
    private static final Path ROOT = Path.of("/logs");
    private static final Path FILE = ROOT.resolve("orders-0/00000000000000000000.log");
    private static final int LAST_BYTE_OF_OFFSET = 7;
    private static final int LAST_BYTE_OF_OFFSET_DELTA = 26;

    private final SimDisk disk = new SimDisk(1);
    private final LogDirectory directory = LogDirectory.open(ROOT, disk, Clock.system(), 4);
    private final PartitionLog log = logIn(directory);

    private static PartitionLog logIn(LogDirectory directory) {
        return directory.openLog(
                new TopicPartition("orders", 0), new Uuid(7, 7), LogConfig.defaults());
    }

    /// Appends a batch of at least two records, and returns its record count.
    private int append(long from) {
        long first =
                LongStream.iterate(from, record -> record + 1)
                        .filter(record -> SimBatches.recordCountFor(record) > 1)
                        .findFirst()
                        .orElseThrow();
        log.append(SimBatches.of(first, false), AppendMode.CLIENT, 0, 1_000);
        return SimBatches.recordCountFor(first);
    }

    /// Regression test for seed 51000550. Without the check, the batch's second record would be
    /// read at the first record's offset.
    @Test
    void rejectsBatchWhoseBaseOffsetIsCorruptedDownwards() {
        // given
        int second = append(100);
        int bytes = (int) disk.size(FILE);
        append(200);
        append(300);

        // when
        disk.flip(FILE, bytes + LAST_BYTE_OF_OFFSET, second ^ (second - 1));
        var cache = new LogContentCache();
        cache.catchUp(log);

        // then
        assertThat(cache.record(second)).isEqualTo(LogContentCache.UNREADABLE);
        assertThat(cache.end()).isEqualTo(log.logEndOffset());
    }

    /// Regression test for seed 1225001662. After an unreadable batch, the expected base offset of
    /// the next batch is unknown.
    @Test
    void rejectsCorruptBaseOffsetAfterAnotherCorruptBatch() {
        // given
        int second = append(100);
        int bytes = (int) disk.size(FILE);
        append(200);
        append(300);
        directory.closeOn(Runnable::run);
        var reopened = logIn(LogDirectory.open(ROOT, disk, Clock.system(), 4));

        // when
        disk.flip(FILE, LAST_BYTE_OF_OFFSET_DELTA, (second - 1) ^ second);
        disk.flip(FILE, bytes + LAST_BYTE_OF_OFFSET, second ^ (second + 1));
        var cache = new LogContentCache();
        cache.catchUp(reopened);

        // then
        assertThat(cache.record(second + 1)).isEqualTo(LogContentCache.UNREADABLE);
    }

    /// Regression test for seed 1225079853.
    @Test
    void rereadsRecordsAfterTheCorruptBatchIsDeleted() {
        // given
        log.reconfigure(LogConfig.defaults().with("segment.bytes", "150"));
        int second = append(100);
        append(200);
        disk.flip(FILE, LAST_BYTE_OF_OFFSET, second);
        var cache = new LogContentCache();
        cache.catchUp(log);
        assertThat(cache.record(second)).isEqualTo(LogContentCache.UNREADABLE);

        // when
        log.advanceLogStart(second);
        cache.retryUnreadable(log);

        // then
        assertThat(cache.record(second)).isBetween(200L, 300L);
    }

    /// Regression test for seed 73036412. In a log without an index, corruption also makes earlier
    /// records unreadable, but only until it is truncated.
    @Test
    void rereadsUnreadableRecordsAfterTruncation() {
        // given
        int second = append(100);
        append(200);
        disk.flip(FILE, LAST_BYTE_OF_OFFSET, 1);
        var cache = new LogContentCache();
        cache.catchUp(log);
        assertThat(cache.record(0)).isEqualTo(LogContentCache.UNREADABLE);

        // when
        disk.flip(FILE, LAST_BYTE_OF_OFFSET, 1);
        log.truncateTo(second);
        cache.truncate(second);
        cache.catchUp(log);

        // then
        assertThat(cache.record(0)).isNotEqualTo(LogContentCache.UNREADABLE);
        assertThat(cache.end()).isEqualTo(second);
    }
}
