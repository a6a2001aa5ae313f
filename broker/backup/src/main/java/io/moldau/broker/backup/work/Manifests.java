package io.moldau.broker.backup.work;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.proto.backup.Backup;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Writes the manifests of the cluster's own backups.
@NullMarked
public final class Manifests {
    private Manifests() {}

    /// Another node may have deleted the backup while this one was paused, and the store would list
    /// it until the next sweep. So the manifest is deleted again if the current metadata says so.
    /// Blocks, but does not wait for the quorum.
    public static void write(BackupContext context, Backup backup) throws IOException {
        context.ownBackups().writeManifest(backup);
        var _ = context.metadata().barrier().thenCompose(_ -> deleteIfObsolete(context, backup));
    }

    private static CompletableFuture<Boolean> deleteIfObsolete(
            BackupContext context, Backup backup) {
        var current = context.metadata().image().backups().byNumber().get(backup.getNumber());
        if (current != null && current.getState() != Backup.State.DELETING) {
            return CompletableFuture.completedFuture(false);
        }
        return context.call(() -> {
            var store = context.ownBackups();
            store.store().delete(store.keys().manifest(BackupKeys.idOf(backup)));
            return true;
        });
    }
}
