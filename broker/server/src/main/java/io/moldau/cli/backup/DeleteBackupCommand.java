package io.moldau.cli.backup;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.log.explain.UnitFormat;
import io.moldau.proto.backup.BackupCall;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description =
                "Delete a backup, and wait until the store no longer lists it. Other backups keep the records that they share with it.")
final class DeleteBackupCommand extends ClusterBackupCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Parameters(paramLabel = "ID", description = "the backup")
    private String id;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        long delayMs = client.send(BackupCall.newBuilder().setDelete(id)).getReclaimDelayMs();
        if (!await("The deletion continues.", progress -> awaitUnlisted(client, progress))) {
            throw CliException.failure(
                    "The store still lists the backup %s after %s s. The cluster keeps trying to delete it; 'moldau cluster health' shows why that fails."
                            .formatted(id, TIMEOUT.toSeconds()));
        }
        if (asJson()) {
            printJson(new TreeMap<>(Map.of("id", id, "reclaimDelayMs", delayMs)));
        }
        printStatus(
                "Deleted the backup %s. The records that no other backup has are deleted %s, or when a running backup has ended."
                        .formatted(
                                id, delayMs == 0 ? "now" : "in " + UnitFormat.duration(delayMs)));
    }

    private boolean awaitUnlisted(BackupClient client, ProgressLine progress)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (isListed(client)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            progress.show("Deleting the manifest");
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    private boolean isListed(BackupClient client) throws InterruptedException {
        try {
            return client.send(BackupCall.newBuilder().setFindManifest(id)).getHasManifest();
        } catch (RuntimeException e) {
            printNotice(
                    "The cluster has accepted the deletion and continues it, but its end is unknown. 'moldau backup list' shows it.");
            throw e;
        }
    }
}
