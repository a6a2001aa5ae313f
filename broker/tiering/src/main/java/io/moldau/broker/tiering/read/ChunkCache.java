package io.moldau.broker.tiering.read;

import io.moldau.broker.partition.RemoteChunk;
import io.moldau.env.Clock;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.BatchFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The chunks on the local disk, and the downloads that add to them. Thread-safe.
///
/// Space is reserved before a download starts, so the files never exceed the capacity, unless a
/// single chunk does. A chunk is not evicted while a reader is about to use it. If there are more
/// readers than the cache has space for, they therefore take turns in the order of their requests,
/// instead of evicting each other's chunks unread.
public final class ChunkCache {
    /// How long a chunk is kept for a reader that has not reached its end.
    private static final long RESERVED_MS = 3_000;

    /// A chunk that was unused for so long may have left the page cache, and is verified again.
    private static final long COLD_MS = 30_000;

    /// A chunk that was unused for so long is deleted, so that deleted records leave the disk.
    private static final long UNUSED_MS_MAX = 600_000;

    /// Small chunks count as larger ones, so that the cache has at most this many.
    private static final int CHUNKS_MAX = 16_384;

    private final ChunkFiles files;
    private final StoreCalls calls;
    private final Clock clock;
    private final LongSupplier capacityBytes;

    /// The chunks of each log by end offset, including those that wait for a download.
    private final Map<LogId, TreeMap<Long, Entry>> entries = new HashMap<>();

    private final LinkedHashSet<Entry> leastRecentlyUsed = new LinkedHashSet<>();
    private final Queue<Entry> waiting = new ArrayDeque<>();
    private long usedBytes;

    public ChunkCache(ChunkFiles files, StoreCalls calls, Clock clock, LongSupplier capacityBytes) {
        this.files = files;
        this.calls = calls;
        this.clock = clock;
        this.capacityBytes = capacityBytes;
    }

    final class Entry implements RemoteChunk {
        private final ChunkLocation location;
        private final long chargedBytes;
        private volatile CompletableFuture<RemoteChunk> ready = new CompletableFuture<>();
        private volatile @Nullable BatchFile file;
        private long usedAtMs;
        private boolean isReadToEnd;
        private boolean isRequested;

        private Entry(ChunkLocation location) {
            this.location = location;
            this.chargedBytes =
                    Math.max(
                            location.chunk().getSizeBytes(),
                            capacityBytes.getAsLong() / CHUNKS_MAX);
        }

        CompletableFuture<RemoteChunk> ready() {
            return ready;
        }

        @Override
        public BatchFile file() {
            return file;
        }

        @Override
        public long endOffset() {
            return location.endOffset();
        }

        @Override
        public List<AbortedTransaction> abortedFrom(long offset) {
            var aborted = location.aborted();
            return aborted.isEmpty()
                    ? aborted
                    : aborted.stream()
                            .filter(transaction -> transaction.lastOffset() >= offset)
                            .toList();
        }

        @Override
        public void onReadToEnd() {
            synchronized (ChunkCache.this) {
                isReadToEnd = true;
            }
            admitWaiting();
        }

        @Override
        public void discard(RuntimeException cause) {
            calls.onFailure(cause);
            evict(this);
        }
    }

    boolean isUsable() {
        return capacityBytes.getAsLong() > 0;
    }

    /// Returns the chunk that contains `offset`, which may still be loading, or null.
    @Nullable Entry use(LogId log, long offset) {
        Entry entry;
        boolean isCold;
        synchronized (this) {
            entry = find(log, offset);
            if (entry == null || !leastRecentlyUsed.contains(entry)) {
                return entry;
            }
            isCold = clock.monotonicMs() - entry.usedAtMs > COLD_MS;
            entry.usedAtMs = clock.monotonicMs();
            entry.isReadToEnd = false;
            if (isCold) {
                leastRecentlyUsed.remove(entry);
                entry.ready = new CompletableFuture<>();
            } else {
                leastRecentlyUsed.addLast(entry);
            }
        }
        if (isCold) {
            load(entry, List.of(), entry.file);
        }
        return entry;
    }

    private @Nullable Entry find(LogId log, long offset) {
        var chunks = entries.get(log);
        var found = chunks == null ? null : chunks.higherEntry(offset);
        return found != null && found.getValue().location.startOffset() <= offset
                ? found.getValue()
                : null;
    }

    /// Returns the chunk, and queues its download unless it is known.
    Entry request(ChunkLocation location) {
        Entry entry;
        synchronized (this) {
            entry = find(LogId.of(location.log()), location.startOffset());
            if (entry == null) {
                entry = add(location);
                waiting.add(entry);
            }
        }
        admitWaiting();
        return entry;
    }

    /// Returns 0 if the chunk was requested before, otherwise how many chunks to read ahead: few
    /// unless the reader comes from the previous chunk.
    synchronized int onRequested(Entry entry, int readAheadChunks) {
        if (entry.isRequested) {
            return 0;
        }
        entry.isRequested = true;
        var previous = find(LogId.of(entry.location.log()), entry.location.startOffset() - 1);
        return previous != null && previous.isRequested ? readAheadChunks : 1;
    }

