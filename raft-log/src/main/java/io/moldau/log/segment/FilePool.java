package io.moldau.log.segment;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A bounded cache of the open files of one log directory. Thread-safe.
///
/// An evicted file stays open until its last reference is released, so eviction never breaks an
/// append or a slice that is being sent.
public final class FilePool implements AutoCloseable {
    private static final Duration IDLE = Duration.ofSeconds(30);

    /// How long a file that is in use may bypass the cache, which then does not see that it is
    /// used.
    private static final long BYPASS_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final Ticker ticker;
    private final Cache<PooledFile, OpenFile> open;
    private final Consumer<Path> onSyncFailure;

    /// @param onSyncFailure receives the partition directory of a file whose fsync has failed, on
    ///   the thread that called it
    public FilePool(int maxOpenFiles, Consumer<Path> onSyncFailure) {
        this(maxOpenFiles, onSyncFailure, Ticker.systemTicker());
    }

    FilePool(int maxOpenFiles, Consumer<Path> onSyncFailure, Ticker ticker) {
        this.onSyncFailure = onSyncFailure;
        this.ticker = ticker;
        this.open =
                Caffeine.newBuilder()
                        .maximumSize(maxOpenFiles)
                        .expireAfterAccess(IDLE)
                        .ticker(ticker)
                        // Evict synchronously, before the next file is opened, to stay within the
                        // ulimit.
                        .executor(Runnable::run)
                        .removalListener((PooledFile _, OpenFile file, RemovalCause _) -> {
                            if (file != null) {
                                file.release();
                            }
                        })
                        .build();
    }

    /// Returns the file's latest descriptor if possible, because the cache's bookkeeping costs more
    /// than the Java code of a write. An [eviction][#evict] changes the generation.
    OpenFile acquire(PooledFile key) {
        long nowNanos = ticker.read();
        var latest = key.latest;
        if (latest != null
                && nowNanos - latest.lookedUpNanos < BYPASS_NANOS_MAX
                && latest.generation() == key.generation()
                && latest.tryRetain()) {
            return latest;
        }
        var file = lookUp(key);
        file.lookedUpNanos = nowNanos;
        key.latest = file;
        return file;
    }

    private OpenFile lookUp(PooledFile key) {
        while (true) {
            var cached = open.getIfPresent(key);
            var file = cached != null ? cached : openAndCache(key);
            if (file == null) {
                continue;
            }
            if (file.tryRetain()) {
                if (key.isDeleted()) {
                    open.invalidate(key); // The file was deleted concurrently; do not cache it.
                }
                return file;
            }
            open.asMap().remove(key, file);
        }
    }

    /// Closes files that have not been used recently. Call periodically.
    public void closeIdle() {
        open.cleanUp();
    }

    /// Returns the directories of the open files.
    public Set<Path> directories() {
        return open.asMap().keySet().stream()
                .map(PooledFile::directory)
                .collect(Collectors.toSet());
    }

    void onSyncFailure(Path directory) {
        onSyncFailure.accept(directory);
    }

    long count() {
        return open.estimatedSize();
    }

    void evict(PooledFile key) {
        key.nextGeneration();
        open.invalidate(key);
    }

    /// Opens the file before adding it to the cache, so that a slow open does not block access to
    /// other files. Returns null if the owner has evicted the file meanwhile, since it may have
    /// created another file of the same name.
    private @Nullable OpenFile openAndCache(PooledFile key) {
        int generation = key.generation();
        var fresh = key.open(generation);
        var current = open.get(key, owner -> owner.generation() == generation ? fresh : null);
        if (current != fresh) {
            fresh.release();
        }
        return current;
    }

    /// Releases the pool's references. Files that are still in use stay open until they are
    /// released.
    @Override
    public void close() {
        open.invalidateAll();
        open.cleanUp();
    }
}
