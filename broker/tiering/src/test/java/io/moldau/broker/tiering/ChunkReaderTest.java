package io.moldau.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.RemoteChunk;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.tiering.read.ChunkCache;
import io.moldau.broker.tiering.read.ChunkFiles;
import io.moldau.broker.tiering.read.ChunkReader;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads a log whose chunks have six offsets each.
class ChunkReaderTest {
    private static final Path CACHE = Path.of("/cache");

    private final RemoteLogFixture fixture = new RemoteLogFixture();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long nowMs;
    private long capacityBytes = 100 * RemoteLogFixture.CHUNK_BYTES;
    private long bytesPerSecond = Long.MAX_VALUE;
    private ChunkFiles files;
    private ChunkReader reader;

    @BeforeEach
    void writeLog() throws IOException {
        for (int i = 0; i < 10; i++) {
            fixture.append(LongStream.range(0, 12).boxed().toList());
        }
        open();
    }

    private void open() {
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return nowMs;
                    }

                    @Override
                    public long monotonicNanos() {
                        return nowMs * 1_000_000;
                    }
                };
        var segments = fixture.reader();
        var calls =
                new StoreCalls(tasks::add, clock, new ReplicationThrottle(() -> bytesPerSecond, 0));
        files = new ChunkFiles(segments, fixture.buffers, fixture.disk, CACHE);
        reader =
                new ChunkReader(
                        segments,
                        new ChunkCache(files, calls, clock, () -> capacityBytes),
                        calls,
                        clock);
    }

    private CompletableFuture<RemoteChunk> read(long offset) {
        return reader.read(fixture.log(), offset, 120);
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            assertThat(
                            fixture.disk.list(CACHE).stream()
                                    .mapToLong(name -> fixture.disk.size(CACHE.resolve(name)))
                                    .sum())
                    .isLessThanOrEqualTo(capacityBytes);
        }
    }

    private RemoteChunk load(long offset) {
        var chunk = read(offset);
        runTasks();
        return chunk.resultNow();
    }

    @Test
    void callerNeverCallsTheStoreAndFindsLaterChunksReadAhead() {
        fixture.store.reads = 0;
        var first = read(0);
        assertThat(first).isNotDone();
        assertThat(fixture.store.reads).isZero();

        runTasks();

        for (long offset = 0; offset < 120; offset += 6) {
            assertThat(read(offset).resultNow().endOffset()).isEqualTo(offset + 6);
            runTasks();
        }
        assertThat(fixture.store.reads).as("each index and each chunk once").isEqualTo(30);
    }

    @Test
    void readersTakeTurnsInAFullCacheWithoutEvictingUnreadChunks() {
        capacityBytes = 2 * RemoteLogFixture.CHUNK_BYTES;
        var reads = List.of(read(0), read(30), read(60), read(90));
        runTasks();
        assertThat(reads)
                .extracting(CompletableFuture::isDone)
                .containsExactly(true, true, false, false);

        reads.get(1).resultNow().onReadToEnd();
        runTasks();
        assertThat(reads)
                .extracting(CompletableFuture::isDone)
                .containsExactly(true, true, true, false);
        assertThat(read(0)).isCompleted();

        nowMs += 5_000;
        reader.tick();
        runTasks();
        assertThat(reads.get(3)).as("the other readers have left").isCompleted();
    }

    @Test
    void failureIsReportedForASecondAndThenRetried() {
        fixture.store.isDown = true;
        var _ = read(0);
        runTasks();
        fixture.store.isDown = false;

        assertThat(read(0).exceptionNow()).isInstanceOf(KafkaStorageException.class);
        nowMs += 1_000;
        assertThat(load(0).endOffset()).isEqualTo(6);
    }

    @Test
    void coldChunkThatChangedOnDiskIsDownloadedAgain() {
        var expected = bytesOf(load(114));
        fixture.disk.flip(CACHE.resolve(fixture.disk.list(CACHE).getFirst()), 7, 1);
        nowMs += 60_000;

        assertThat(bytesOf(load(114))).isEqualTo(expected);
        assertThat(fixture.disk.list(CACHE)).hasSize(1);
    }

    @Test
    void chunkThatWasNotUsedForTenMinutesIsDeletedByAnotherThread() {
        load(108);
        nowMs += 1_000;
        load(114);
        nowMs += 599_000;

        reader.tick();

        assertThat(fixture.disk.list(CACHE)).hasSize(2);
        runTasks();
        assertThat(fixture.disk.list(CACHE)).hasSize(1);
        assertThat(load(108).endOffset()).isEqualTo(114);
    }

    private static ByteBuffer bytesOf(RemoteChunk chunk) {
        var bytes = ByteBuffer.allocate(chunk.file().sizeBytes());
        chunk.file().readInto(bytes);
        return bytes.flip();
    }

    @Test
    void downloadsWaitForTheRateLimit() {
        bytesPerSecond = 100;
        open();
        load(0);
        var next = read(60);
        runTasks();
        assertThat(next).isNotDone();

        nowMs += 3_000;
        reader.tick();
        runTasks();

        assertThat(next).isCompleted();
    }

    @Test
    void restartDeletesOnlyChunksFromTheDirectory() throws IOException {
        load(0);
        fixture.disk.create(CACHE.resolve("notes.txt")).close();

        open();
        files.clear();

        assertThat(fixture.disk.list(CACHE)).containsExactly("notes.txt");
    }
}
