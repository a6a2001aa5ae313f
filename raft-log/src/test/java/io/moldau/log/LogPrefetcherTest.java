package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void aReaderThatOvertakesTheLoadAheadOfItLoadsOnlyItsOwnRead() {
        nowMs += LONG_AGO_MS;
        prefetch(100, 4);
        assertThat(log.prefetcher().taskAhead(110, READ_BYTES, 4)).isNotNull();

        prefetch(140, 4);

        assertThat(isCached(140)).isTrue();
        assertThat(isCached(160)).isFalse();
    }

    @Test
    void theNextRangeIsLoadedOnceWhenAReaderAdvancesWithinAPrefetch() {
        assertThat(log.prefetcher().taskAhead(110, READ_BYTES, 4)).as("recent records").isNull();
        nowMs += LONG_AGO_MS;
        prefetch(100, 4);
        assertThat(log.prefetcher().taskAhead(100, READ_BYTES, 4)).as("a single read").isNull();

        var ahead = log.prefetcher().taskAhead(110, READ_BYTES, 4);
        assertThat(log.prefetcher().taskAhead(120, READ_BYTES, 4)).as("while it loads").isNull();
        ahead.load();
        ahead.complete();

        assertThat(isCached(120)).isTrue();
        assertThat(isCached(150)).isTrue();
        assertThat(log.prefetcher().taskAhead(120, READ_BYTES, 4)).as("already loaded").isNull();
        assertThat(log.prefetcher().taskAhead(140, READ_BYTES, 4)).isNotNull();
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

    @Test
    void otherReadsDisplaceAllButTheLastLoadOfAReader() {
        nowMs += LONG_AGO_MS;
        readAll();

        log.context.pageCacheInput().addAndGet(Runtime.getRuntime().maxMemory());

        assertThat(isCached(0)).isFalse();
        assertThat(isCached(BATCHES - 1)).isTrue();
    }

    @Test
    void consecutivePrefetchesFormOneRange() {
        nowMs += LONG_AGO_MS;

        readAll();

        assertThat(LongStream.range(0, BATCHES)).allMatch(this::isCached);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSecondPassReadsOnlyTheHeadersThatFindItsOffsets() {
        nowMs += LONG_AGO_MS;
        readAll();

        var read = ReadCounter.of(() -> log.read(5, BATCHES, 200 * 5_072, true).slice().release());

        assertThat(read.calls()).isLessThan(10);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPrefetchReadsTheHeadersOfManySmallBatchesAtOnce() {
        nowMs += LONG_AGO_MS;
        prefetch(500, 1); // Loads the classes.

        var read = ReadCounter.of(() -> prefetch(100, 20));

        assertThat(read.calls()).isLessThan(30);
    }

    @Test
    void aPrefetchDoesNotHideACorruptOffset() throws IOException {
        nowMs += LONG_AGO_MS;
        corruptBaseOffset(105);

        prefetch(100, 4);

        assertThat(batchesReadAt(100)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void offsetsAreCheckedAgainAfterThirtySeconds(boolean wasPrefetched) throws IOException {
        if (wasPrefetched) {
            nowMs += LONG_AGO_MS;
            prefetch(100, 4);
        }
        corruptBaseOffset(105);

        nowMs += 30_000;

        assertThat(batchesReadAt(100)).isEqualTo(5);
    }

    @Test
    void aSlowPrefetchValidatesNoRecordsThatReplaceItsOwn() throws IOException {
        nowMs += LONG_AGO_MS;
        var task = log.prefetcher().taskFor(100, READ_BYTES, 4);
        task.load();
        log.truncateTo(102);
        while (log.logEndOffset() < BATCHES) {
            append();
        }
        corruptBaseOffset(105);
        nowMs += LONG_AGO_MS;

        task.complete();

        assertThat(batchesReadAt(100)).isEqualTo(5);
    }

    @Test
    void offsetsAreCheckedAtOnceAfterAScrubHasFoundCorruption() throws IOException {
        TestLogs.flush(log);
        corruptBaseOffset(105);
        var scrub = log.scrubber().beginTail(0);
        while (scrub.read(1 << 20)) {
            // Reads up to the corruption.
        }

        assertThat(log.scrubber().complete(scrub)).isNotNull();

        assertThat(batchesReadAt(100)).isEqualTo(5);
    }

    private void corruptBaseOffset(int batch) throws IOException {
        var segment = log.segments.first();
        try (var file = FileChannel.open(segment.file().path(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), segment.positionOf(batch));
        }
    }

    private long batchesReadAt(long offset) {
        var bytes = LogFixture.bytes(log.read(offset, BATCHES, READ_BYTES, true));
        return bytes.remaining() / (log.sizeBytes() / BATCHES);
    }

    private void readAll() {
        for (int offset = 0; offset < BATCHES; offset += 10) {
            if (!isCached(offset)) {
                prefetch(offset, 4);
            }
        }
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
