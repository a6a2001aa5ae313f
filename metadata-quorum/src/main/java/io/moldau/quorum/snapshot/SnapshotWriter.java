package io.moldau.quorum.snapshot;

import io.moldau.quorum.durability.RaftStorageSync;
import io.moldau.quorum.snapshot.SnapshotFiles.CapturedState;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes one snapshot on a thread of its own, so that commands continue to be applied meanwhile.
public final class SnapshotWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotWriter.class);

    private final SnapshotStorage storage;
    private final RaftStorageSync storageSync;

    /// Completes when the thread no longer uses the state or the directory.
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private volatile boolean cancelled;

    private volatile @Nullable SingleFileSnapshotInfo written;

    public SnapshotWriter(SnapshotStorage storage, RaftStorageSync storageSync) {
        this.storage = storage;
        this.storageSync = storageSync;
    }

    /// @param state closed by this writer
    /// @param onWritten runs on the writer's thread once the snapshot is durable
    public void start(
            CapturedState state,
            TermIndex lastApplied,
            Consumer<SingleFileSnapshotInfo> onWritten) {
        Thread.ofPlatform()
                .name("quorum-snapshot")
                .daemon()
                .start(() -> {
                    write(state, lastApplied);
                    var snapshot = written;
                    if (snapshot != null && !cancelled) {
                        onWritten.accept(snapshot);
                    }
                });
    }

    private void write(CapturedState state, TermIndex lastApplied) {
        long startNanos = System.nanoTime();
        try (state) {
            if (cancelled) {
                return;
            }
            storageSync.sync(); // Once the log is purged, only raft-meta.conf has the membership.
            var snapshot =
                    SnapshotFiles.write(
                            state, lastApplied, storage, storageSync.syncer(), () -> cancelled);
            written = snapshot;
            storage.deleteOldSnapshots();
            LOGGER.atDebug()
                    .addKeyValue("index", lastApplied.getIndex())
                    .addKeyValue("bytes", snapshot.getFile().getFileSize())
                    .addKeyValue(
                            "durationMs",
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                    .log("wrote a metadata snapshot");
        } catch (IOException | RuntimeException failure) {
            if (!cancelled) {
                LOGGER.atError()
                        .setCause(failure)
                        .log("failed to write a metadata snapshot; will retry with a later one");
            }
        } finally {
            done.complete(null);
        }
    }

    /// Returns true once the writer has succeeded, failed or been cancelled.
    public boolean isDone() {
        return done.isDone();
    }

    /// Returns the snapshot if it is durable, otherwise null.
    public @Nullable SingleFileSnapshotInfo written() {
        return written;
    }

    /// Stops the writer and waits until it no longer uses the directory.
    public void cancel() {
        cancelled = true;
        done.join();
    }
}
