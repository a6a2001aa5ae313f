package io.moldau.broker.app.backup;

import io.moldau.proto.backup.BackupListing;

/// Receives the progress of the restore of a cluster.
public interface RestoreProgress {
    /// @param subject follows "Waiting for"
    void onWaiting(String subject);

    /// Called repeatedly while the restore is in progress.
    void onProgress(BackupListing listing);

    void onWarning(String message);
}
