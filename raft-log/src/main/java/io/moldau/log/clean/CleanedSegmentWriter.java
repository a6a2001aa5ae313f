package io.moldau.log.clean;

import io.moldau.env.Invariant;
import io.moldau.env.Tasks;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentNames;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// Writes the segment that replaces a group of segments. Its files have the `.cleaned` suffix, so
/// recovery deletes them after a crash. Not thread-safe.
final class CleanedSegmentWriter {
    private final CleanJob job;
    private final ByteBuffer buffer;
    private final IoThrottler throttler;
    private final Segment segment;
    private long nextOffset;
    private CompletableFuture<?> synced = CompletableFuture.completedFuture(null);

    CleanedSegmentWriter(CleanJob job, long baseOffset, ByteBuffer buffer, IoThrottler throttler) {
        this.job = job;
        this.buffer = buffer.clear();
        this.throttler = throttler;
        this.nextOffset = baseOffset;
        this.segment =
                Segment.createWithSuffix(
                        job.disk(),
                        job.files(),
                        job.directory(),
                        baseOffset,
                        SegmentNames.CLEANED,
                        job.nowMs());
    }

    void add(ByteBuffer source, int at, int size) {
        // The cleaner has rejected source batches that are out of order.
        Invariant.check(
                BatchLayout.baseOffset(source, at) >= nextOffset,
                "cleaned batch at offset %s precedes offset %s",
                BatchLayout.baseOffset(source, at),
                nextOffset);
        nextOffset = BatchLayout.lastOffset(source, at) + 1;
        if (size > buffer.remaining()) {
            flush();
        }
        if (size > buffer.capacity()) {
            write(source.slice(at, size));
        } else {
            buffer.put(buffer.position(), source, at, size).position(buffer.position() + size);
        }
    }

    private void flush() {
        if (buffer.position() > 0) {
            buffer.flip();
            write(buffer);
            buffer.clear();
        }
    }

    private void write(ByteBuffer batches) {
        int count = batches.remaining();
        segment.appendAll(batches, job.limits().indexIntervalBytes());
        throttler.maybeThrottle(count);
    }

    /// Starts to seal the segment and to sync it and its indexes. Another writer may then use the
    /// buffer.
    void finish(Executor syncer) {
        flush();
        synced =
                CompletableFuture.runAsync(
                        () -> {
                            segment.seal();
                            segment.files().force();
                        },
                        syncer);
    }

    /// Returns true if [#awaitSynced] would not wait. Must follow [#finish].
    boolean isSyncDone() {
        return synced.isDone();
    }

    /// Returns the durable segment. Must follow [#finish].
    Segment awaitSynced() {
        try {
            synced.join();
            return segment;
        } catch (CompletionException e) {
            throw Tasks.asException(e.getCause());
        }
    }

    void abandon() {
        synced.exceptionally(_ -> null).join();
        segment.files().remove();
    }
}
