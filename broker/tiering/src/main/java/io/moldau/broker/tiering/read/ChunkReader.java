package io.moldau.broker.tiering.read;

import io.moldau.broker.partition.RemoteChunk;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.env.Clock;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.KafkaStorageException;

/// Finds the chunk for a fetch offset, has the cache download it, and reads ahead. Thread-safe.
public final class ChunkReader {
    private static final int READ_AHEAD_CHUNKS = 4;

    /// How long a failure is reported to readers before the download is tried again.
    private static final long FAILURE_MS = 1_000;

    private record Position(LogId log, long offset) {}

    private static final class Attempt {
        final CompletableFuture<RemoteChunk> result = new CompletableFuture<>();
        volatile long expiresAtMs = Long.MAX_VALUE;
    }

    private final SegmentReader reader;
    private final ChunkCache cache;
    private final StoreCalls calls;
    private final Clock clock;

    /// The reads that wait for a download, and those that have just failed.
    private final Map<Position, Attempt> attempts = new ConcurrentHashMap<>();

    public ChunkReader(SegmentReader reader, ChunkCache cache, StoreCalls calls, Clock clock) {
        this.reader = reader;
        this.cache = cache;
        this.calls = calls;
        this.clock = clock;
    }

    /// See [io.moldau.broker.partition.RemoteLogs#read].
    public CompletableFuture<RemoteChunk> read(TieredLog log, long offset, long localStartOffset) {
        if (!cache.isUsable()) {
            return CompletableFuture.failedFuture(
                    new KafkaStorageException("the disk of the cache does not respond"));
        }
        var position = new Position(LogId.of(log), offset);
        var cached = cache.use(position.log(), offset);
        if (cached != null) {
            readAhead(log, cached, localStartOffset);
            var ready = cached.ready();
            if (ready.isDone()) {
                return ready;
            }
        }
        var attempt = new Attempt();
        var current =
                attempts.merge(
                        position,
                        attempt,
                        (other, _) -> other.expiresAtMs > clock.monotonicMs() ? other : attempt);
        if (current.equals(attempt)) {
            var entry =
                    cached != null
                            ? CompletableFuture.completedFuture(cached)
                            : calls.run(() -> request(log, offset, localStartOffset));
            var _ =
                    entry.thenCompose(ChunkCache.Entry::ready)
                            .whenComplete((chunk, failure) -> {
                                if (failure == null) {
                                    attempts.remove(position, attempt);
                                    attempt.result.complete(chunk);
                                } else {
                                    attempt.expiresAtMs = clock.monotonicMs() + FAILURE_MS;
                                    attempt.result.completeExceptionally(failure);
                                }
                            });
        }
        cache.admitWaiting();
        return current.result;
    }

    private ChunkCache.Entry request(TieredLog log, long offset, long localStartOffset)
            throws IOException {
        var entry = cache.request(ChunkLocation.find(reader, log, offset));
        readAhead(log, entry, localStartOffset);
        return entry;
    }

    private void readAhead(TieredLog log, ChunkCache.Entry entry, long localStartOffset) {
        int count = cache.onRequested(entry, READ_AHEAD_CHUNKS);
        long endOffset = Math.min(log.getEndOffset(), localStartOffset);
        if (count == 0 || entry.endOffset() >= endOffset) {
            return;
        }
        var _ =
                calls.run(() -> {
                    long offset = entry.endOffset();
                    for (int i = 0; i < count && offset < endOffset; i++) {
                        var next = ChunkLocation.find(reader, log, offset);
                        offset = cache.readAhead(next) ? next.endOffset() : endOffset;
                    }
                    return offset;
                });
    }

    /// Forgets old failures and unused chunks, and starts waiting downloads. Call periodically.
    public void tick() {
        attempts.values().removeIf(attempt -> attempt.expiresAtMs <= clock.monotonicMs());
        cache.evictUnused();
        cache.admitWaiting();
    }
}
