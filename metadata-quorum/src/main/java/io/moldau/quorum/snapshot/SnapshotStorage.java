package io.moldau.quorum.snapshot;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshot directory, with the latest snapshot cached. Ratis requests it on every append, and
/// would list the directory each time while there is no snapshot.
public final class SnapshotStorage extends SimpleStateMachineStorage {
    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotStorage.class);
    private static final int RETAINED_SNAPSHOTS = 2;

    /// Writes a snapshot in place of a corrupt one.
    public interface Replacer {
        void replace() throws InterruptedException;
    }

    private final Replacer replacer;
    private final Object verifyLock = new Object();
    private volatile @Nullable SingleFileSnapshotInfo latest;
    private volatile @Nullable SingleFileSnapshotInfo corrupt;

    public SnapshotStorage(Replacer replacer) {
        this.replacer = replacer;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        loadLatestSnapshot();
    }

    @Override
    public synchronized @Nullable SingleFileSnapshotInfo updateLatestSnapshot(
            @Nullable SingleFileSnapshotInfo info) {
        // The replacement of a corrupt snapshot may have the same index.
        var previous = latest;
        if (info != null && (previous == null || info.getIndex() >= previous.getIndex())) {
            latest = info;
        }
        return latest;
    }

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /// Ratis calls this on the apply thread, which deleting a large file would delay.
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    /// Deletes all snapshots but the newest two.
    void deleteOldSnapshots() throws IOException {
        super.cleanupOldSnapshots(
                new SnapshotRetentionPolicy() {
                    @Override
                    public int getNumSnapshotsRetained() {
                        return RETAINED_SNAPSHOTS;
                    }
                });
    }

    /// Compares the latest snapshot with its checksum, and logs once if it is corrupt.
    public void verifyLatest() {
        synchronized (verifyLock) {
            var snapshot = latest;
            if (snapshot != null && !snapshot.equals(corrupt) && !isIntact(snapshot)) {
                corrupt = snapshot;
            }
        }
    }

    private static boolean isIntact(SingleFileSnapshotInfo snapshot) {
        var file = snapshot.getFile();
        try {
            SnapshotFiles.verify(file);
            return true;
        } catch (IOException failed) {
            LOGGER.atError()
                    .addKeyValue("file", file.getPath())
                    .addKeyValue("reason", failed.getMessage())
                    .log(
                            "the metadata snapshot is corrupt and cannot be sent to other nodes;"
                                    + " writing a new one from memory; check the disk");
            return false;
        }
    }

    /// Returns true if [#verifyLatest()] has found the snapshot that is still the latest corrupt.
    public boolean isLatestCorrupt() {
        var found = corrupt;
        return found != null && found.equals(latest);
    }

    /// To be called repeatedly while [#isLatestCorrupt()].
    public void replaceLatest() throws InterruptedException {
        replacer.replace();
    }

    /// Returns the size of the latest snapshot, or 0 if there is none.
    public long latestBytes() {
        var newest = latest;
        return newest == null ? 0 : newest.getFile().getFileSize();
    }
}