    /// Starts a download that no reader waits for yet, if half of the cache stays available for
    /// those that one does. Returns false if there is no space.
    boolean readAhead(ChunkLocation location) {
        Entry entry;
        List<BatchFile> evicted;
        synchronized (this) {
            if (find(LogId.of(location.log()), location.startOffset()) != null) {
                return true;
            }
            long spareBytes = capacityBytes.getAsLong() / 2;
            if (!waiting.isEmpty()
                    || calls.isThrottled()
                    || !canFree(location.chunk().getSizeBytes() + spareBytes)) {
                return false;
            }
            entry = add(location);
            evicted = reserve(entry);
        }
        load(entry, evicted, null);
        return true;
    }

    private Entry add(ChunkLocation location) {
        var entry = new Entry(location);
        entries.computeIfAbsent(LogId.of(location.log()), _ -> new TreeMap<>())
                .put(location.endOffset(), entry);
        return entry;
    }

    /// Starts the queued downloads for which there is space. Must also be called periodically.
    public void admitWaiting() {
        while (true) {
            Entry entry;
            List<BatchFile> evicted;
            synchronized (this) {
                entry = waiting.peek();
                if (entry == null
                        || !isUsable()
                        || calls.isThrottled()
                        || !canFree(Math.min(entry.chargedBytes, capacityBytes.getAsLong()))) {
                    return;
                }
                waiting.remove();
                evicted = reserve(entry);
            }
            load(entry, evicted, null);
        }
    }

    private boolean canFree(long bytes) {
        long missingBytes = usedBytes + bytes - capacityBytes.getAsLong();
        for (var all = leastRecentlyUsed.iterator(); missingBytes > 0 && all.hasNext(); ) {
            var entry = all.next();
            missingBytes -= isEvictable(entry) ? entry.chargedBytes : 0;
        }
        return missingBytes <= 0;
    }

    private boolean isEvictable(Entry entry) {
        return entry.isReadToEnd || clock.monotonicMs() - entry.usedAtMs > RESERVED_MS;
    }

    /// Returns the files that must be deleted before the entry's is written.
    private List<BatchFile> reserve(Entry entry) {
        usedBytes += entry.chargedBytes;
        calls.onDownload(entry.location.chunk().getSizeBytes());
        var evicted = new ArrayList<BatchFile>();
        for (var all = leastRecentlyUsed.iterator();
                usedBytes > capacityBytes.getAsLong() && all.hasNext(); ) {
            var other = all.next();
            if (isEvictable(other)) {
                all.remove();
                remove(other);
                evicted.add(other.file);
            }
        }
        return evicted;
    }

    /// @param cached the entry's file if it has one, which is kept if it is intact
    private void load(Entry entry, List<BatchFile> evicted, @Nullable BatchFile cached) {
        var ready = entry.ready;
        var _ =
                calls.run(
                                () -> {
                                    evicted.forEach(files::delete);
                                    if (cached != null) {
                                        if (files.isIntact(cached, entry.location)) {
                                            return cached;
                                        }
                                        files.delete(cached);
                                    }
                                    return files.download(entry.location);
                                })
                        .whenComplete((file, failure) -> {
                            onLoaded(entry, file);
                            if (failure == null) {
                                ready.complete(entry);
                                admitWaiting();
                            } else {
                                // The call may have been rejected before it could delete them.
                                evicted.forEach(files::delete);
                                Optional.ofNullable(cached).ifPresent(files::delete);
                                ready.completeExceptionally(failure);
                            }
                        });
    }

    private synchronized void onLoaded(Entry entry, @Nullable BatchFile file) {
        if (file == null) {
            remove(entry);
        } else {
            entry.file = file;
            entry.usedAtMs = clock.monotonicMs();
            leastRecentlyUsed.add(entry);
        }
    }

    private void evict(Entry entry) {
        synchronized (this) {
            if (!leastRecentlyUsed.remove(entry)) {
                return;
            }
            remove(entry);
        }
        calls.execute(() -> files.delete(entry.file));
    }

    /// Evicts the chunks that were not used for a long time. Another thread deletes their files.
    void evictUnused() {
        var evicted = new ArrayList<BatchFile>();
        synchronized (this) {
            while (!leastRecentlyUsed.isEmpty()
                    && clock.monotonicMs() - leastRecentlyUsed.getFirst().usedAtMs >= UNUSED_MS_MAX
                    && isUsable()) {
                var entry = leastRecentlyUsed.removeFirst();
                remove(entry);
                evicted.add(entry.file);
            }
        }
        if (!evicted.isEmpty()) {
            calls.execute(() -> evicted.forEach(files::delete));
        }
    }

    private void remove(Entry entry) {
        usedBytes -= entry.chargedBytes;
        var log = LogId.of(entry.location.log());
        var chunks = entries.get(log);
        chunks.remove(entry.endOffset());
        if (chunks.isEmpty()) {
            entries.remove(log);
        }
    }

    /// Returns the space that files and running downloads take.
    public synchronized long usedBytes() {
        return usedBytes;
    }

    /// Returns the number of downloads that wait for space or for the rate limit.
    public synchronized int waitingDownloads() {
        return waiting.size();
    }
}
