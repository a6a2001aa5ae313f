package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log of batches with one record each, of which a read takes ten.
class LogPrefetcherTest implements Clock {
    private static final int BATCHES = 600;
    private static final int READ_BYTES = 10 * 5_072;
    private static final long LONG_AGO_MS = 60_000;

    @TempDir Path root;
    private long nowMs = 1_000_000;
    private LogDirectory directory;
    private PartitionLog log;

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNanos() {
        return nowMs * 1_000_000;
    }

    @BeforeEach
    void fill() {
        directory = LogDirectory.open(root, this, 16);
        log = directory.openLog(new TopicPartition("t", 0), new Uuid(1, 1), LogConfig.defaults());
        for (int i = 0; i < BATCHES; i++) {
            append();
        }
    }

    private void append() {
        var record = new SimpleRecord(nowMs, new byte[5_000]);
        log.append(
                MemoryRecords.withRecords(Compression.NONE, record).buffer(),
                AppendMode.CLIENT,
                0,
                nowMs);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void onlyRecentlyAppendedRecordsCountAsCached() {
        boolean cachedWhenNew = isCached(0);

        nowMs += LONG_AGO_MS;
        append();

        assertThat(cachedWhenNew).isTrue();
        assertThat(isCached(BATCHES - 1)).isFalse();
        assertThat(isCached(BATCHES)).isTrue();
    }

    @Test
    void aPrefetchCoversTheReadsThatStayWithinItsRange() {
        nowMs += LONG_AGO_MS;

        prefetch(100, 4);

        assertThat(isCached(99)).isFalse();
        assertThat(isCached(100)).isTrue();
        assertThat(isCached(128)).isTrue();
        assertThat(isCached(131)).isFalse();
    }

    @Test
    void aPrefetchThatReachesTheEndOfTheSegmentCoversAllOfIt() {
        nowMs += LONG_AGO_MS;

        prefetch(BATCHES - 15, 2);

        assertThat(isCached(BATCHES - 1)).isTrue();
    }

    @Test
    void prefetchedRecordsExpire() {
        nowMs += LONG_AGO_MS;
        prefetch(100, 4);

        nowMs += LONG_AGO_MS;

        assertThat(isCached(100)).isFalse();
    }

    @Test
    void aFailedPrefetchIsNotRepeated() {
        nowMs += LONG_AGO_MS;
        var task = log.prefetcher().taskFor(100, READ_BYTES, 4);
        directory.deleteLog(log);

        task.load();
        task.complete();

        assertThat(isCached(100)).isTrue();
    }

    private void prefetch(long offset, int reads) {
        var task = log.prefetcher().taskFor(offset, READ_BYTES, reads);
        task.load();
        task.complete();
    }

    private boolean isCached(long offset) {
        return log.prefetcher().taskFor(offset, READ_BYTES, 1) == null;
    }
}
