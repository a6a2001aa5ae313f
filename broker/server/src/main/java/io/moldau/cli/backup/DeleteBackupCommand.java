package io.moldau.cli.backup;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.env.UnitFormat;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupReply;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description =
                "Delete a backup, and wait until the store no longer has its objects. Other backups keep the records that they share with it.")
final class DeleteBackupCommand extends ClusterBackupCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Parameters(paramLabel = "ID", description = "the backup")
    private String id;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        long delayMs = client.send(BackupCall.newBuilder().setDelete(id)).getReclaimDelayMs();
        var remains =
                await(
                        "The deletion continues.",
                        progress -> awaitDeleted(client, delayMs == 0, progress));
        if (remains.getHasManifest()) {
            throw CliException.failure(
                    "The store still lists the backup %s after %s s. The cluster keeps trying to delete it; 'moldau cluster health' shows why that fails."
                            .formatted(id, TIMEOUT.toSeconds()));
        }
        boolean isReclaimed = !remains.getHasObjects();
        if (asJson()) {
            printJson(
                    new TreeMap<>(
                            Map.of("id", id, "reclaimDelayMs", delayMs, "reclaimed", isReclaimed)));
        }
        printStatus(
                "Deleted the backup %s. %s".formatted(id, describeRecords(isReclaimed, delayMs)));
    }

    private static String describeRecords(boolean isReclaimed, long delayMs) {
        if (isReclaimed) {
            return "The objects that only it needed are deleted too; those of deleted tiered topics follow in the background.";
        }
        return delayMs > 0
                ? "Its records are still in the store. Those that no other backup has are deleted in %s, or when a running backup has ended."
                        .formatted(UnitFormat.duration(delayMs))
                : "Its records may still be in the store. Those that no other backup has are deleted when no backup is running; 'moldau cluster health' shows if that fails.";
    }

    /// Returns what the store has of the backup when it is deleted, or the time is up.
    private BackupReply awaitDeleted(
            BackupClient client, boolean awaitsObjects, ProgressLine progress)
            throws InterruptedException {
        for (var poller = new Poller(POLL_INTERVAL, TIMEOUT); ; poller.awaitNext()) {
            var remains = find(client);
            if (!(remains.getHasManifest() || (awaitsObjects && remains.getHasObjects()))
                    || poller.isLastAttempt()) {
                return remains;
            }
            progress.show(
                    remains.getHasManifest() ? "Deleting the manifest" : "Deleting the records");
        }
    }

    private BackupReply find(BackupClient client) throws InterruptedException {
        try {
            return client.send(BackupCall.newBuilder().setFindManifest(id));
        } catch (RuntimeException e) {
            printNotice(
                    "The cluster has accepted the deletion and continues it, but its end is unknown. 'moldau backup list' shows it.");
            throw e;
        }
    }
}
